package heartwood.server.pubsub;

import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;

/** Something that a client gets without asking (RESP3 "Push"). Immutable. */
public sealed interface Push {
  /** Writes it in the protocol of the sink. */
  void writeTo(ReplySink sink);

  /** How much memory it uses, roughly. */
  int bytes();

  /** Whether the client still wants it. Called on the client's event loop. */
  boolean isWantedBy(Subscriptions client);

  /**
   * A published message.
   *
   * @param name the channel or pattern that the client has subscribed to
   */
  record Delivery(ChannelKind kind, ByteBuffer name, Message message) implements Push {
    @Override
    public void writeTo(ReplySink sink) {
      boolean isByPattern = kind == ChannelKind.PATTERN;
      sink.push(isByPattern ? 4 : 3);
      sink.bulk(kind.messageWord());
      if (isByPattern) {
        sink.bulk(name.duplicate()); // Other event loops read the buffer too.
      }
      sink.bulk(message.channel());
      sink.bulk(message.payload());
    }

    @Override
    public int bytes() {
      return message.bytes();
    }

    /** The client may have unsubscribed while the message was on its way. */
    @Override
    public boolean isWantedBy(Subscriptions client) {
      return client.has(kind, name);
    }
  }
}
