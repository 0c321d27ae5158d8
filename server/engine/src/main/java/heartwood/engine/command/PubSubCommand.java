package heartwood.engine.command;

import heartwood.engine.pubsub.PubSubRequest;
import heartwood.engine.pubsub.SubscriberCounts;
import heartwood.resp.ReplySink;
import java.util.function.BiConsumer;

/**
 * Turns PUBLISH, SPUBLISH or PUBSUB into a request that the leader sends to all nodes. Called on
 * the apply thread. May throw {@link CommandException}, whose message becomes the reply.
 */
@FunctionalInterface
public interface PubSubCommand {
  /**
   * What to send to the nodes, and how to reply to the client.
   *
   * @param reply gets the sum of all answers
   */
  record Call(PubSubRequest request, BiConsumer<SubscriberCounts, ReplySink> reply) {}

  Call parse(Arguments args);
}
