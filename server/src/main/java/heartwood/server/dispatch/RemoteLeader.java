package heartwood.server.dispatch;

import heartwood.engine.command.CommandSpec;
import heartwood.raft.message.Member;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * What a node that does not lead does with a command for the leader: it redirects the client, or
 * forwards the command. Confined to an event loop.
 */
record RemoteLeader(
    LeaderAvailability leader,
    Forwarding forwarding,
    SlotRules slots,
    KeyTracking tracking,
    LocalReplies localReplies) {
  Outcome redirectOrForward(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    Outcome redirected = redirect(client, spec, request, present);
    return redirected != null ? redirected : forward(client, spec, request);
  }

  /** Like {@link #refuseUnforwardable}, but also replies MOVED to a cluster client. */
  @Nullable Outcome redirect(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    Member other = present.leader();
    int slot =
        other != null && client.followsRedirects()
            ? slots.firstSlot(spec, request)
            : SlotRules.NONE;
    return other != null && slot >= 0
        ? localReplies.reject(client, spec, ErrorReplies.moved(slot, other))
        : refuseUnforwardable(client, spec, request, present);
  }

  /**
   * Gives a forwarded command back to its node, and holds or refuses any other while no leader is
   * known. Returns null if the command may be forwarded.
   */
  @Nullable Outcome refuseUnforwardable(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    if (client.isForwarded()) {
      return localReplies.giveBack(client, spec);
    } else if (present.leader() != null) {
      return null;
    }
    return leader.mayAwait(present)
        ? Outcome.AWAITS_LEADER
        : localReplies.rejectForRetry(client, spec, request, ErrorReplies.NO_LEADER);
  }

  Outcome forward(DispatchedClient client, CommandSpec spec, Request request) {
    return tryEnterLane(client, spec, request)
        ? send(client, spec, request)
        : Outcome.AWAITS_REPLIES;
  }

  /** The first half of {@link #forward}. Returns false if earlier replies must arrive first. */
  boolean tryEnterLane(DispatchedClient client, CommandSpec spec, Request request) {
    return !forwarding.mustHold(client, spec)
        && client.inFlight().tryEnterPaced(Lane.FORWARD, spec, request);
  }

  /** The second half of {@link #forward}. */
  Outcome send(DispatchedClient client, CommandSpec spec, Request request) {
    if (tracking.mustSign(client, spec)) {
      forwarding.forward(client, tracking.carrierOf(spec), tracking.sign(client, spec, request));
    } else {
      forwarding.forward(client, spec, request);
    }
    return Outcome.TAKEN;
  }
}
