package heartwood.engine.command.pubsub;

import heartwood.engine.command.CommandTable;
import heartwood.engine.pubsub.SubscriberRegistry;

/** Registers the commands of pub/sub. */
public final class PubSubCommands {
  private PubSubCommands() {}

  /**
   * Registers all of these commands.
   *
   * @param registry the subscribers of this node
   */
  public static void register(CommandTable table, SubscriberRegistry registry) {
    registerSubscribing(table, registry);
    PublishCommands.register(table);
  }

  /** Registers only the commands that subscribe and unsubscribe. */
  public static void registerSubscribing(CommandTable table, SubscriberRegistry registry) {
    new SubscribeCommands(registry).register(table);
  }
}
