package heartwood.engine.pubsub;

import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.List;

/** What PUBLISH and PUBSUB ask: the subscribers of one node, or those in the replicated state. */
interface Subscribers {
  /** How many times a message would be delivered now. */
  long receivers(Message message);

  /** The number of clients that have subscribed to a name. */
  long subscribers(ChannelKind kind, ByteBuffer name);

  /** The names that have subscribers, and match a pattern. */
  List<ByteBuffer> names(ChannelKind kind, GlobPattern pattern);
}
