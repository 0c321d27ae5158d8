package heartwood.server.net.peer;

import heartwood.raft.log.NodeIdentity;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.ChannelPromise;
import io.netty.util.ReferenceCountUtil;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayDeque;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Writes messages that are longer than a frame in fragments, one in each turn of the loop. Confined
 * to the channel's loop.
 *
 * <pre>
 *   frame ──────────────► socket             while no long body is on its way
 *   body, frame, … ──► queue ──► fragment ──► socket
 *                        ▲                      │ has taken it
 *                        └── next turn ◄────────┘
 * </pre>
 *
 * <p>The loop has other work, above all heartbeats. Copying, checksumming and writing a large entry
 * at once would delay them for longer than an election timeout. The next fragment is made when the
 * socket has taken the last one, so a long message needs no extra memory. Later messages wait for
 * their turn, and the channel is not writable while too many bytes wait.
 */
public final class FragmentWriter extends ChannelDuplexHandler {
  /** How many bytes may wait behind the message that is being written. */
  private static final int MAX_WAITING_BYTES = 32 << 20;

  /** Netty has a bit for each reason why a channel is not writable. Bit 0 is its own. */
  private static final int WRITABILITY_INDEX = 1;

  private final NodeIdentity self;
  private final ArrayDeque<Waiting> queue = new ArrayDeque<>();

  /** The bytes in the queue, without the first message. */
  private long waitingBytes;

  /** The socket has not taken the last fragment yet, or the next turn has not begun. */
  private boolean isFragmentOut;

  /**
   * A message body of any length. It is written with a void promise, and writing consumes its
   * buffers.
   */
  public record Body(byte kind, List<ByteBuffer> parts) {
    long bytes() {
      long bytes = 0;
      for (ByteBuffer part : parts) {
        bytes += part.remaining();
      }
      return bytes;
    }
  }

  private record Waiting(Object message, long bytes, ChannelPromise promise) {}

  public FragmentWriter(NodeIdentity self) {
    this.self = self;
  }

  @Override
  public void write(ChannelHandlerContext ctx, Object message, ChannelPromise promise) {
    if (queue.isEmpty() && !(message instanceof Body)) {
      ctx.write(message, promise);
      return;
    }
    long bytes = message instanceof Body body ? body.bytes() : ((ByteBuf) message).readableBytes();
    if (!queue.isEmpty()) {
      waitingBytes += bytes;
    }
    queue.addLast(new Waiting(message, bytes, promise));
    adjustWritability(ctx);
  }

  @Override
  public void flush(ChannelHandlerContext ctx) {
    ctx.flush();
    if (!isFragmentOut && !queue.isEmpty()) {
      goOn(ctx);
    }
  }

  private void goOn(ChannelHandlerContext ctx) {
    while (!queue.isEmpty() && ctx.channel().isActive()) {
      Waiting first = queue.getFirst();
      if (first.message() instanceof Body body) {
        writeFragment(ctx, body);
        return;
      }
      removeFirst(ctx);
      ctx.write(first.message(), first.promise());
    }
    ctx.flush();
  }

  private void writeFragment(ChannelHandlerContext ctx, Body body) {
    ByteBuf fragment = PeerFrames.nextFragment(ctx.alloc(), self, body);
    if (body.parts().stream().noneMatch(ByteBuffer::hasRemaining)) {
      removeFirst(ctx);
    }
    isFragmentOut = true;
    ctx.writeAndFlush(fragment)
        .addListener(
            written -> {
              if (written.isSuccess()) {
                // execute() would not let the loop look at its sockets and timers in between.
                ctx.executor().schedule(() -> onTaken(ctx), 1, TimeUnit.NANOSECONDS);
              }
            });
  }

  private void onTaken(ChannelHandlerContext ctx) {
    isFragmentOut = false;
    goOn(ctx);
  }

  private void removeFirst(ChannelHandlerContext ctx) {
    queue.removeFirst();
    if (!queue.isEmpty()) {
      waitingBytes -= queue.getFirst().bytes();
    }
    adjustWritability(ctx);
  }

  private void adjustWritability(ChannelHandlerContext ctx) {
    ChannelOutboundBuffer buffer = ctx.channel().unsafe().outboundBuffer();
    if (buffer != null) {
      buffer.setUserDefinedWritability(WRITABILITY_INDEX, waitingBytes < MAX_WAITING_BYTES);
    }
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) throws Exception {
    for (Waiting lost : queue) {
      ReferenceCountUtil.release(lost.message());
      if (!lost.promise().isVoid()) {
        lost.promise().tryFailure(new ClosedChannelException());
      }
    }
    queue.clear();
    waitingBytes = 0;
    super.channelInactive(ctx);
  }
}
