package heartwood.engine.history.writers;

import java.util.function.LongUnaryOperator;

/**
 * The count, the first and the last of some writes within a larger sequence, such as one
 * connection's writes among those of all clients. Confined to one thread.
 */
final class WriteSeries {
  /** Two series that begin further apart have not begun together, however long they last. */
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

  WriteSeries(LongUnaryOperator stampOf) {
    this.stampOf = stampOf;
  }

  /**
   * @param position the write's index in the larger sequence
   */
  void add(long revision, long position) {
    if (count++ == 0) {
      firstRevision = revision;
      firstPosition = position;
    }
    lastRevision = revision;
    lastPosition = position;
  }

  /** Adds another series from the same larger sequence. */
  void addAll(WriteSeries other) {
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

  /** The number of writes in the larger sequence, from this series' first write to its last. */
  long countWithOthers() {
    return lastPosition - firstPosition + 1;
  }

  /**
   * Whether it has at least 80 % of the larger sequence's writes between its first and its last.
   */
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
   * Whether both began and ended at about the same time: within a quarter of the longer one's
   * duration. So the rule fits a series of seconds and one of hours.
   *
   * @param slackMillis a difference that is accepted even if both are short
   */
  boolean isTogetherWith(WriteSeries other, long slackMillis) {
    long allowed = Math.max(slackMillis, Math.max(durationMillis(), other.durationMillis()) / 4);
    return Math.abs(firstMillis() - other.firstMillis()) <= Math.min(allowed, MAX_TOGETHER_MILLIS)
        && Math.abs(lastMillis() - other.lastMillis()) <= allowed;
  }
}
