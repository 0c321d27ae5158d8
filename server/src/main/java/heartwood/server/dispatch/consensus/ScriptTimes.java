package heartwood.server.dispatch.consensus;

import java.util.function.LongSupplier;

/**
 * Chooses the time of an entry, so that its scripts' {@code TIME} stays within the millisecond by
 * which their keys expire. Confined to the raft loop.
 *
 * <p>Each script takes a microsecond: see {@code ScriptClock}. If too few are left, the entry gets
 * the next millisecond. An earlier start would precede a plain {@code TIME} that a client has seen.
 *
 * <p>Such an entry is ahead of the clock, and moves log time if it is applied that soon. Scripts
 * usually take longer, but transactions and skipped scripts may not. So the lead has a bound, which
 * counts from the wall clock. At that bound, {@code TIME} may pass its millisecond.
 */
final class ScriptTimes {
  static final int MICROS_A_MILLI = 1000;

  private static final long MAX_LEAD_MICROS = 5 * MICROS_A_MILLI;

  private final LongSupplier logMillis;
  private final LongSupplier wallMicros;

  /** The first microsecond after those that are reserved for the scripts of proposed entries. */
  private long freeMicros;

  /** How far log time is ahead of the wall clock apart from these reservations. Usually 0. */
  private long baseOffsetMicros;

  ScriptTimes(LongSupplier logMillis, LongSupplier wallMicros) {
    this.logMillis = logMillis;
    this.wallMicros = wallMicros;
  }

  /** Returns the time of an entry with at most so many scripts, in microseconds. */
  long reserve(int scriptCount) {
    if (scriptCount == 0) {
      return logMillis.getAsLong() * MICROS_A_MILLI;
    }
    long wall = wallMicros.getAsLong(); // First, because a millisecond may end between the two.
    long log = logMillis.getAsLong() * MICROS_A_MILLI;
    // Log time has microseconds only while it follows this node's clock.
    long now = startOfMilli(wall) == log ? wall : log;
    long first = Math.max(now, freeMicros);
    if (first % MICROS_A_MILLI + scriptCount > MICROS_A_MILLI) {
      first = startOfMilli(first + MICROS_A_MILLI - 1);
    }
    first = Math.max(now, Math.min(first, latestMicros(startOfMilli(wall), log)));
    freeMicros = first + scriptCount;
    return Math.max(now, startOfMilli(first));
  }

  /**
   * The latest time at which an entry's scripts may begin. An offset of log time that reservations
   * cannot explain comes from another leader or a wrong clock, and becomes the new base.
   */
  private long latestMicros(long wall, long log) {
    long leadMicros = log - wall - baseOffsetMicros;
    if (leadMicros < 0 || leadMicros > 2 * MAX_LEAD_MICROS) {
      baseOffsetMicros = log - wall;
    }
    return wall + baseOffsetMicros + MAX_LEAD_MICROS;
  }

  private static long startOfMilli(long micros) {
    return micros - micros % MICROS_A_MILLI;
  }
}
