package heartwood.server.dispatch.consensus;

import java.util.function.LongSupplier;

/**
 * Chooses the time of an entry, so that its scripts' {@code TIME} stays within the millisecond by
 * which their keys expire. Confined to the raft loop.
 *
 * <p>Each script takes a microsecond: see {@code ScriptClock}. If too few are left, the entry gets
 * the next millisecond. An earlier start would precede a plain {@code TIME} that a client has seen.
 * The entry is then ahead by less than a microsecond for each script, and running them takes
 * longer.
 */
final class ScriptTimes {
  static final int MICROS_A_MILLI = 1000;

  /** Scripts that are skipped or lost take no time, so the lead needs a bound. */
  private static final long MAX_LEAD_MICROS = 5 * MICROS_A_MILLI;

  private final LongSupplier logMillis;
  private final LongSupplier wallMicros;

  /** The first microsecond that no script of the proposed entries can take. */
  private long freeMicros;

  ScriptTimes(LongSupplier logMillis, LongSupplier wallMicros) {
    this.logMillis = logMillis;
    this.wallMicros = wallMicros;
  }

  /** Returns the time of an entry with at most so many scripts, in microseconds. */
  long reserve(int scriptCount) {
    if (scriptCount == 0) {
      return logMillis.getAsLong() * MICROS_A_MILLI;
    }
    long now = nowMicros();
    long first = Math.max(now, freeMicros);
    if (first % MICROS_A_MILLI + scriptCount > MICROS_A_MILLI) {
      first = startOfMilli(first + MICROS_A_MILLI - 1);
    }
    first = Math.min(first, startOfMilli(now) + MAX_LEAD_MICROS);
    freeMicros = first + scriptCount;
    return Math.max(now, startOfMilli(first));
  }

  /** Log time has microseconds only while it follows this node's clock. */
  private long nowMicros() {
    long wall = wallMicros.getAsLong(); // First, because a millisecond may end between the two.
    long log = logMillis.getAsLong() * MICROS_A_MILLI;
    return startOfMilli(wall) == log ? wall : log;
  }

  private static long startOfMilli(long micros) {
    return micros - micros % MICROS_A_MILLI;
  }
}
