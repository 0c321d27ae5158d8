package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Clients of the redirect and proxy ports count with ONCE, while the leader or a follower is
 * killed. Every reply must be the next number. {@code -Dkills=100} sets the number of kills.
 */
@Tag("slow")
class OnceKillsSoak {
  private static final int KILLS = Integer.getInteger("kills", 10);
  private static final int NODES = 3;
  private static final Duration BOUND = Duration.ofMinutes(2);
  private static final Duration PATIENCE = Duration.ofSeconds(5);
  private static final long RETRY_NANOS = 20_000_000;
  private static final String SCRIPT = "return redis.call('INCR', KEYS[1])";

  private volatile boolean isOver;

  @Test
  void clientsOfEveryPortCountExactly() throws Exception {
    ExecutorService threads = Executors.newCachedThreadPool();
    try (LocalCluster cluster =
        ClusterLayout.of(NODES).asProcesses().withServerDefaults().start()) {
      cluster.awaitVersion();
      List<Counter> counters = new ArrayList<>();
      for (int node = 1; node <= NODES; node++) {
        counters.add(new Counter(cluster, node, true));
        counters.add(new Counter(cluster, node, false));
      }
      List<Future<Long>> results = counters.stream().map(threads::submit).toList();

      for (int kill = 0; kill < KILLS && results.stream().noneMatch(Future::isDone); kill++) {
        int victim = kill % 3 == 2 ? cluster.follower() : cluster.awaitLeader();
        cluster.kill(victim);
        cluster.start(victim);
        for (int i = 0; i < counters.size(); i++) {
          awaitProgress(counters.get(i), results.get(i));
        }
      }
      isOver = true;

      long total = 0;
      try (RawConnection reader = cluster.connect(cluster.awaitLeader())) {
        for (int i = 0; i < counters.size(); i++) {
          long count = results.get(i).get();
          assertThat(Replied.text(reader.call("GET", counters.get(i).key))).isEqualTo("" + count);
          total += count;
        }
      }
      cluster.awaitEqualStates();
      long unknown = counters.stream().mapToLong(counter -> counter.unknownCount).sum();
      System.out.println("kills=" + KILLS + " increments=" + total + " unknownOutcomes=" + unknown);
    } finally {
      isOver = true;
      threads.shutdownNow();
    }
  }

  private static void awaitProgress(Counter counter, Future<Long> result) {
    long before = counter.count;
    Await.until(counter.key + " counts", BOUND, () -> counter.count > before || result.isDone());
  }

  /** Counts over one kind of port, and moves to the next node after each failure. */
  private final class Counter implements Callable<Long> {
    private final LocalCluster cluster;
    private final boolean isProxied;
    private final String key;
    private int node;
    private @Nullable RawConnection connection;
    private volatile long count;
    private long unknownCount;

    Counter(LocalCluster cluster, int node, boolean isProxied) {
      this.cluster = cluster;
      this.node = node;
      this.isProxied = isProxied;
      this.key = (isProxied ? "proxy" : "redirect") + node;
    }

    @Override
    public Long call() {
      for (long next = 1; !isOver; next++) {
        String token = System.currentTimeMillis() + "-" + key + "." + next;
        Reply reply = tryIncrement(token, next % 3);
        while (reply == null && !Thread.currentThread().isInterrupted()) {
          disconnect();
          node = node % NODES + 1;
          LockSupport.parkNanos(RETRY_NANOS);
          reply = tryIncrement(token, next % 3);
        }
        assertThat(reply).as(token).isEqualTo(new Reply.IntegerReply(next));
        count = next;
      }
      disconnect();
      return count;
    }

    /** Returns null if the request must be sent again. */
    private @Nullable Reply tryIncrement(String token, long form) {
      RawConnection open = connection;
      try {
        if (open == null) {
          int port =
              isProxied ? cluster.address(node).proxyPort() : cluster.address(node).redirectPort();
          open = RawConnection.open(port, PATIENCE);
          connection = open;
        }
        Reply reply = send(open, token, form);
        String error = RawConnection.errorOf(reply);
        if (error == null) {
          return reply instanceof Reply.Array exec ? exec.elements().get(0) : reply;
        }
        assertThat(error).matches("(MOVED|CLUSTERDOWN|LOADING|EXECABORT|UNCERTAIN) .*");
        unknownCount += error.startsWith("UNCERTAIN") ? 1 : 0;
      } catch (IOException e) {
        unknownCount += open == null ? 0 : 1;
      }
      return null;
    }

    private Reply send(RawConnection open, String token, long form) throws IOException {
      if (form == 0) {
        return open.call("ONCE", token, "INCR", key);
      }
      if (form == 1) {
        return open.call("ONCE", token, "EVAL", SCRIPT, "1", key);
      }
      Reply begun = open.call("MULTI");
      if (RawConnection.errorOf(begun) != null) {
        return begun;
      }
      open.call("INCR", key);
      return open.call("ONCE", token, "EXEC");
    }

    private void disconnect() {
      if (connection != null) {
        connection.close();
        connection = null;
      }
    }
  }
}
