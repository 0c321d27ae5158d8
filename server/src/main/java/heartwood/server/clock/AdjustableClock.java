package heartwood.server.clock;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.ZoneId;
import java.time.ZoneOffset;

/**
 * A wall clock that runs with the system's clock, at an offset that can be changed. Thread-safe.
 */
public final class AdjustableClock extends Clock {
  private volatile Duration offset = Duration.ZERO;
  private volatile long advancedMillis;

  /** Changes the date: sets how far the clock is ahead of the system's; negative: behind it. */
  public synchronized void set(Duration newOffset) {
    offset = newOffset;
  }

  /** Adds to the offset. A running node takes the step for time that has passed. */
  public synchronized void advance(Duration step) {
    advancedMillis += Math.max(0, step.toMillis()); // First, so that the step is never unexplained.
    offset = offset.plus(step);
  }

  long advancedMillis() {
    return advancedMillis;
  }

  @Override
  public Instant instant() {
    return Instant.now().plus(offset);
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    InstantSource source = () -> Instant.now().plus(offset);
    return source.withZone(zone);
  }
}
