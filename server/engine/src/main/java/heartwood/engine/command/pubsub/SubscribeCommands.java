package heartwood.engine.command.pubsub;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.engine.pubsub.ChannelKind;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.pubsub.Subscriptions;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * SUBSCRIBE, UNSUBSCRIBE and their forms for patterns and sharded channels. The client's own node
 * runs them. Each name gets a push of its own as the reply.
 */
final class SubscribeCommands {
  private final SubscriberRegistry registry;

  SubscribeCommands(SubscriberRegistry registry) {
    this.registry = registry;
  }

  void register(CommandTable table) {
    for (ChannelKind kind : ChannelKind.values()) {
      table.connection(
          kind.subscribeWord(), (args, connection, reply) -> add(kind, args, connection, reply));
      table.connection(
          kind.unsubscribeWord(),
          (args, connection, reply) -> remove(kind, args, connection, reply));
    }
  }

  /** SUBSCRIBE channel [channel ...]. */
  private void add(ChannelKind kind, Arguments args, Connection connection, ReplySink reply) {
    Subscriptions client = connection.state().subscriptions();
    List<byte[]> names = IntStream.range(1, args.count()).mapToObj(args::bytes).toList();

    if (!registry.hasRoom(client, kind, names)) {
      reply.error(
          "OOM command not allowed when subscriptions use a quarter of this node's memory"
              + KeptMemory.OR_ALL);
      return;
    }
    for (byte[] name : names) {
      registry.subscribe(client, kind, name);
      tell(kind.subscribeWord(), ByteBuffer.wrap(name), client.toldCount(kind), reply);
    }
  }

  /** UNSUBSCRIBE [channel ...]: without arguments, unsubscribes from all channels. */
  private void remove(ChannelKind kind, Arguments args, Connection connection, ReplySink reply) {
    Subscriptions client = connection.state().subscriptions();
    if (args.count() == 1 && client.count(kind) == 0) {
      tell(kind.unsubscribeWord(), null, client.toldCount(kind), reply);
    } else if (args.count() == 1) {
      client.all(kind).forEach(name -> remove(client, kind, name, reply));
    } else {
      for (int i = 1; i < args.count(); i++) {
        remove(client, kind, ByteBuffer.wrap(args.bytes(i)), reply);
      }
    }
  }

  private void remove(Subscriptions client, ChannelKind kind, ByteBuffer name, ReplySink reply) {
    registry.unsubscribe(client, kind, name);
    tell(kind.unsubscribeWord(), name, client.toldCount(kind), reply);
  }

  private static void tell(String word, @Nullable ByteBuffer name, int count, ReplySink reply) {
    reply.push(3);
    reply.bulk(word);
    if (name == null) {
      reply.nullBulk();
    } else {
      reply.bulk(name.duplicate()); // Other event loops read the buffer too.
    }
    reply.integer(count);
  }
}
