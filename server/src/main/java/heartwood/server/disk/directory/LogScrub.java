package heartwood.server.disk.directory;

import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * Reads the log after each start and then once per scrub interval. Otherwise a damaged old entry
 * would stay until a follower or an archive needs it. Confined to one thread.
 */
public final class LogScrub {
  private static final int STEP_BYTES = 2 << 20;

  private final LogStore log;
  private final LongSupplier intervalSeconds;
  private final LongSupplier nanos;
  private final Consumer<LogException.Corrupt> onDamage;

  /** The current pass still has to read these entries, both included. */
  private long nextIndex;

  private long lastIndex;
  private long beganNanos;

  /**
   * @param intervalSeconds 0 turns the scrub off
   */
  public LogScrub(
      LogStore log,
      LongSupplier intervalSeconds,
      LongSupplier nanos,
      Consumer<LogException.Corrupt> onDamage) {
    this.log = log;
    this.intervalSeconds = intervalSeconds;
    this.nanos = nanos;
    this.onDamage = onDamage;
    begin();
  }

  private void begin() {
    nextIndex = 1;
    lastIndex = log.lastIndex();
    beganNanos = nanos.getAsLong();
  }

  /** Reads the next few entries, if a pass is due. Blocks on the disk. */
  public void step() {
    long intervalNanos = TimeUnit.SECONDS.toNanos(intervalSeconds.getAsLong());
    if (intervalNanos == 0) {
      return;
    }
    nextIndex = Math.max(nextIndex, log.baseIndex() + 1);
    if (nextIndex <= Math.min(lastIndex, log.lastIndex())) {
      read();
    } else if (nanos.getAsLong() - beganNanos >= intervalNanos) {
      begin();
    }
  }

  private void read() {
    try {
      nextIndex += log.read(nextIndex, lastIndex, STEP_BYTES).size();
    } catch (LogException.Compacted gone) {
      nextIndex++;
    } catch (LogException.Corrupt damage) {
      nextIndex = lastIndex + 1; // The repair scans the whole log.
      onDamage.accept(damage);
    }
  }
}
