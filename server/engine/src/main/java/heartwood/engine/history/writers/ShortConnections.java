package heartwood.engine.history.writers;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Joins short connections into chains, so that a shell's loop over {@code redis-cli} counts as one
 * writer. The connections of a chain follow each other from one address, and each runs the same
 * single command on the same key pattern. Confined to one thread.
 */
final class ShortConnections {
  private static final int MAX_CHAINS = 256;

  /** The longest pause in a chain whose connections write ten times or more, as a job's do. */
  private static final long JOB_PAUSE_MILLIS = 10_000;

  /** The longest pause in any other chain. */
  private static final long LOOP_PAUSE_MILLIS = 1000;

  /** Connections that followed each other and did the same work. */
  static final class Chain {
    final Work work;
    final Activity sum;
    final ConnectionSet connections = new ConnectionSet();
    private long connectionCount;
    private long fewestWrites = Long.MAX_VALUE;

    private Chain(Work work, Activity first) {
      this.work = work;
      sum = Activity.sumOf(List.of(first));
      onAdded(first);
    }

    private void onAdded(Activity connection) {
      connections.add(connection.connection);
      connectionCount++;
      fewestWrites = Math.min(fewestWrites, connection.writes.count);
    }

    /**
     * Whether the chain counts as one writer. Two busy connections do not: they may be two jobs,
     * and each is large enough for a row of its own.
     */
    private boolean isWriter() {
      return sum.writes.count >= BusyConnections.MIN_KEYS
          && connectionCount >= (fewestWrites < BusyConnections.MIN_KEYS ? 2 : 3);
    }
  }

  record Source(int database, @Nullable String address, int command) {}

  /**
   * What the connections of a chain have in common.
   *
   * @param isSingle whether each made only one write. It keeps single requests out of a job's chain
   */
  record Work(Source source, Group group, boolean isSingle) {}

  private final Map<Work, Chain> open = new LinkedHashMap<>();
  private final List<Chain> ended = new ArrayList<>();

  /**
   * Adds connections to the chains.
   *
   * @param done the connections whose counts are final
   * @param all those, and the connections that are still being counted
   */
  void add(List<Activity> done, Collection<Activity> all) {
    Map<Source, List<Activity>> candidates = new LinkedHashMap<>();
    done.stream()
        .filter(each -> each.bursts.size() == 1)
        .sorted(Comparator.comparingLong(each -> each.writes.firstRevision))
        .forEach(
            each ->
                candidates
                    .computeIfAbsent(sourceOf(each, each.bursts.get(0)), any -> new ArrayList<>())
                    .add(each));
    Map<Chain, Set<Activity>> grown = new HashMap<>();
    candidates.forEach(
        (source, connections) -> {
          for (int i = 0; i < connections.size(); i++) {
            Activity each = connections.get(i);
            if (i + 1 == connections.size()
                || each.writes.lastRevision < connections.get(i + 1).writes.firstRevision) {
              grown.computeIfAbsent(join(source, each), any -> new HashSet<>()).add(each);
            }
          }
        });
    grown.keySet().removeIf(each -> each.connectionCount == 1);
    if (!grown.isEmpty()) {
      Map<Source, List<Activity>> bySource = new HashMap<>();
      for (Activity each : all) {
        each.bursts.forEach(
            burst ->
                bySource
                    .computeIfAbsent(sourceOf(each, burst), any -> new ArrayList<>())
                    .add(each));
      }
      Set<Activity> judged = new HashSet<>(done);
      grown.forEach(
          (chain, members) ->
              exclude(chain, members, bySource.getOrDefault(chain.work.source, List.of()), judged));
    }
  }

  private static Source sourceOf(Activity connection, Burst burst) {
    return new Source(connection.database, connection.address, burst.command);
  }

  private Chain join(Source source, Activity connection) {
    Group group =
        connection.shares.stream()
            .max(Comparator.comparingLong(each -> each.writes().count))
            .orElseThrow()
            .group();
    Work work = new Work(source, group, connection.writes.count == 1);
    Chain chain = open.get(work);
    if (chain != null && follows(connection.writes, chain.sum.writes)) {
      chain.sum.addAll(connection);
      chain.onAdded(connection);
      return chain;
    } else if (chain != null || open.size() == MAX_CHAINS) {
      end(open.remove(chain != null ? work : open.keySet().iterator().next()));
    }
    chain = new Chain(work, connection);
    open.put(work, chain);
    return chain;
  }

  private static boolean follows(WriteSeries writes, WriteSeries chain) {
    long pauseMillis =
        Math.max(
            writes.firstMillis() - chain.lastMillis(), chain.firstMillis() - writes.lastMillis());
    boolean isJob = Math.min(writes.count, chain.count) >= DeletionSearch.MIN_STRETCH_KEYS;
    return pauseMillis <= (isJob ? JOB_PAUSE_MILLIS : LOOP_PAUSE_MILLIS);
  }

  /**
   * Excludes the other connections from a chain's ranges of ids. One that is still being counted
   * may join the chain later, so it is excluded only if it has run another command too.
   */
  private static void exclude(
      Chain chain, Set<Activity> members, List<Activity> others, Set<Activity> judged) {
    for (Activity each : others) {
      if (!members.contains(each) && (judged.contains(each) || each.bursts.size() > 1)) {
        chain.connections.exclude(each.connection);
      }
    }
  }

  private void end(@Nullable Chain chain) {
    if (chain != null && chain.isWriter()) {
      ended.add(chain);
      if (ended.size() > MAX_CHAINS) {
        ended.remove(
            ended.stream()
                .min(Comparator.comparingLong(each -> each.sum.writes.count))
                .orElseThrow());
      }
    }
  }

  /** Returns the chains that count as writers. Call it once, after the last connection. */
  List<Chain> finish() {
    open.values().forEach(this::end);
    return ended;
  }
}
