/**
 * SUBSCRIBE, PUBLISH and PUBSUB: the arguments and replies of pub/sub. {@link
 * heartwood.server.pubsub} has the subscribers. Begin with {@link
 * heartwood.server.command.pubsub.PubSubCommands}.
 */
@NullMarked
package heartwood.server.command.pubsub;

import org.jspecify.annotations.NullMarked;
