package heartwood.server.net.connection;

import heartwood.engine.command.CommandTable;
import heartwood.engine.pubsub.SubscriberRegistry;

/**
 * What the clients of a port can do.
 *
 * @param commands the commands that they can call
 * @param registry where they subscribe
 */
public record ClientService(CommandTable commands, SubscriberRegistry registry) {}
