package heartwood.server.dispatch.client;

import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;

/**
 * Chooses the first window of a connection's {@link ReplyBackpressure}, by the replies to the other
 * clients of its event loop. Confined to the loop.
 */
public final class RecentReplies {
  private static final int MIN_WINDOW = 4;
  private static final int MAX_WINDOW = 128;

  /** How long a large reply keeps the window from growing. */
  private static final long MEMORY_NANOS = TimeUnit.MINUTES.toNanos(1);

  private final LongSupplier clockNanos;
  private int window = MIN_WINDOW;
  private boolean hasLarge;
  private long largeNanos;

  public RecentReplies(LongSupplier clockNanos) {
    this.clockNanos = clockNanos;
  }

  /**
   * Shrinks the window after large replies, and lets it grow by one for each small reply.
   *
   * @param fitting how many replies of this size one client may have pending
   */
  void onAnswered(int count, long fitting) {
    if (fitting <= window) {
      window = (int) Math.max(MIN_WINDOW, fitting);
      hasLarge = true;
      largeNanos = clockNanos.getAsLong();
    } else if (window < MAX_WINDOW
        && (!hasLarge || clockNanos.getAsLong() - largeNanos > MEMORY_NANOS)) {
      window = (int) Math.min(Math.min(MAX_WINDOW, fitting), (long) window + count);
    }
  }

  int firstWindow() {
    return window;
  }
}
