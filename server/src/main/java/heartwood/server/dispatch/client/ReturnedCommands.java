package heartwood.server.dispatch.client;

import java.util.ArrayDeque;

/**
 * The commands of one client that came back because their leader lost its leadership before it
 * executed them. They are dispatched again in their old order, and before any later command of the
 * client. Confined to the client's event loop.
 *
 * <pre>
 *   unanswered    w1   w2   w3   w4      went one way, under one leader
 *                 OK   OK   back back    executed up to some command, and none after it
 *   once w1 and w2 are answered: w3, then w4, go to whoever leads now
 * </pre>
 *
 * <p>Invariant: the commands that come back are the last ones of the client's unanswered commands.
 * So every reply that still arrives belongs to an earlier command.
 */
final class ReturnedCommands {
  private final DispatchedClient client;
  private final Dispatcher dispatcher;

  /**
   * Commands that came back while earlier ones are unanswered. They still count as unanswered
   * themselves.
   */
  private final ArrayDeque<UnexecutedCommand> arrived = new ArrayDeque<>();

  /** Commands to be dispatched next. */
  private final ArrayDeque<UnexecutedCommand> waiting = new ArrayDeque<>();

  /** How often commands came back since the last reply. */
  private int rounds;

  private long sinceNanos;

  /** The term of the leader from which commands came back last. */
  private long lastTerm;

  /** When the commands were last sent again. */
  private long lastSentNanos;

  ReturnedCommands(DispatchedClient client, Dispatcher dispatcher) {
    this.client = client;
    this.dispatcher = dispatcher;
  }

  int waitingCount() {
    return waiting.size();
  }

  void add(UnexecutedCommand command) {
    if (command.isLostMessage()) {
      client.pipeline().onMessageLost();
    }
    arrived.addLast(command);
    ensureInFlight();
    maybeBegin();
  }

  /** Whether no command has to be sent again. */
  boolean isEmpty() {
    return arrived.isEmpty() && waiting.isEmpty();
  }

  /** Another command was answered, so there is a leader that executes commands. */
  void onAnswered() {
    rounds = 0;
    ensureInFlight();
    if (!arrived.isEmpty()) {
      maybeBegin();
    } else if (waiting.isEmpty()) {
      client.inFlight().endReturn(); // All were sent again, and the first is answered.
    } else if (client.inFlight().count() == 0) {
      dispatchSoon();
    }
  }

  private void ensureInFlight() {
    client.ensure(
        arrived.size() <= client.inFlight().count(), "no command is both answered and returned");
  }

  private void maybeBegin() {
    if (client.inFlight().count() != arrived.size()) {
      return;
    }
    client.pipeline().onReturned();
    client.inFlight().leaveLane();
    while (!arrived.isEmpty()) {
      waiting.addFirst(arrived.removeLast());
    }
    if (client.isWaitingForElements()
        && (client.inFlight().term() != lastTerm
            || dispatcher.leaderWait().isOver(lastSentNanos))) {
      rounds = 0; // A blocking command may outlast many leaders without a reply.
    }
    lastTerm = client.inFlight().term();
    if (++rounds == 1) {
      sinceNanos = dispatcher.leaderWait().nowNanos();
      dispatchSoon();
    } else {
      dispatcher.holdForTick(client); // This node may not know the new leader yet.
    }
  }

  private void dispatchSoon() {
    client.loop().execute(() -> client.guard(this::dispatchNext));
  }

  /**
   * Dispatches the waiting commands as far as possible. The client's later commands follow when all
   * are sent.
   */
  void dispatchNext() {
    if (waiting.isEmpty() || !arrived.isEmpty()) {
      return;
    }
    if (client.isGone()) {
      client.onLeft(); // Its local replies go too: some of them follow these commands.
      return;
    }
    boolean isTooLate = rounds > 1 && dispatcher.leaderWait().isOver(sinceNanos);
    while (!waiting.isEmpty()) {
      if (dispatcher.dispatchAgain(client, waiting.getFirst(), isTooLate).isHeld()) {
        return;
      }
      waiting.removeFirst();
      if (!client.awaitsReplies()) {
        client.replies().onSent(1); // This loop has answered it, with an error.
      }
    }
    lastSentNanos = dispatcher.leaderWait().nowNanos();
    if (client.inFlight().count() == 0) {
      client.blocked().end();
      client.inFlight().endReturn();
    }
    client.onRetried();
  }
}
