package heartwood.tools.node;

import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;

/**
 * The time of day for the nodes of a demo. It begins in the past and then jumps to the present, so
 * that the sample data has a history of some minutes at once. Thread-safe.
 */
final class DemoClock extends Clock {
  private final Clock system = Clock.systemUTC();
  private volatile Duration behind;

  DemoClock(Duration behind) {
    this.behind = behind;
  }

  /** Moves the clock to {@code ago} before the real time. The clock never moves backwards. */
  void jumpTo(Duration ago) {
    behind = ago.compareTo(behind) < 0 ? ago : behind;
  }

  @Override
  public Instant instant() {
    return system.instant().minus(behind);
  }

  @Override
  public ZoneId getZone() {
    return system.getZone();
  }

  @Override
  public Clock withZone(ZoneId zone) {
    throw new UnsupportedOperationException("nodes read the time without a zone");
  }
}
