package heartwood.server.net.socket;

import java.util.function.LongSupplier;

/**
 * Limits the time that one turn of an event loop spends on clients. Thousands of sockets may be
 * ready at once, and Raft may share the loop. Confined to the loop.
 *
 * <p>A round serves each ready client once, and usually takes one turn. If the time runs out, the
 * other clients are skipped, and epoll reports them again. Timers, tasks and peers run in between.
 *
 * <p>A client that becomes ready after a round's first turn waits for the next round. Otherwise it
 * would overtake older input of the clients that were served. A pause of the process also makes the
 * time run out, so that input can be a command that has long timed out.
 */
final class ClientRounds {
  static final long MAX_TURN_NANOS = 20_000_000;

  private final LongSupplier clock;
  private long round;
  private boolean isFirstTurn;
  private boolean hasSkipped;
  private boolean hasServed;
  private long firstServedNanos;

  ClientRounds(LongSupplier clock) {
    this.clock = clock;
  }

  void beginTurn() {
    isFirstTurn = !hasSkipped;
    if (isFirstTurn) {
      round++;
    }
    hasSkipped = false;
    hasServed = false;
  }

  /** One socket. */
  final class Client {
    private long servedRound = round;

    /** The last round in whose first turn the socket was ready. */
    private long readyRound = round;

    /** Whether the loop may handle the socket's events in this turn. */
    boolean tryServe() {
      if (isFirstTurn) {
        readyRound = round;
      }
      if (readyRound != round || servedRound == round || hasSkipped) {
        return false;
      }
      long nowNanos = clock.getAsLong();
      if (!hasServed) {
        hasServed = true;
        firstServedNanos = nowNanos;
      } else if (nowNanos - firstServedNanos >= MAX_TURN_NANOS) {
        hasSkipped = true;
        return false;
      }
      servedRound = round;
      return true;
    }
  }
}
