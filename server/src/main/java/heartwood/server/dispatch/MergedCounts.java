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
import heartwood.server.dispatch.client.Outcome;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Answers PUBSUB with no subscribers, where another node reports them. A node of a Redis Cluster
 * reports only its own subscribers, so cluster clients add up the replies of all nodes. Here one
 * node reports the total, which also suits clients that ask only the masters. Confined to an event
 * loop.
 *
 * @param ownsSlot whether this node is a slot's primary under {@code cluster-primaries all}
 */
record MergedCounts(IntPredicate ownsSlot, LocalReplies localReplies) {
  /** Returns null if the command takes its usual route. */
  @Nullable Outcome take(
      DispatchedClient client, CommandSpec spec, Request request, Leadership present) {
    if (!(spec.action() instanceof PubSub pubSub)
        || !pubSub.isRepeatable()
        || client.isProxied()
        || !present.isKnown()) { // This node may be the next leader.
      return null;
    }
    Call call;
    try {
      call = pubSub.parser().parse(Arguments.from(request));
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
      return ownsSlot.test(Slots.slotOf(channel, 0, channel.length));
    }
    return present.isSelf();
  }
}
