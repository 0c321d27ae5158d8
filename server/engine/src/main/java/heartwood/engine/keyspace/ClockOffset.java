package heartwood.engine.keyspace;

import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;

/**
 * How far log time is ahead of the nodes' clocks, after a wrong date was corrected. Log time cannot
 * go back, and the state stores all times in it. So commands add this offset to the dates that
 * clients give, and subtract it from those that they return. Immutable.
 *
 * <pre>
 *   01 │ 2B   →   format 1 (1 byte) │ offset 8 │ stamp 8 │ before the jump 8 │ after the jump 8
 * </pre>
 *
 * @param millis 0 unless log time has been over a minute ahead
 * @param stampMillis the log time from which on this offset applies
 * @param beforeJumpMillis the last stamp before the jump that took log time ahead
 * @param afterJumpMillis the first stamp after that jump; 0 if log time has not jumped
 */
public record ClockOffset(
    long millis, long stampMillis, long beforeJumpMillis, long afterJumpMillis) {
  public static final ClockOffset NONE = new ClockOffset(0, 0, 0, 0);

  /** An offset begins above this size, and lasts until it has shrunk to {@link #END_MILLIS}. */
  public static final long BEGIN_MILLIS = 60_000;

  private static final long END_MILLIS = 1000;

  // How far an offset may differ from the real one. A small one would expire keys early.
  private static final long MAX_SHORTFALL_MILLIS = 20;
  private static final long MAX_EXCESS_MILLIS = 500;

  private static final byte FORMAT = 1;

  static ClockOffset read(ReadTxn txn) {
    Row row = txn.get(rawKey());
    return row == null ? NONE : decode(row.value());
  }

  /** The offset that should apply while log time is so far ahead. It may be the current one. */
  public long adjustedMillis(long aheadMillis) {
    if (aheadMillis <= (millis == 0 ? BEGIN_MILLIS : END_MILLIS)) {
      return 0;
    }
    boolean isClose =
        aheadMillis - millis <= MAX_SHORTFALL_MILLIS && millis - aheadMillis <= MAX_EXCESS_MILLIS;
    return isClose ? millis : aheadMillis;
  }

  /** Whether the offset that follows this one shows that the clocks were set back. */
  public boolean isSetBackAt(long nextMillis) {
    return nextMillis - millis > BEGIN_MILLIS;
  }

  /** Stores another offset in the open revision, which must not be discarded. */
  public static void set(Keyspace keyspace, long millis) {
    ClockOffset old = keyspace.clock().offset();
    long stamp = keyspace.context().stampMillis();
    ClockOffset next = new ClockOffset(millis, stamp, old.beforeJumpMillis, old.afterJumpMillis);
    if (old.isSetBackAt(millis)) {
      next = begin(millis, stamp, keyspace.history().past());
      keyspace.participants().scriptClock().clear();
    }
    if (millis == 0) {
      keyspace.writer().rows().deleteRow(rawKey());
    } else {
      keyspace.writer().rows().putRow(rawKey(), next.encode());
    }
    keyspace.clock().setOffset(millis == 0 ? NONE : next);
  }

  /** Finds the jump that explains a new offset: a long stretch without entries, around now. */
  private static ClockOffset begin(long millis, long stampMillis, Past past) {
    long last = past.revisionAt(stampMillis - millis);
    long before = last < past.horizon() ? 0 : past.stampOf(last);
    long after =
        last < past.revisionAt(stampMillis)
            ? past.stampOf(Math.max(last + 1, past.horizon()))
            : stampMillis;
    return new ClockOffset(millis, stampMillis, before, after - before > millis / 2 ? after : 0);
  }

  /** Converts a client's date. Values up to 0 are no dates, and stay. */
  public long toLogMillis(long clockMillis) {
    return clockMillis <= 0 ? clockMillis : Math.min(clockMillis, Long.MAX_VALUE - millis) + millis;
  }

  /** Converts a stored time for a client. Values up to 0 are no dates, and stay. */
  public long toClockMillis(long logMillis) {
    return logMillis <= 0 ? logMillis : Math.max(1, logMillis - millis);
  }

  /** The date of an entry by the clocks. Before the jump, log time was not ahead. */
  public long dateOfStamp(long entryMillis) {
    return entryMillis < afterJumpMillis ? entryMillis : toClockMillis(entryMillis);
  }

  /** The time of a moment that was a duration ago. Before the jump, log time was not ahead. */
  public long ago(long nowMillis, long durationMillis) {
    long time = nowMillis - durationMillis;
    return time < afterJumpMillis ? time - millis : time;
  }

  /** Whether a moment's time can only be one of the clocks, because log time has skipped it. */
  public boolean isSkipped(long timeMillis) {
    return beforeJumpMillis < timeMillis && timeMillis < afterJumpMillis;
  }

  /**
   * The log time of a moment. A time that {@link #isSkipped} gets the offset that it had then,
   * because each stop of the cluster reduces the offset.
   */
  public long logMillisOfMoment(long timeMillis, Past past, long lastRevision) {
    if (!isSkipped(timeMillis)) {
      return timeMillis;
    }
    long logMillis = toLogMillis(timeMillis);
    long latestMillis = Long.MAX_VALUE;
    try (Past.Versions versions = past.versions(rawKey(), past.horizon(), lastRevision)) {
      while (versions.next()) {
        ClockOffset then = decode(versions.value());
        if (then.afterJumpMillis != afterJumpMillis) {
          break;
        }
        logMillis = Math.min(then.toLogMillis(timeMillis), latestMillis);
        if (logMillis >= then.stampMillis) {
          break;
        }
        latestMillis = then.stampMillis;
      }
    }
    return logMillis < afterJumpMillis ? timeMillis : logMillis;
  }

  private byte[] encode() {
    ByteBuffer row = ByteBuffer.allocate(1 + 4 * Long.BYTES).put(FORMAT).putLong(millis);
    return row.putLong(stampMillis).putLong(beforeJumpMillis).putLong(afterJumpMillis).array();
  }

  private static ClockOffset decode(ByteBuffer value) {
    ByteBuffer row = value.slice().position(1);
    return new ClockOffset(row.getLong(), row.getLong(), row.getLong(), row.getLong());
  }

  private static byte[] rawKey() {
    return KeyLayout.metaKey(KeyLayout.META_CLOCK_OFFSET);
  }
}
