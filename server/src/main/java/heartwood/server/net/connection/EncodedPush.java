package heartwood.server.net.connection;

import heartwood.engine.pubsub.Message;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a push in one protocol, which all its clients share. Thread-safe.
 *
 * <pre>
 *   head                     most pushes
 *   head  payload  CR LF     a long message
 * </pre>
 */
final class EncodedPush {
  private static final byte[] LINE_END = {'\r', '\n'};

  /** The heap that this object takes, without its bytes. */
  private static final int OBJECT_BYTES = 64;

  private final byte[] head;

  /** The message whose payload follows the head; null if the head is all. */
  private final @Nullable Message message;

  private final int length;

  /** How many clients have it in their output. */
  private final AtomicInteger holderCount = new AtomicInteger();

  EncodedPush(byte[] head, @Nullable Message message) {
    this.head = head;
    this.message = message;
    length = head.length + (message == null ? 0 : message.payload().length + LINE_END.length);
  }

  int length() {
    return length;
  }

  /** Notes that a client's output has it. Returns the bytes to add to {@link PushMemory}. */
  long hold() {
    if (holderCount.getAndIncrement() > 0) {
      return 0;
    }
    return (long) OBJECT_BYTES + head.length + (message == null ? 0 : message.hold());
  }

  /** Undoes {@link #hold}. Returns the bytes that are free now. */
  long release() {
    if (holderCount.decrementAndGet() > 0) {
      return 0;
    }
    return (long) OBJECT_BYTES + head.length + (message == null ? 0 : message.release());
  }

  /** Copies the bytes from one offset up to another. */
  void copyTo(ByteBuf target, int from, int to) {
    copyPart(target, head, from, to);
    if (message != null) {
      copyPart(target, message.payload(), from - head.length, to - head.length);
      int endOffset = length - LINE_END.length;
      copyPart(target, LINE_END, from - endOffset, to - endOffset);
    }
  }

  private static void copyPart(ByteBuf target, byte[] part, int from, int to) {
    int start = Math.max(0, from);
    int end = Math.min(part.length, to);
    if (start < end) {
      target.writeBytes(part, start, end - start);
    }
  }
}
