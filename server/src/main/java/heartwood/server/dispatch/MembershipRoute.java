package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.command.MembershipRequest;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.consensus.RaftLoopRequest;

/**
 * Takes a change of the members or of the leader to the leader's raft loop, once the client's
 * earlier commands are answered. Confined to an event loop.
 */
record MembershipRoute(
    LeaderAvailability leader, RemoteLeader remote, Destinations to, LocalReplies localReplies) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    if (!present.isSelf()) {
      return remote.redirectOrForward(client, spec, request, present);
    } else if (client.awaitsReplies()) {
      return Outcome.AWAITS_REPLIES;
    }
    Arguments arguments = Arguments.copyOf(request);
    MembershipRequest change;
    try {
      change = ((MembershipRequest.Reader) spec.action()).read(arguments);
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    RaftLoopRequest ask = new RaftLoopRequest(client, spec, arguments);
    client.inFlight().enter(Lane.WAIT, 0);
    to.raftLoop.execute(() -> to.membership.submit(ask, change));
    return Outcome.TAKEN;
  }
}
