package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.BlockedState;
import heartwood.server.dispatch.client.BlockedState.Ending;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.client.WaitedKey;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Ticket;
import heartwood.server.report.CommandObserver;

/**
 * Sends blocking commands such as BLPOP to the leader, where they wait, and ends waits for CLIENT
 * UNBLOCK. Confined to an event loop, except where a method says any thread.
 *
 * <p>A blocking command travels alone: it begins when all earlier commands of its client are
 * answered, and later ones stay unread until it ends. So it can move to another leader at any time.
 */
record BlockingRoute(
    LeaderAvailability leader,
    RemoteLeader remote,
    SpaceCheck space,
    Destinations to,
    LocalReplies localReplies,
    CommandObserver observer,
    KeptMemory memory) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    Outcome refused;
    if (present.isSelf()) {
      refused = spec.isWrite() ? space.refuse(client, spec, request) : null;
    } else if (spec.isRead() && client.isReadOnly()) { // After READONLY, any node takes reads.
      refused = remote.refuseUnforwardable(client, spec, request, present);
    } else {
      refused = remote.redirect(client, spec, request, present);
    }
    return refused != null ? refused : block(client, spec, request, present.isSelf());
  }

  /** Begins the wait on this node if it leads, and otherwise forwards the command. */
  private Outcome block(
      DispatchedClient client, CommandSpec spec, Request request, boolean isLeader) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    if (leader.mustAwaitFirstEntry()) {
      return Outcome.AWAITS_PROGRESS;
    }
    Ticket ticket = client.ticket();
    Arguments arguments = Arguments.from(request);
    BlockingRequest asked;
    try {
      asked = read(spec, arguments);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }

    long now = leader.nowNanos();
    if (!client.isWaitingForElements()) {
      if (!client.blocked().tryBeginForElements(now, arguments, asked, memory)) {
        return localReplies.reject(client, spec, ErrorReplies.BLOCKED_FULL);
      }
      observer.blocked(spec, arguments, client, client.database());
    }
    client.inFlight().enterBlocked(isLeader ? Lane.WAIT : Lane.FORWARD);
    client.blocked().isOnThisLeader = isLeader;
    client.blocked().forwardedKeys =
        isLeader ? null : WaitedKey.hashes(asked, arguments, client.database());
    if (isLeader) {
      CommandBatch batch = batchOf(client, spec, arguments);
      to.raftLoop.execute(() -> to.blocked.add(batch, asked, ticket, now));
    } else {
      remote.forwarding().forward(client, spec, request);
    }
    return Outcome.TAKEN;
  }

  private static CommandBatch batchOf(
      DispatchedClient client, CommandSpec spec, Arguments arguments) {
    CommandBatch batch = new CommandBatch();
    batch.term(client.inFlight().term());
    if (spec.isWrite()) {
      batch.addWrite(client, spec, arguments);
    } else {
      batch.addRead(client, spec, arguments);
    }
    return batch;
  }

  /** Dispatches a blocking command that a leader has returned, with its remaining timeout. */
  Outcome takeAgain(
      DispatchedClient client, CommandSpec spec, Request request, CommandSender sender) {
    BlockedState wait = client.blocked();
    if (wait.ending == Ending.ERROR) {
      return localReplies.error(client, ErrorReplies.UNBLOCKED);
    }
    Arguments arguments = Arguments.from(request);
    long restMillis = wait.restMillis(leader.nowNanos());
    return sender.send(client, spec, read(spec, arguments).withTimeout(arguments, restMillis));
  }

  /** See {@link LoopDispatcher#tryUnblock}. Any thread. */
  boolean tryUnblock(DispatchedClient client, boolean withError) {
    long wait = client.blocked().number();
    if (wait == 0) {
      return false;
    }
    client.loop().execute(() -> unblock(client, wait, withError));
    return true;
  }

  private void unblock(DispatchedClient client, long wait, boolean withError) {
    if (client.blocked().number() != wait) {
      return;
    }
    client.blocked().ending = withError ? Ending.ERROR : Ending.TIMEOUT;
    if (client.lane() == Lane.FORWARD) {
      remote.forwarding().unblock(client, withError);
    } else {
      to.unblock(client, withError);
    }
  }

  private static BlockingRequest read(CommandSpec spec, Arguments arguments) {
    return requireNonNull(requireNonNull(spec.blocking()).read(arguments));
  }
}
