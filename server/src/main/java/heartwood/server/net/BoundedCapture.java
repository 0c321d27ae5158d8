package heartwood.server.net;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.server.replication.ReplyCapture;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;

/** Captures replies in a {@link BoundedReplySink}. Confined to one thread. */
public final class BoundedCapture implements ReplyCapture {
  /** A larger buffer is not kept for the next reply. */
  private static final int MAX_IDLE_BYTES = 64 << 10;

  /** A reply of this size is made even when the limit is lower, since the error is no smaller. */
  private static final int MIN_LIMIT_BYTES = 128;

  private final ByteBuf bytes = Unpooled.buffer(256);
  private final BoundedReplySink sink = new BoundedReplySink(bytes, 0);

  @Override
  public ReplySink begin(RespVersion version, long maxBytes) {
    bytes.clear();
    sink.takeOverflow();
    sink.version(version);
    sink.limit((int) Math.max(MIN_LIMIT_BYTES, Math.min(Integer.MAX_VALUE - 64, maxBytes)));
    return sink;
  }

  @Override
  public byte[] end() {
    if (sink.takeOverflow()) {
      bytes.clear();
      sink.error(BoundedReplySink.TOO_LARGE);
    }
    byte[] reply = ByteBufUtil.getBytes(bytes);
    if (bytes.capacity() > MAX_IDLE_BYTES) {
      bytes.clear().capacity(MAX_IDLE_BYTES);
    }
    return reply;
  }
}
