package heartwood.server.dispatch.client;

import heartwood.engine.command.CommandAction.AwaitNodes;
import java.util.ArrayDeque;
import java.util.List;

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
 *
 * <p>Messages are the exception. A leader sends a message when it applies its entry, and may have
 * been deposed by then. So an <i>unsent</i> message comes back in place of its reply, and the
 * replies after it are kept until the next leader has answered it:
 *
 * <pre>
 *   unanswered    w1   m2      w3    m4      w5
 *                 OK   unsent  kept  unsent  back
 * </pre>
 */
final class ReturnedCommands {
  private final DispatchedClient client;
  private final Dispatcher dispatcher;

  /**
   * Commands that came back while earlier ones are unanswered. They still count as unanswered
   * themselves.
   */
  private final ArrayDeque<UnexecutedCommand> arrived = new ArrayDeque<>();

  /**
   * An unsent message, and the replies and unsent messages after it. Invariant: these are the first
   * of the client's commands in flight.
   */
  private final ArrayDeque<Returned> kept = new ArrayDeque<>();

  /** Commands to be dispatched next, and the replies between them. */
  private final ArrayDeque<Returned> waiting = new ArrayDeque<>();

  /** Whether a later message was sent, so that the unsent ones would be out of order. */
  private boolean areMessagesOvertaken;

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
      client.pipeline().onMayHaveRun();
    }
    arrived.addLast(command);
    ensureInFlight();
    maybeBegin();
  }

  /** Takes an unsent message, or a reply after one. */
  void keep(Returned next) {
    kept.addLast(next);
    ensureInFlight();
    maybeBegin();
  }

  boolean keepsReplies() {
    return !kept.isEmpty();
  }

  void onMessagesOvertaken() {
    areMessagesOvertaken |= keepsReplies();
  }

  /** Whether no command has to be sent again. */
  boolean isEmpty() {
    return arrived.isEmpty() && kept.isEmpty() && waiting.isEmpty();
  }

  /** Frees the replies that the client will not get. */
  void release() {
    for (ArrayDeque<Returned> queue : List.of(kept, waiting)) {
      for (Returned each : queue) {
        if (each instanceof KeptReply reply) {
          reply.release().run();
        }
      }
      queue.clear();
    }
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
        arrived.size() + kept.size() <= client.inFlight().count(),
        "no command is both answered and returned");
  }

  private void maybeBegin() {
    if (client.inFlight().count() != arrived.size() + kept.size()) {
      return;
    }
    client.pipeline().onReturned();
    client.inFlight().leaveLane();
    while (!arrived.isEmpty()) {
      waiting.addFirst(arrived.removeLast());
    }
    while (!kept.isEmpty()) {
      waiting.addFirst(kept.removeLast());
    }
    if (isBlocked()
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

  private boolean isBlocked() {
    return client.isWaitingForElements()
        || (waiting.getFirst() instanceof UnexecutedCommand first
            && first.spec().action() instanceof AwaitNodes);
  }

  private void dispatchSoon() {
    client.loop().execute(() -> client.guard(this::dispatchNext));
  }

  /**
   * Dispatches the waiting commands as far as possible. The client's later commands follow when all
   * are sent.
   */
  void dispatchNext() {
    if (waiting.isEmpty() || !arrived.isEmpty() || !kept.isEmpty()) {
      return;
    }
    if (client.isGone()) {
      client.onLeft(); // Its local replies go too: some of them follow these commands.
      return;
    }
    boolean isTooLate = rounds > 1 && dispatcher.leaderWait().isOver(sinceNanos);
    boolean hasReplied = false;
    while (!waiting.isEmpty()) {
      boolean isReply = waiting.getFirst() instanceof KeptReply;
      if (!tryDispatchFirst(isTooLate)) {
        if (hasReplied) {
          client.onRetried();
        }
        return;
      }
      hasReplied |= isReply;
      if (!client.awaitsReplies()) {
        client.replies().onSent(1); // This loop has answered it.
      }
    }
    lastSentNanos = dispatcher.leaderWait().nowNanos();
    if (client.inFlight().count() == 0) {
      client.blocked().end();
      client.inFlight().endReturn();
    }
    client.onRetried();
  }

  /** Dispatches the first waiting command, or sends the first kept reply, unless it must wait. */
  private boolean tryDispatchFirst(boolean isTooLate) {
    if (waiting.getFirst() instanceof UnexecutedCommand command) {
      boolean mustFail = isTooLate || (areMessagesOvertaken && command.spec().publishes());
      if (dispatcher.dispatchAgain(client, command, mustFail).isHeld()) {
        return false;
      }
      waiting.pollFirst(); // It is empty if the connection has closed meanwhile.
    } else if (client.awaitsReplies()) {
      return false;
    } else {
      KeptReply reply = (KeptReply) waiting.removeFirst();
      try {
        reply.send().run();
      } finally {
        reply.release().run();
      }
    }
    return true;
  }
}
