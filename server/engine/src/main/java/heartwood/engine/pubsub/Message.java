package heartwood.engine.pubsub;

import java.util.concurrent.atomic.AtomicInteger;

/** A published message. The byte arrays must not be changed. Thread-safe. */
public final class Message {
  private final boolean isSharded;
  private final byte[] channel;
  private final byte[] payload;
  private final AtomicInteger holderCount = new AtomicInteger();

  /**
   * @param isSharded whether it was published with SPUBLISH, and so reaches only SSUBSCRIBE
   */
  public Message(boolean isSharded, byte[] channel, byte[] payload) {
    this.isSharded = isSharded;
    this.channel = channel;
    this.payload = payload;
  }

  public boolean isSharded() {
    return isSharded;
  }

  public byte[] channel() {
    return channel;
  }

  public byte[] payload() {
    return payload;
  }

  int bytes() {
    return channel.length + payload.length;
  }

  /**
   * Notes that a queue refers to the payload. Returns the bytes to count for that: only the first
   * holder counts them, however many patterns match the message.
   */
  public int hold() {
    return holderCount.getAndIncrement() == 0 ? payload.length : 0;
  }

  /** Undoes {@link #hold}. Returns the bytes that are free now. */
  public int release() {
    return holderCount.decrementAndGet() == 0 ? payload.length : 0;
  }
}
