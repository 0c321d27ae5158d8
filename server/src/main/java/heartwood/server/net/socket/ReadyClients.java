package heartwood.server.net.socket;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.LongSupplier;

/**
 * Serves the clients of an event loop in the order in which they became ready, and limits the time
 * that one turn spends on them. Thousands of sockets may be ready at once, and Raft may share the
 * loop. Confined to the loop.
 *
 * <p>If the time runs out, the other clients wait here for the next turn. Timers, tasks and peers
 * run in between. A pause of the process also makes the time run out, so a waiting client may have
 * a command that has long timed out, and newer input must not overtake it.
 */
final class ReadyClients {
  static final long MAX_TURN_NANOS = 20_000_000;

  /** One socket. */
  interface Client {
    /** Handles the socket's latest events. */
    void serve();
  }

  private final LongSupplier clock;
  private final Set<Client> waiting = new LinkedHashSet<>();
  private boolean hasServed;
  private long firstServedNanos;

  ReadyClients(LongSupplier clock) {
    this.clock = clock;
  }

  /** Whether clients are left from an earlier turn. Their sockets may never be reported again. */
  boolean hasWaiting() {
    return !waiting.isEmpty();
  }

  /** Serves the clients that are left from earlier turns, as far as the time allows. */
  void beginTurn() {
    hasServed = false;
    while (hasWaiting() && hasTime()) {
      Client next = waiting.iterator().next();
      waiting.remove(next);
      next.serve();
    }
  }

  /** A client that already waits keeps its place. */
  void onReady(Client client) {
    if (!hasWaiting() && hasTime()) {
      client.serve();
    } else {
      waiting.add(client);
    }
  }

  private boolean hasTime() {
    long nowNanos = clock.getAsLong();
    if (!hasServed) {
      hasServed = true;
      firstServedNanos = nowNanos;
    }
    return nowNanos - firstServedNanos < MAX_TURN_NANOS;
  }
}
