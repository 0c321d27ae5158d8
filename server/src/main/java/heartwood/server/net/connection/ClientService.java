package heartwood.server.net.connection;

import heartwood.server.command.CommandTable;
import heartwood.server.pubsub.SubscriberRegistry;

/**
 * What the clients of a port can do.
 *
 * @param commands the commands that they can call
 * @param registry where they subscribe
 */
public record ClientService(CommandTable commands, SubscriberRegistry registry) {}
