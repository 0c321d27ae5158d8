package heartwood.engine.pubsub;

import heartwood.engine.push.Push;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;

/**
 * A published message, as the subscribers of one channel or pattern get it. Immutable.
 *
 * @param name the channel or pattern that the clients have subscribed to
 * @param isPaced whether it comes from a plain PUBLISH, whose sender {@link MessagePace} can slow
 *     down. Others come from the log
 */
public record Delivery(ChannelKind kind, ByteBuffer name, Message message, boolean isPaced)
    implements Push {
  @Override
  public void writeTo(ReplySink sink) {
    writeWithoutPayload(sink);
    sink.bulk(message.payload());
  }

  /** Writes all but the last element. */
  public void writeWithoutPayload(ReplySink sink) {
    boolean isByPattern = kind == ChannelKind.PATTERN;
    sink.push(isByPattern ? 4 : 3);
    sink.bulk(kind.messageWord());
    if (isByPattern) {
      sink.bulk(name.duplicate()); // Other event loops read the buffer too.
    }
    sink.bulk(message.channel());
  }

  @Override
  public int bytes() {
    return message.bytes();
  }

  /** The client may have unsubscribed while the message was in flight. On the client's loop. */
  public boolean isWantedBy(Subscriptions client) {
    return client.has(kind, name);
  }
}
