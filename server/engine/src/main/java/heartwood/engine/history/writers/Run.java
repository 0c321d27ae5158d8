package heartwood.engine.history.writers;

import java.util.function.LongUnaryOperator;

/**
 * Some writes within a larger sequence of writes: how many, and the first and the last. Confined to
 * one thread.
 */
final class Run {
  /** Runs that begin further apart have not begun together, however long they last. */
  private static final long MAX_TOGETHER_MILLIS = 300_000;

  private static final int UNKNOWN = -1;

  long count;
  long firstRevision;
  long lastRevision;

  private final LongUnaryOperator stampOf;
  private long firstPosition;
  private long lastPosition;

  // A timestamp needs a search, so it is looked up only when it is needed.
  private long firstMillis = UNKNOWN;
  private long lastMillis = UNKNOWN;

  Run(LongUnaryOperator stampOf) {
    this.stampOf = stampOf;
  }

  /**
   * @param position that of the write in the larger sequence
   */
  void add(long revision, long position) {
    if (count++ == 0) {
      firstRevision = revision;
      firstPosition = position;
    }
    lastRevision = revision;
    lastPosition = position;
  }

  /** Adds another run of the same sequence. */
  void addAll(Run other) {
    firstMillis =
        count == 0 || other.firstRevision < firstRevision ? other.firstMillis : firstMillis;
    lastMillis = count == 0 || other.lastRevision > lastRevision ? other.lastMillis : lastMillis;
    firstRevision = count == 0 ? other.firstRevision : Math.min(firstRevision, other.firstRevision);
    firstPosition = count == 0 ? other.firstPosition : Math.min(firstPosition, other.firstPosition);
    lastRevision = Math.max(lastRevision, other.lastRevision);
    lastPosition = Math.max(lastPosition, other.lastPosition);
    count += other.count;
  }

  void clear() {
    count = 0;
    lastRevision = 0;
    lastPosition = 0;
  }

  /** All writes of the larger sequence from the run's first write to its last. */
  long countWithOthers() {
    return lastPosition - firstPosition + 1;
  }

  /** Whether few others wrote meanwhile. */
  boolean dominates() {
    return 5 * count >= 4 * countWithOthers();
  }

  long firstMillis() {
    firstMillis = firstMillis == UNKNOWN ? stampOf.applyAsLong(firstRevision) : firstMillis;
    return firstMillis;
  }

  long lastMillis() {
    lastMillis = lastMillis == UNKNOWN ? stampOf.applyAsLong(lastRevision) : lastMillis;
    return lastMillis;
  }

  /** At least 1. */
  long durationMillis() {
    return lastMillis() - firstMillis() + 1;
  }

  /**
   * Whether both began and ended at about the same time. That is measured by their own length, so
   * the rule is the same for a run of seconds and one of hours.
   *
   * @param slackMillis a difference that is always accepted
   */
  boolean isTogetherWith(Run other, long slackMillis) {
    long allowed = Math.max(slackMillis, Math.max(durationMillis(), other.durationMillis()) / 4);
    return Math.abs(firstMillis() - other.firstMillis()) <= Math.min(allowed, MAX_TOGETHER_MILLIS)
        && Math.abs(lastMillis() - other.lastMillis()) <= allowed;
  }
}
