package heartwood.server.threads;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The places at which {@code heartwood chaos} delays its nodes. Only code inside the process can
 * set a delay: no command or route does. Thread-safe.
 */
public enum Stall {
  /** Each write to the log. */
  JOURNAL,
  /** Each slice of a checkpoint. */
  STATE,
  /** Each entry that is applied. */
  APPLY,
  /** Each write to standard output. */
  OUTPUT;

  private static final Map<Stall, Long> DELAY_NANOS = new ConcurrentHashMap<>();

  /** Sets the delay, also for threads that wait already. */
  public void setMillis(long millis) {
    DELAY_NANOS.put(this, TimeUnit.MILLISECONDS.toNanos(millis));
  }

  /** Waits for the delay, if one is set. */
  public void pass() {
    if (DELAY_NANOS.isEmpty()) {
      return;
    }
    long began = System.nanoTime();
    while (System.nanoTime() - began < DELAY_NANOS.getOrDefault(this, 0L)) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }
}
