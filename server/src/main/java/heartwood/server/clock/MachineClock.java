package heartwood.server.clock;

import heartwood.raft.node.NodeClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;

/**
 * The clocks of a real node. On Linux, the uptime counts a suspend and the monotonic clock does
 * not. Setting the date changes neither. Thread-safe.
 */
public final class MachineClock implements NodeClock {
  public static final Path UPTIME = Path.of("/proc/uptime");

  private final Clock wall;
  private final Path uptime;
  private volatile long suspendedMillis;

  public MachineClock(Clock wall, Path uptime) {
    this.wall = wall;
    this.uptime = uptime;
  }

  @Override
  public long monotonicNanos() {
    return System.nanoTime();
  }

  @Override
  public long wallMillis() {
    return wall.millis();
  }

  @Override
  public long wallMicros() {
    Instant now = wall.instant();
    return now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
  }

  @Override
  public long advancedMillis() {
    return wall instanceof AdjustableClock adjustable ? adjustable.advancedMillis() : 0;
  }

  @Override
  public long suspendedMillis() {
    try {
      double seconds = Double.parseDouble(Files.readString(uptime).split(" ", 2)[0]);
      suspendedMillis = (long) (seconds * 1000) - monotonicNanos() / 1_000_000;
      return suspendedMillis;
    } catch (IOException | NumberFormatException e) {
      return suspendedMillis; // Without evidence of a suspend, a jump is held.
    }
  }
}
