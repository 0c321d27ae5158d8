/**
 * SUBSCRIBE, PUBLISH and PUBSUB: the arguments and replies of pub/sub. {@link
 * heartwood.engine.pubsub} has the subscribers. Begin with {@link
 * heartwood.engine.command.pubsub.PubSubCommands}.
 */
@NullMarked
package heartwood.engine.command.pubsub;

import org.jspecify.annotations.NullMarked;
