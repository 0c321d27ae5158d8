package heartwood.server.net.connection;

import heartwood.server.threads.Loop;

/**
 * Tells when an event loop has read the input that waited in its sockets at an earlier time.
 * Confined to the loop.
 *
 * <p>A socket reports only the input that it has. That it had none shows only when the loop has
 * polled all sockets without reading from it. The loop polls between any two timers. But a long
 * turn may skip sockets ({@code ReadyClients}), so only short turns count.
 */
final class SocketPolls {
  /** A mark that is always reached. */
  static final long NO_MARK = 0;

  /**
   * One turn may serve the clients of an earlier one, and one may have more events than epoll
   * returns.
   */
  private static final int TURNS = 3;

  private static final long TIMER_NANOS = 1_000_000;
  private static final long MAX_SHORT_TURN_NANOS = 20_000_000;

  private final Loop loop;
  private long shortTurns;

  /** Invariant: a timer is set while this mark is not reached. */
  private long lastMark;

  SocketPolls(Loop loop) {
    this.loop = loop;
  }

  /** Returns a mark that is reached once the loop has read what waits now. */
  long mark() {
    if (isReached(lastMark)) {
      awaitTurn();
    }
    lastMark = shortTurns + TURNS;
    return lastMark;
  }

  boolean isReached(long mark) {
    return shortTurns >= mark;
  }

  private void awaitTurn() {
    long sinceNanos = loop.nowNanos();
    if (!loop.isStopping()) {
      loop.schedule(() -> onTurn(sinceNanos), TIMER_NANOS);
    }
  }

  private void onTurn(long sinceNanos) {
    if (loop.nowNanos() - sinceNanos < MAX_SHORT_TURN_NANOS) {
      shortTurns++;
    }
    if (!isReached(lastMark)) {
      awaitTurn();
    }
  }
}
