package heartwood.server.replication.read;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Gives each script that only reads a later {@code TIME} than the one before it on this node.
 * Thread-safe, because readers run such scripts too.
 */
final class ReadTimes implements LongUnaryOperator {
  /**
   * How far the last TIME may be ahead of the node's clock before TIME goes back. A stale read
   * takes its time from that clock, so scripts would otherwise stay in the future after a wrong
   * clock was corrected.
   */
  private static final long MAX_LEAD_MICROS = 60_000_000;

  private final LongSupplier clockMillis;
  private long lastMicros;

  ReadTimes(LongSupplier clockMillis) {
    this.clockMillis = clockMillis;
  }

  @Override
  public synchronized long applyAsLong(long earliestMicros) {
    long leadMicros = lastMicros - Math.max(earliestMicros, clockMillis.getAsLong() * 1000);
    lastMicros =
        leadMicros > MAX_LEAD_MICROS ? earliestMicros : Math.max(earliestMicros, lastMicros + 1);
    return lastMicros;
  }
}
