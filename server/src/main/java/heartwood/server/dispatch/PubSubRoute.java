package heartwood.server.dispatch;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.PubSubCommand.Call;
import heartwood.engine.keyspace.name.Slots;
import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.PubSubRequest.Kind;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.resp.Request;
import heartwood.server.cluster.leadership.Leadership;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.InFlightCommands.Lane;
import heartwood.server.dispatch.client.Outcome;
import org.jspecify.annotations.Nullable;

/**
 * Takes PUBLISH, SPUBLISH and PUBSUB. The leader runs them like reads. A follower forwards them,
 * and never redirects their clients. Confined to an event loop.
 */
record PubSubRoute(
    LeaderAvailability leader,
    RemoteLeader remote,
    ReadRoute reads,
    PublisherQueue publishers,
    BatchAccumulator batches,
    LocalReplies localReplies) {
  Outcome take(DispatchedClient client, CommandSpec spec, Request request) {
    Leadership present = leader.present();
    Outcome answered = answerWithoutSubscribers(client, spec, request, present);
    if (answered != null) {
      return answered;
    }
    return present.isSelf()
        ? addToBatch(client, spec, request)
        : forward(client, spec, request, present);
  }

  /**
   * Answers PUBSUB with no subscribers if another node reports them, or returns null. A node of a
   * Redis Cluster reports only its own subscribers, so cluster clients add up the replies of all
   * nodes. Here one node reports the total, which also suits clients that ask only the masters.
   */
  private @Nullable Outcome answerWithoutSubscribers(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    // While no leader is known, this node may be the next one.
    if (spec.publishes() || client.isProxied() || !present.isKnown()) {
      return null;
    }
    Call call;
    try {
      call = ((PubSub) spec.action()).parser().parse(Arguments.from(request));
    } catch (CommandException e) {
      return localReplies.reject(client, spec, e.reply());
    }
    return reportsTotal(client, call.request(), present)
        ? null
        : localReplies.answer(
            client, spec, request, reply -> call.reply().accept(new SubscriberCounts(), reply));
  }

  /** Redisson asks only the primary of the first channel's slot. */
  private boolean reportsTotal(DispatchedClient client, PubSubRequest request, Leadership present) {
    boolean namesChannels = request.kind() == Kind.NUMSUB || request.kind() == Kind.SHARDNUMSUB;
    if (client.isAtPrimary() && namesChannels && !request.words().isEmpty()) {
      byte[] channel = request.words().get(0);
      return leader.view().ownsSlot(Slots.slotOf(channel, 0, channel.length));
    }
    return present.isSelf();
  }

  private Outcome addToBatch(DispatchedClient client, CommandSpec spec, Request request) {
    Outcome held =
        leader.mustAwaitFirstEntry()
            ? Outcome.AWAITS_PROGRESS
            : publishers.hold(client, spec, request);
    if (held != null) {
      return held;
    } else if (!reads.tryAddToBatch(client, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    if (client.lane() == Lane.LOG) {
      client.inFlight().markMessage();
    } else {
      batches.requireRound(client); // The other nodes would drop a deposed leader's message.
    }
    publishers.onSent(client, spec, request);
    return Outcome.TAKEN;
  }

  private Outcome forward(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    Outcome held = remote.refuseUnforwardable(client, spec, request, present);
    if (held == null) {
      held = publishers.hold(client, spec, request);
    }
    if (held != null) {
      return held;
    } else if (!remote.tryEnterLane(client, spec, request)) {
      return Outcome.AWAITS_REPLIES;
    }
    publishers.onSent(client, spec, request);
    return remote.send(client, spec, request);
  }
}
