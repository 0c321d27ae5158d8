package heartwood.server.net.connection;

import heartwood.engine.pubsub.Delivery;
import heartwood.engine.push.Push;
import heartwood.resp.RespVersion;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * A push that all its clients share, on all event loops. It is counted once, and encoded once for
 * each protocol. Thread-safe.
 */
final class SharedPush {
  /** The heap that the objects of a queued push take. */
  private static final int OBJECT_BYTES = 288;

  private final Push content;
  private final int bytes;

  /** How many feeds have it queued. */
  private final AtomicInteger holderCount = new AtomicInteger();

  private volatile @Nullable EncodedPush resp2;
  private volatile @Nullable EncodedPush resp3;

  SharedPush(Push content) {
    this.content = content;
    bytes = content.bytes();
  }

  Push content() {
    return content;
  }

  /** See {@link Push#bytes}. */
  int bytes() {
    return bytes;
  }

  /** About the memory that it takes in a queue. */
  long queuedBytes() {
    return (long) OBJECT_BYTES + bytes;
  }

  /** Notes that a feed has queued it. Returns the bytes to add to {@link PushMemory}. */
  long hold() {
    if (holderCount.getAndIncrement() > 0) {
      return 0;
    }
    return ownBytes() + (content instanceof Delivery sent ? sent.message().hold() : 0);
  }

  /** Undoes {@link #hold}. Returns the bytes that are free now. */
  long release() {
    if (holderCount.decrementAndGet() > 0) {
      return 0;
    }
    return ownBytes() + (content instanceof Delivery sent ? sent.message().release() : 0);
  }

  private long ownBytes() {
    return (long) OBJECT_BYTES
        + (content instanceof Delivery sent ? sent.message().channel().length : bytes);
  }

  /**
   * @param encoder that of the calling event loop
   */
  EncodedPush encoded(RespVersion version, PushEncoder encoder) {
    EncodedPush known = version == RespVersion.RESP3 ? resp3 : resp2;
    return known == null ? encodeOnce(version, encoder) : known;
  }

  private synchronized EncodedPush encodeOnce(RespVersion version, PushEncoder encoder) {
    EncodedPush known = version == RespVersion.RESP3 ? resp3 : resp2;
    if (known != null) {
      return known;
    }
    EncodedPush encoded = encoder.encode(content, version);
    if (version == RespVersion.RESP3) {
      resp3 = encoded;
    } else {
      resp2 = encoded;
    }
    return encoded;
  }
}
