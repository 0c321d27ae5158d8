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
 * Joins the connections that follow each other from one address, and that each run one command on
 * the same kind of key, as those of a shell's loop do. Confined to one thread.
 */
final class ShortConnections {
  private static final int MAX_CHAINS = 256;

  /** A job may take so long to reconnect, and a loop so long to start its next command. */
  private static final long JOB_PAUSE_MILLIS = 10_000;

  private static final long LOOP_PAUSE_MILLIS = 1000;

  /** The connections of one writer. */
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
      fewestWrites = Math.min(fewestWrites, connection.run.count);
    }

    /** Two busy connections may be two jobs, and each is large enough for a row of its own. */
    private boolean isWriter() {
      return sum.run.count >= BusyConnections.MIN_KEYS
          && connectionCount >= (fewestWrites < BusyConnections.MIN_KEYS ? 2 : 3);
    }
  }

  record Source(int database, @Nullable String address, int command) {}

  /** A request's single write does not join the batches of a job. */
  record Work(Source source, Group group, boolean isSingle) {}

  private final Map<Work, Chain> open = new LinkedHashMap<>();
  private final List<Chain> ended = new ArrayList<>();

  /**
   * @param done the connections that will get no further write
   * @param all those and any others
   */
  void add(List<Activity> done, Collection<Activity> all) {
    Map<Source, List<Activity>> candidates = new LinkedHashMap<>();
    done.stream()
        .filter(each -> each.bursts.size() == 1)
        .sorted(Comparator.comparingLong(each -> each.run.firstRevision))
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
                || each.run.lastRevision < connections.get(i + 1).run.firstRevision) {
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
              spare(chain, members, bySource.getOrDefault(chain.work.source, List.of()), judged));
    }
  }

  private static Source sourceOf(Activity connection, Burst burst) {
    return new Source(connection.database, connection.address, burst.command);
  }

  private Chain join(Source source, Activity connection) {
    Group group =
        connection.shares.stream()
            .max(Comparator.comparingLong(each -> each.run().count))
            .orElseThrow()
            .group();
    Work work = new Work(source, group, connection.run.count == 1);
    Chain chain = open.get(work);
    if (chain != null && follows(connection.run, chain.sum.run)) {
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

  private static boolean follows(Run run, Run chain) {
    long pauseMillis =
        Math.max(run.firstMillis() - chain.lastMillis(), chain.firstMillis() - run.lastMillis());
    boolean isJob = Math.min(run.count, chain.count) >= DeletionSearch.MIN_STRETCH_KEYS;
    return pauseMillis <= (isJob ? JOB_PAUSE_MILLIS : LOOP_PAUSE_MILLIS);
  }

  /** A connection that is still open may join later, unless it has done other work. */
  private static void spare(
      Chain chain, Set<Activity> members, List<Activity> others, Set<Activity> judged) {
    for (Activity each : others) {
      if (!members.contains(each) && (judged.contains(each) || each.bursts.size() > 1)) {
        chain.connections.spare(each.connection);
      }
    }
  }

  private void end(@Nullable Chain chain) {
    if (chain != null && chain.isWriter()) {
      ended.add(chain);
      if (ended.size() > MAX_CHAINS) {
        ended.remove(
            ended.stream().min(Comparator.comparingLong(each -> each.sum.run.count)).orElseThrow());
      }
    }
  }

  /** Call it once, after the last connection. */
  List<Chain> finish() {
    open.values().forEach(this::end);
    return ended;
  }
}
