package heartwood.server.dispatch;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.LeaderWait;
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
final class BlockingPath {

  private final LoopThreads threads;
  private final Routes routes;
  private final CommandObserver observer;
  private final LeaderWait leaderWait;
  private final LocalReplies localReplies;
  private final HeldClients held;
  private final Forwarding forwarding;
  private final KeptMemory memory;

  BlockingPath(
      Routes routes,
      CommandObserver observer,
      LeaderWait leaderWait,
      LoopThreads threads,
      LocalReplies localReplies,
      HeldClients held,
      Forwarding forwarding,
      KeptMemory memory) {
    this.threads = threads;
    this.routes = routes;
    this.observer = observer;
    this.leaderWait = leaderWait;
    this.localReplies = localReplies;
    this.held = held;
    this.forwarding = forwarding;
    this.memory = memory;
  }

  /**
   * Dispatches a request for which {@link CommandSpec#mayWait} is true.
   *
   * @param isLeader whether it waits on this node; if not, it is forwarded
   */
  Outcome take(DispatchedClient client, CommandSpec spec, Request request, boolean isLeader) {
    if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    if (held.mustAwaitFirstEntry()) {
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

    long now = leaderWait.nowNanos();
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
      threads.raftLoop().execute(() -> routes.blocked().add(batch, asked, ticket, now));
    } else {
      forwarding.forward(client, spec, request);
    }
    return Outcome.TAKEN;
  }

  private CommandBatch batchOf(DispatchedClient client, CommandSpec spec, Arguments arguments) {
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
      DispatchedClient client, CommandSpec spec, Request request, TransactionPath.Route route) {
    BlockedState wait = client.blocked();
    if (wait.ending == Ending.ERROR) {
      return localReplies.error(client, ErrorReplies.UNBLOCKED);
    }
    Arguments arguments = Arguments.from(request);
    long restMillis = wait.restMillis(leaderWait.nowNanos());
    return route.take(client, spec, read(spec, arguments).withTimeout(arguments, restMillis));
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
      forwarding.unblock(client, withError);
    } else {
      threads.raftLoop().execute(() -> unblockHere(client, withError));
    }
  }

  /**
   * Ends a local wait. Runs on the raft loop, so that it also finds a wait that was only just
   * submitted.
   */
  private void unblockHere(DispatchedClient client, boolean withError) {
    if (!routes.waits().tryUnblock(client, withError)
        && !routes.feeds().tryUnblock(client, withError)) {
      routes.blocked().unblock(client, withError ? Ending.ERROR : Ending.TIMEOUT);
    }
  }

  /** Ends the local wait of a client that has disconnected. */
  void onLeft(DispatchedClient client) {
    threads
        .raftLoop()
        .execute(
            () -> {
              routes.waits().onLeft(client);
              routes.feeds().tryUnblock(client, false);
              routes.blocked().onLeft(client);
            });
  }

  private static BlockingRequest read(CommandSpec spec, Arguments arguments) {
    return requireNonNull(requireNonNull(spec.blocking()).read(arguments));
  }
}
