package heartwood.server.net;

import heartwood.resp.RespVersion;
import heartwood.resp.netty.ByteBufReplySink;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.nio.ByteBuffer;

/**
 * Writes replies up to a limit, and drops the rest. It does not throw, because the command may be a
 * write, which must run here exactly as on all other nodes. The caller asks whether something was
 * dropped, and then sends {@link #TOO_LARGE} instead. Confined to one thread at a time.
 */
class BoundedReplySink extends ByteBufReplySink {
  static final String TOO_LARGE =
      "ERR the command was executed, but its reply is too large for the memory of this node";

  /** The maximum size of the length line and line endings around a bulk string. */
  private static final int FRAME_BYTES = 32;

  private static final long OVERFLOWN = 1L << 62;

  private int maxBytes;
  private boolean isOverflown;

  /**
   * @param maxBytes the limit for the whole buffer
   */
  BoundedReplySink(ByteBuf buffer, int maxBytes) {
    super(buffer, RespVersion.RESP2);
    this.maxBytes = maxBytes;
  }

  /** Sets another limit for the whole buffer. */
  void limit(int bytes) {
    maxBytes = bytes;
  }

  /** Whether something was dropped since the last call. */
  boolean takeOverflow() {
    boolean taken = isOverflown;
    isOverflown = false;
    return taken;
  }

  /** A mark also says whether something was dropped before it. */
  @Override
  public long mark() {
    return isOverflown ? super.mark() | OVERFLOWN : super.mark();
  }

  @Override
  public void rollback(long mark) {
    super.rollback(mark & ~OVERFLOWN);
    isOverflown = (mark & OVERFLOWN) != 0;
  }

  @Override
  public void bulk(byte[] value, int offset, int length) {
    if (hasRoom(length)) {
      super.bulk(value, offset, length);
    }
  }

  @Override
  public void bulk(ByteBuffer value) {
    if (hasRoom(value.remaining())) {
      super.bulk(value);
    }
  }

  @Override
  public void bulk(String value) {
    if (hasRoom(ByteBufUtil.utf8MaxBytes(value))) {
      super.bulk(value);
    }
  }

  @Override
  public void simpleString(String text) {
    if (hasRoom(ByteBufUtil.utf8MaxBytes(text))) {
      super.simpleString(text);
    }
  }

  @Override
  public void error(String message) {
    if (message.equals(TOO_LARGE) || hasRoom(ByteBufUtil.utf8MaxBytes(message))) {
      super.error(message);
    }
  }

  @Override
  public void integer(long value) {
    if (hasRoom(0)) {
      super.integer(value);
    }
  }

  @Override
  public void array(int count) {
    if (hasRoom(0)) {
      super.array(count);
    }
  }

  /**
   * Makes room by doubling the buffer, or returns false at the limit. By itself the buffer would
   * grow in steps of a few megabytes, and copy everything at each step.
   */
  private boolean hasRoom(int length) {
    ByteBuf buffer = buffer();
    long wanted = (long) buffer.writerIndex() + length + FRAME_BYTES;
    if (wanted <= Math.min(maxBytes, buffer.capacity())) {
      return true;
    }
    if (isOverflown || wanted > maxBytes) {
      isOverflown = true;
      return false;
    }
    buffer.capacity((int) Math.min(maxBytes, Math.max(wanted, 2L * buffer.capacity())));
    return true;
  }
}
