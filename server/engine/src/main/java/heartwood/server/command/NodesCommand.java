package heartwood.server.command;

import heartwood.resp.ReplySink;
import heartwood.server.pubsub.PubSubRequest;
import heartwood.server.pubsub.SubscriberCounts;
import java.util.function.BiConsumer;

/**
 * A command that the leader answers with the help of all nodes. Called on the apply thread. May
 * throw {@link CommandException}, whose message becomes the reply.
 */
@FunctionalInterface
public interface NodesCommand {
  /**
   * What to ask, and how to reply.
   *
   * @param reply gets the sum of all answers
   */
  record Asked(PubSubRequest question, BiConsumer<SubscriberCounts, ReplySink> reply) {}

  Asked ask(Arguments args);
}
