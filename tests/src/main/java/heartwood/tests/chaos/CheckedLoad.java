package heartwood.tests.chaos;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * A workload with its own checker. Its clients check each reply, and {@link #check} compares what
 * they were told with the data. It causes no faults. One thread drives it.
 */
public abstract class CheckedLoad implements AutoCloseable {
  private static final Duration PROGRESS = Duration.ofMinutes(2);
  private static final long BUSY_NANOS = TimeUnit.SECONDS.toNanos(1);
  private static final long LONG_REST_MILLIS = 200;

  protected final LocalCluster cluster;
  private final int restMillis;
  private final List<LoopingClient> clients = new ArrayList<>();
  private volatile long lastAwaitedNanos = System.nanoTime();

  /**
   * @param restMillis the pause between two rounds of a client
   */
  protected CheckedLoad(LocalCluster cluster, int restMillis) {
    this.cluster = cluster;
    this.restMillis = restMillis;
  }

  /** Starts a client at the proxy port or the redirect port of a node. */
  protected final LoopingClient add(int node, boolean isProxied, LoopingClient.Round round) {
    LoopingClient client = new LoopingClient(this, node, isProxied, round);
    clients.add(client);
    return client;
  }

  /** Spreads clients over the members. */
  protected final int nodeOf(int client) {
    List<Integer> members = cluster.members();
    return members.get(client % members.size());
  }

  /**
   * The pause is short while the driver waits for progress and just afterwards, when it injects its
   * fault. Otherwise the clients leave the CPU to starting nodes.
   */
  final long restNanos() {
    boolean isBusy = restMillis == 0 || System.nanoTime() - lastAwaitedNanos < BUSY_NANOS;
    return TimeUnit.MILLISECONDS.toNanos(isBusy ? restMillis : LONG_REST_MILLIS);
  }

  final void hurry() {
    lastAwaitedNanos = System.nanoTime();
  }

  /** The successes of all clients. Throws if one has failed. */
  public final long successes() {
    return clients.stream().mapToLong(LoopingClient::successes).sum();
  }

  /** Waits for so many more successes of all clients together. */
  public final void awaitMore(long count) {
    await(more(count));
  }

  protected final BooleanSupplier more(long count) {
    long wanted = successes() + count;
    return () -> successes() >= wanted;
  }

  final void await(BooleanSupplier condition) {
    Await.until(
        () -> this + " goes on after " + successes(),
        PROGRESS,
        () -> {
          hurry();
          return condition.getAsBoolean();
        });
  }

  /**
   * Waits for a goal of each workload. All stay busy, so that the next fault meets them at work.
   */
  static void awaitAll(List<CheckedLoad> loads, Function<CheckedLoad, BooleanSupplier> goalOf) {
    Iterator<BooleanSupplier> goals = loads.stream().map(goalOf).toList().iterator();
    for (CheckedLoad load : loads) {
      BooleanSupplier goal = goals.next();
      load.await(
          () -> {
            loads.forEach(CheckedLoad::hurry);
            return goal.getAsBoolean();
          });
    }
  }

  final String name() {
    return getClass().getSimpleName();
  }

  public final void awaitProgress() {
    await(progress());
  }

  /**
   * Holds when the work between two faults is done. By default, each running client must succeed
   * five more times.
   */
  protected BooleanSupplier progress() {
    Map<LoopingClient, Long> wanted =
        clients.stream()
            .collect(Collectors.toMap(client -> client, client -> client.successes() + 5));
    return () ->
        wanted.entrySet().stream()
            .allMatch(
                each -> each.getKey().successes() >= each.getValue() || each.getKey().isStopped());
  }

  /** Called before a paced fault kills or stops one node. */
  protected void beforeLossOf(int node) {}

  /** Called while that node is away. The node returns when the result holds. */
  protected BooleanSupplier without(int node) {
    return progress();
  }

  /** Called when that node is back. */
  protected void afterReturnOf(int node) {}

  /** Checks the data between two paced faults, while all nodes and the clients run. */
  protected void checkAfterFault() throws IOException {}

  /** Checks the data, after the faults have ended and the load was closed. */
  public void check() throws IOException {}

  /** The value of a counter; 0 if it is missing. */
  static long count(Reply reply) {
    return reply instanceof Reply.Null ? 0 : Long.parseLong(Replied.text(reply));
  }

  final long countOf(String key) {
    return count(cluster.call(cluster.awaitLeader(), "GET", key));
  }

  static void require(boolean holds, String otherwise) {
    if (!holds) {
      throw new AssertionError(otherwise);
    }
  }

  /** Stops the clients. What they sent is answered or lost when this returns. Idempotent. */
  @Override
  public void close() {
    LoopingClient.stopAll(clients);
  }
}
