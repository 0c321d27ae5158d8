package heartwood.server.replication.read;

import java.util.function.LongSupplier;
import java.util.function.LongUnaryOperator;

/**
 * Gives each script that only reads a later {@code TIME} than the one before it on this node.
 * Thread-safe, because readers run such scripts too.
 */
final class ReadTimes implements LongUnaryOperator {
  /**
   * A stale read takes its time from the node's clock. If that clock was wrong and has been set
   * back by more than this, the scripts follow it, or they would stay in the future.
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
