package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.event.KeyspaceEvent;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Publishes on this node the events of committed revisions: key events, and the messages of
 * transactions and scripts. Every node does this for its own clients. Confined to the apply thread.
 */
public final class NotificationPublisher implements KeyspaceEvent.Listener {
  private final MessageExchange exchange;
  private final LongSupplier revision;
  private NotificationFlags flags;

  /**
   * @param revision supplies the last committed revision
   */
  public NotificationPublisher(
      MessageExchange exchange, LongSupplier revision, NotificationFlags flags) {
    this.exchange = exchange;
    this.revision = revision;
    this.flags = flags;
  }

  public void flags(NotificationFlags newFlags) {
    flags = newFlags;
  }

  @Override
  public void onCommitted(List<KeyspaceEvent> events) {
    exchange.advanceTo(revision.getAsLong() - 1); // Earlier messages are delivered first.
    for (KeyspaceEvent event : events) {
      if (event instanceof KeyspaceEvent.OfKey ofKey) {
        publish(ofKey);
      } else if (event instanceof KeyspaceEvent.Published published) {
        exchange
            .registry()
            .deliver(new Message(published.isSharded(), published.channel(), published.message()));
      } else {
        exchange.registry().onNotificationsLost();
      }
    }
  }

  private void publish(KeyspaceEvent.OfKey event) {
    byte[] name = event.name().getBytes(US_ASCII);
    if (flags.toKeyspace()) {
      deliver("__keyspace@" + event.database() + "__:", event.key(), name);
    }
    if (flags.toKeyevent()) {
      deliver("__keyevent@" + event.database() + "__:", name, event.key());
    }
  }

  private void deliver(String prefix, byte[] rest, byte[] payload) {
    ByteArrayOutputStream channel = new ByteArrayOutputStream(prefix.length() + rest.length);
    channel.writeBytes(prefix.getBytes(US_ASCII));
    channel.writeBytes(rest);
    exchange.registry().deliver(new Message(false, channel.toByteArray(), payload));
  }
}
