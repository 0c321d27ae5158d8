package heartwood.server.net.socket;

import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Lets a busy event loop poll briefly for its next event before it sleeps. Waking a sleeping
 * processor takes about as long as a message between two processes, and a single client pays that
 * several times for each command. Confined to its loop.
 *
 * <p>The loop polls only while events follow each other closely, so an idle node pays nothing.
 * Between two polls it yields its processor to other threads. If one of them keeps it for long, the
 * loop stops polling for a while: a sleeping thread is woken at once, but one that yields must wait
 * for its turn.
 */
final class BusyPoll {
  /**
   * The loop counts as busy after this many waits in a row, each beginning soon after the previous
   * one.
   */
  static final int BUSY_WAITS = 8;

  /**
   * With this many events in one turn, clients share the cost of a wake-up, and polling would only
   * split their batches.
   */
  private static final int MANY_EVENTS = 4;

  /** What "soon" means, as a multiple of the time to poll. */
  private static final int SOON_FACTOR = 4;

  /** A yield that lasts longer than this shows that other threads need the processor. */
  private static final long CROWDED_NANOS = TimeUnit.MILLISECONDS.toNanos(1);

  /**
   * After a long yield, polling pauses for this multiple of its duration, up to {@link
   * #MAX_PAUSE_NANOS}.
   */
  private static final int PAUSE_FACTOR = 30;

  private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final long pollNanos;
  private final LongSupplier clockNanos;
  private final Runnable offerProcessor;
  private long lastWaitNanos;
  private long pauseEndNanos;
  private int closeWaits;
  private long spentNanos;

  /**
   * @param pollNanos how long to poll; 0: never
   */
  BusyPoll(long pollNanos, LongSupplier clockNanos, Runnable offerProcessor) {
    this.pollNanos = pollNanos;
    this.clockNanos = clockNanos;
    this.offerProcessor = offerProcessor;
    this.lastWaitNanos = clockNanos.getAsLong();
    this.pauseEndNanos = lastWaitNanos;
  }

  /** The total time of the polls that have found no work. */
  long spentNanos() {
    return spentNanos;
  }

  /** Called after each turn of the loop, with the number of sockets that had events. */
  void onEvents(int count) {
    if (count >= MANY_EVENTS) {
      closeWaits = 0;
    }
  }

  /**
   * Called when the loop has nothing to do. Returns false if the loop should sleep now.
   *
   * @param findsWork looks for events once, without waiting
   */
  boolean poll(BooleanSupplier findsWork) {
    long began = clockNanos.getAsLong();
    boolean isClose = began - lastWaitNanos < SOON_FACTOR * pollNanos;
    closeWaits = isClose ? Math.min(closeWaits + 1, BUSY_WAITS) : 0;
    lastWaitNanos = began;
    long now = began;
    while (closeWaits == BUSY_WAITS && now - pauseEndNanos >= 0 && now - began < pollNanos) {
      if (findsWork.getAsBoolean()) {
        return true;
      }
      offerProcessor.run();
      long absentNanos = clockNanos.getAsLong() - now;
      now += absentNanos;
      spentNanos += absentNanos;
      if (absentNanos > CROWDED_NANOS) {
        pauseEndNanos = now + Math.min(PAUSE_FACTOR * absentNanos, MAX_PAUSE_NANOS);
      }
    }
    return false;
  }
}
