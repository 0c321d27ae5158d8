package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.AwaitNodes;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.WaitCommand;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.blocking.ReplicationWait;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.consensus.RaftLoopRequest;

/** Takes WAIT and WAITAOF, which wait on the leader's raft loop. Confined to an event loop. */
record ReplicationWaitRoute(
    LeaderAvailability leader, RemoteLeader remote, Destinations to, LocalReplies localReplies) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    WaitCommand command = ((AwaitNodes) spec.action()).command();
    Leadership present = leader.present();
    if (!present.isSelf()) {
      // A wait that this node has taken as the leader follows the leadership on any port.
      return client.followsRedirects() && !client.inFlight().hasReturned()
          ? localReplies.reject(client, spec, command.refusalOfFollower())
          : forward(client, spec, request, present);
    } else if (client.awaitsReplies()) { // The wait is about the earlier writes.
      return leader.view().isAlone() && tryAnswerInTurn(client, spec, command, request)
          ? Outcome.TAKEN
          : Outcome.AWAITS_REPLIES;
    }
    Arguments arguments = Arguments.copyOf(request);
    ReplicationWait wait;
    try {
      wait =
          new ReplicationWait(
              new RaftLoopRequest(client, spec, arguments),
              command,
              command.wanted(arguments),
              leader.nowNanos(),
              command.timeoutMillis(arguments));
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    client.inFlight().enter(Lane.WAIT, 0);
    client.blocked().begin();
    to.raftLoop.execute(() -> to.waits.add(wait));
    return Outcome.TAKEN;
  }

  private Outcome forward(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    Outcome refused = remote.refuseUnforwardable(client, spec, request, present);
    if (refused != null) {
      return refused;
    } else if (!remote.tryEnterLane(client, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    client.blocked().begin();
    client.blocked().forwardedKeys = new long[0];
    return remote.send(client, spec, request);
  }

  /**
   * Queues the reply to a pipelined wait that needs no follower, in a cluster of one node. Such a
   * node fsyncs each write before it answers, so later writes need not wait, and share that fsync.
   */
  private boolean tryAnswerInTurn(
      DispatchedClient client, CommandSpec spec, WaitCommand command, Request request) {
    if (LocalReplies.mustWait(client) || client.isSilent() || client.isForwarded()) {
      return false;
    }
    Arguments args = Arguments.copyOf(request);
    try {
      command.timeoutMillis(args);
      if (command.wanted(args).followers() > 0) {
        return false;
      }
    } catch (CommandException e) {
      return false; // The error is reported once the earlier commands are answered.
    }
    localReplies.sendLate(
        client,
        () -> {
          command.replyAtOnce(args, 0, localReplies.begin(client));
          localReplies.ran(client, spec, args, 0);
        });
    return true;
  }
}
