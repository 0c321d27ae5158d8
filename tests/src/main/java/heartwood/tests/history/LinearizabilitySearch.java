package heartwood.tests.history;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/**
 * Searches for an order of one object's operations that explains all results. Confined.
 *
 * <p>This is the search of Wing and Gong [1] with Lowe's memoization and lazy ordering [2]. It goes
 * through time event by event. An operation gets its place in the order as late as possible: when
 * its own end comes, or the end of an operation that must follow it. A configuration consists of
 * the event, the pending operations that have a place, the number of placed unknown operations of
 * each class, and the state. So it stays small however long the history is, and when nothing is
 * pending only the state is left. The search always starts with the operation that is ending, so it
 * rarely backtracks in a history without faults.
 *
 * <p>It skips four kinds of steps, because they cannot help: (1) delaying a pending operation that
 * fits now and changes nothing: everything that can follow without it can follow with it. (2)
 * Visiting a configuration again with at least as many unknown operations used. (3) Replacing a
 * value by an unread one: everything that fits the unread value also fits the other. (4) Continuing
 * when a pending operation can never fit any more, because its result only grows.
 *
 * <p>Overlapping operations that were sent over one connection keep their order.
 *
 * <p>Cost: an event has at most 2^pending configurations for each state. The caller limits their
 * total number, and a search that reaches the limit ends as undecided.
 *
 * <p>[1] Wing and Gong, "Testing and Verifying Concurrent Objects", 1993. [2] Lowe, "Testing for
 * Linearizability", 2016.
 */
final class LinearizabilitySearch {
  private record Configuration(int event, long placed, long used, String state) {
    Configuration unspent() {
      return new Configuration(event, placed, 0, state);
    }

    /**
     * Mixes the fields well. A record's default hash is a sum of small numbers, so most entries
     * would share a few buckets.
     */
    @Override
    public int hashCode() {
      long hash = ((event * SPREAD) ^ placed) * SPREAD;
      hash = ((hash ^ (hash >>> 32)) + used) * SPREAD + state.hashCode();
      return (int) ((hash * SPREAD) >>> 32);
    }
  }

  private static final long SPREAD = 0x9E3779B97F4A7C15L;
  private static final long[] NONE = {};
  private static final long CLASS_MASK = (1L << KeyHistory.CLASS_BITS) - 1;

  private final KeyHistory history;
  private final long maxConfigurations;

  /**
   * The visited configurations, with {@code used} set to 0. Each maps to the {@code used} counts of
   * its visits.
   */
  private final Map<Configuration, long[]> met = new HashMap<>();

  private final ArrayDeque<Configuration> open = new ArrayDeque<>();
  private long configurations;
  private int furthest;

  LinearizabilitySearch(KeyHistory history, long maxConfigurations) {
    this.history = history;
    this.maxConfigurations = maxConfigurations;
  }

  Verdict run() {
    String obstacle = history.obstacle();
    if (!obstacle.isEmpty()) {
      return new Verdict.Undecided(obstacle);
    }
    open.push(new Configuration(0, 0, 0, Model.ABSENT));
    while (!open.isEmpty()) {
      Configuration reached = walk(open.pop());
      if (reached.event == history.eventCount()) {
        return new Verdict.Linearizable();
      }
      furthest = Math.max(furthest, reached.event);
      if (isNew(reached)) {
        branch(reached);
      }
      if (configurations > maxConfigurations) {
        return new Verdict.Undecided("more than " + maxConfigurations + " configurations");
      }
    }
    return violation();
  }

  /**
   * Skips all events up to the end of an operation that has no place yet and would change the
   * state.
   */
  private Configuration walk(Configuration from) {
    int event = from.event;
    long placed = from.placed;
    for (; event < history.eventCount(); event++) {
      int ending = history.endingAt(event);
      if (ending >= 0) {
        long bit = history.bit(ending);
        if ((placed & bit) == 0) {
          placed = placeIdle(event, placed, from.state);
        }
        if ((placed & bit) == 0) {
          break;
        }
        placed &= ~bit;
      }
    }
    return new Configuration(event, placed, from.used, from.state);
  }

  /**
   * Places all operations that fit and change nothing. One of them may allow the next to be placed.
   * A SET is left out, because it stands for any unread value and would change something later.
   */
  private long placeIdle(int event, long placedBefore, String state) {
    long placed = placedBefore;
    boolean isDone = false;
    while (!isDone) {
      isDone = true;
      for (int operation : history.pendingAt(event)) {
        if (history.definite(operation).kind() != OperationKind.SET
            && mayBePlaced(event, placed, operation)
            && state.equals(history.model().next(state, history.definite(operation)))) {
          placed |= history.bit(operation);
          isDone = false;
        }
      }
    }
    return placed;
  }

