package heartwood.server.net.connection;

import heartwood.server.config.RateLimits.Limit;

/**
 * The token bucket of one user on this node, for commands and for bytes. It holds one second's
 * worth of each. Thread-safe.
 *
 * <p>Each command reserves its turn when it arrives. So the user's connections are served in order,
 * and none starves. Bytes are paid afterwards: a request or reply that is larger than the bucket
 * passes, and the next command waits.
 */
final class RateBucket {
  private static final long SECOND_NANOS = 1_000_000_000;

  /** A greater debt is forgiven, which keeps the times from overflowing. */
  private static final long MAX_DEBT_NANOS = 3600 * SECOND_NANOS;

  private final Limit limit;

  /** When the bucket will be full again, for each of the two. */
  private long commandsFullNanos;

  private long bytesFullNanos;

  RateBucket(Limit limit, long nowNanos) {
    this.limit = limit;
    commandsFullNanos = nowNanos;
    bytesFullNanos = nowNanos;
  }

  /** Charges a command, and returns how long it must wait. */
  synchronized long reserve(int requestBytes, long nowNanos) {
    commandsFullNanos = charged(commandsFullNanos, 1, limit.commandsPerSecond(), nowNanos);
    long debtNanos = Math.max(commandsFullNanos - nowNanos, bytesFullNanos - nowNanos);
    charge(requestBytes, nowNanos);
    return Math.max(0, debtNanos - SECOND_NANOS);
  }

  synchronized void charge(int bytes, long nowNanos) {
    bytesFullNanos = charged(bytesFullNanos, bytes, limit.bytesPerSecond(), nowNanos);
  }

  /** Whether the bucket equals a new one. */
  synchronized boolean isFull(long nowNanos) {
    return commandsFullNanos - nowNanos <= 0 && bytesFullNanos - nowNanos <= 0;
  }

  private static long charged(long fullNanos, int amount, long perSecond, long nowNanos) {
    long costNanos = perSecond == 0 ? 0 : amount * SECOND_NANOS / perSecond;
    return nowNanos + Math.min(MAX_DEBT_NANOS, Math.max(0, fullNanos - nowNanos) + costNanos);
  }
}
