package heartwood.engine.command;

import java.util.function.LongSupplier;

/**
 * The state of CLIENT PAUSE on one node. It is not replicated, and a restart ends it. Thread-safe.
 */
public final class ClientPause {
  /** Which commands wait, from the weakest to the strongest. */
  public enum Mode {
    NONE,
    WRITE,
    ALL
  }

  private final LongSupplier monotonicNanos;
  private volatile Mode mode = Mode.NONE;
  private long endMillis;

  public ClientPause(LongSupplier monotonicNanos) {
    this.monotonicNanos = monotonicNanos;
  }

  /** As in Redis, a second pause can make the current one longer or stronger, but not less so. */
  public synchronized void begin(Mode wanted, long millis) {
    endMillis = nowMillis() + Math.min(Math.max(millis, remainingMillis()), Long.MAX_VALUE / 2);
    if (wanted.compareTo(mode) > 0) {
      mode = wanted;
    }
  }

  public synchronized void end() {
    mode = Mode.NONE;
  }

  /** Costs one volatile read while there is no pause. */
  public Mode mode() {
    return mode == Mode.NONE || remainingMillis() == 0 ? Mode.NONE : mode;
  }

  /** Ends a pause whose time is over. */
  public synchronized long remainingMillis() {
    long remaining = endMillis - nowMillis();
    if (remaining <= 0) {
      end();
    }
    return mode == Mode.NONE ? 0 : remaining;
  }

  private long nowMillis() {
    return monotonicNanos.getAsLong() / 1_000_000;
  }
}