  private boolean mayBePlaced(int event, long placed, int operation) {
    if ((placed & history.bit(operation)) != 0) {
      return false;
    }
    int predecessor = history.predecessor(operation);
    return predecessor < 0
        || (placed & history.bit(predecessor)) != 0
        || !isPending(event, predecessor);
  }

  private boolean isPending(int event, int operation) {
    for (int pending : history.pendingAt(event)) {
      if (pending == operation) {
        return true;
      }
    }
    return false;
  }

  /**
   * Records a visit and returns true, unless an earlier visit to this configuration used the same
   * or fewer unknown operations.
   */
  private boolean isNew(Configuration reached) {
    long[] spent = met.getOrDefault(reached.unspent(), NONE);
    for (long each : spent) {
      if (isAtMost(each, reached.used)) {
        return false;
      }
    }
    long[] more = Arrays.copyOf(spent, spent.length + 1);
    more[spent.length] = reached.used;
    met.put(reached.unspent(), more);
    configurations++;
    return true;
  }

  private static boolean isAtMost(long spent, long other) {
    for (int shift = 0; shift < Long.SIZE; shift += KeyHistory.CLASS_BITS) {
      if (((spent >> shift) & CLASS_MASK) > ((other >> shift) & CLASS_MASK)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Pushes a configuration for each operation that may come next. The operation that is ending is
   * pushed last, so that it is tried first.
   */
  private void branch(Configuration at) {
    long available = history.availableAt(at.event);
    for (int place = 0; place < history.classes().size(); place++) {
      int shift = place * KeyHistory.CLASS_BITS;
      if (((at.used >> shift) & CLASS_MASK) < ((available >> shift) & CLASS_MASK)) {
        Operation optional = history.classes().get(place);
        String state = history.model().next(at.state, optional);
        boolean onlyHides =
            optional.kind() == OperationKind.SET
                && KeyHistory.isUnread(optional)
                && isThere(at.state);
        if (state != null && !state.equals(at.state) && !onlyHides) {
          push(new Configuration(at.event, at.placed, at.used + (1L << shift), state));
        }
      }
    }
    int due = history.endingAt(at.event);
    int[] pending = history.pendingAt(at.event);
    for (int i = pending.length - 1; i >= 0; i--) {
      if (pending[i] != due) {
        place(at, pending[i]);
      }
    }
    place(at, due);
  }

  private static boolean isThere(String state) {
    return !state.equals(Model.ABSENT);
  }

  private void place(Configuration at, int operation) {
    if (mayBePlaced(at.event, at.placed, operation)) {
      String state = history.model().next(at.state, history.definite(operation));
      if (state != null) {
        long placed = at.placed | history.bit(operation);
        push(new Configuration(at.event, placed, at.used, state));
      }
    }
  }

  private void push(Configuration next) {
    for (int operation : history.pendingAt(next.event)) {
      boolean isPlaced = (next.placed & history.bit(operation)) != 0;
      if (!isPlaced && history.model().isTooLate(next.state, history.definite(operation))) {
        return;
      }
    }
    open.push(next);
  }

  private Verdict violation() {
    int quiet = history.quietBefore(furthest);
    int firstEnd = quiet;
    while (history.endingAt(firstEnd) < 0) {
      firstEnd++;
    }
    Set<String> before = new TreeSet<>();
    for (Configuration configuration : met.keySet()) {
      if (configuration.event == firstEnd && configuration.placed == 0) {
        before.add(configuration.state);
      }
    }
    Operation stuck = history.definite(history.endingAt(furthest));
    long fromNanos = history.nanosAt(quiet);
    long toNanos = history.nanosAt(furthest);
    List<Operation> window = new ArrayList<>();
    for (Operation operation : history.all()) {
      boolean isOpenEnded = operation.outcome() == Outcome.UNKNOWN && !operation.kind().isRead();
      boolean isWithin =
          operation.invokeNanos() <= toNanos
              && (operation.completeNanos() >= fromNanos || isOpenEnded);
      if (isWithin && operation.outcome() != Outcome.NOT_EXECUTED) {
        window.add(operation);
      }
    }
    return new Verdict.Violation(Explanation.of(stuck, history.all()), List.copyOf(before), window);
  }
}
