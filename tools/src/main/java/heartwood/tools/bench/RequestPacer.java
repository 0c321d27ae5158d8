package heartwood.tools.bench;

import io.netty.channel.ChannelHandlerContext;
import java.util.concurrent.TimeUnit;

/**
 * Decides when a client sends its requests. Confined to the client's event loop.
 *
 * <p>In a closed loop the next requests follow when all replies have arrived. In an open loop they
 * are due at fixed times, whether or not the server keeps up, and their latency counts from the
 * time when they were due: a server that stalls for a second is charged for all requests that
 * clients would have sent in that second (coordinated omission).
 */
final class RequestPacer {
  private final LoopMeasurements tally;
  private final long intervalNanos;
  private int unanswered;
  private long dueNanos;

  /**
   * @param intervalNanos the time between two batches; 0 for a closed loop
   * @param firstNanos when the first batch is due in an open loop
   */
  RequestPacer(LoopMeasurements tally, long intervalNanos, long firstNanos) {
    this.tally = tally;
    this.intervalNanos = intervalNanos;
    this.dueNanos = firstNanos;
  }

  /** Writes the requests of one batch. */
  @FunctionalInterface
  interface Sending {
    /** Returns how many requests were written. */
    int write();
  }

  /** Sends the next requests, now or when they are due. Closes the connection at the end. */
  void next(ChannelHandlerContext context, Sending sending) {
    long now = System.nanoTime();
    if (tally.isOver(now)) {
      // Requests that are overdue and will never be sent have waited at least until now.
      for (; intervalNanos > 0 && !tally.isOver(dueNanos); dueNanos += intervalNanos) {
        tally.answered(now, now - dueNanos);
      }
      context.close();
    } else if (intervalNanos == 0) {
      dueNanos = now;
      unanswered = sending.write();
    } else if (dueNanos - now <= 0) {
      unanswered = sending.write();
    } else {
      context
          .executor()
          .schedule(
              () -> {
                unanswered = sending.write();
              },
              dueNanos - now,
              TimeUnit.NANOSECONDS);
    }
  }

  /** Called when a reply arrives, whether it is a result or an error. */
  void answered(ChannelHandlerContext context, Sending sending, String error) {
    if (error.isEmpty()) {
      long now = System.nanoTime();
      tally.answered(now, now - dueNanos);
      tally.countExecuted();
    } else {
      tally.refused(error);
    }
    if (--unanswered == 0) {
      dueNanos += intervalNanos;
      next(context, sending);
    }
  }
}
