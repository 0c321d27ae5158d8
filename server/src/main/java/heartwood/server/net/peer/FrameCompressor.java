package heartwood.server.net.peer;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Frame;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BooleanSupplier;

/**
 * Counts the frames of entries and snapshots that a node sends, and replaces the larger ones by
 * {@link CompressedFrames} while {@code peer-compression} is on. One instance serves all of a
 * node's connections for entries. Thread-safe.
 */
@ChannelHandler.Sharable
public final class FrameCompressor extends ChannelOutboundHandlerAdapter {

  private static final int MIN_BODY_BYTES = 1024;

  private final NodeIdentity self;
  private final BooleanSupplier isWanted;
  private final LongAdder plainBytes = new LongAdder();
  private final LongAdder sentBytes = new LongAdder();

  public FrameCompressor(NodeIdentity self, BooleanSupplier isWanted) {
    this.self = self;
    this.isWanted = isWanted;
  }

  /** Joins a connection between its {@link FragmentWriter} and its socket or its encryption. */
  void addTo(Channel connection) {
    ChannelPipeline pipeline = connection.pipeline();
    pipeline.addBefore(pipeline.context(FragmentWriter.class).name(), null, this);
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    ByteBuf frame = (ByteBuf) message;
    int length = frame.readableBytes();
    if (length > Frame.HEADER_BYTES + MIN_BODY_BYTES && isWanted.getAsBoolean()) {
      frame = compressed(ctx, frame);
    }
    plainBytes.add(length);
    sentBytes.add(frame.readableBytes());
    ctx.write(frame, promise);
  }

  /** Returns the frame itself, or releases it and returns a shorter one. */
  private ByteBuf compressed(ChannelHandlerContext ctx, ByteBuf frame) {
    byte[] body =
        ByteBufUtil.getBytes(
            frame,
            frame.readerIndex() + Frame.HEADER_BYTES,
            frame.readableBytes() - Frame.HEADER_BYTES);
    ByteBuffer shorter = CompressedFrames.compress(Frame.kindOf(frame.nioBuffer()), body);
    if (shorter == null) {
      return frame;
    }
    frame.release();
    return PeerFrames.frame(ctx.alloc(), self, PeerFrames.COMPRESSED, shorter);
  }

  /** The bytes of all frames before compression. */
  public long plainBytes() {
    return plainBytes.sum();
  }

  /** The bytes of all frames as they were sent, before any encryption. */
  public long sentBytes() {
    return sentBytes.sum();
  }
}
