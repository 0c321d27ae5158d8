package heartwood.server.net.peer;

import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.ByteToMessageDecoder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Finds frames in a peer's bytes, joins fragments, and hands on each complete body. A damaged or
 * foreign frame only closes the connection, with one line in the log. Confined to the channel's
 * loop, except for {@link #open}.
 *
 * <p>When all fragments of a body have arrived, another thread joins and reads them, so that the
 * loop can go on answering heartbeats. Later input of the connection waits, which keeps the order
 * of bodies.
 */
public abstract class PeerFrameDecoder extends ByteToMessageDecoder {
  private static final Logger logger = LoggerFactory.getLogger(PeerFrameDecoder.class);

  /** The longest value, its arguments, and the headers of an entry. */
  private static final long MAX_BODY_BYTES = (1L << 30) + (64L << 20);

  private final long clusterId;
  private final Executor joiner;

  /** The fragments of the incomplete body. */
  private List<ByteBuf> fragments = new ArrayList<>();

  private long fragmentBytes;

  /** Another thread is joining a body or binding the peer, so later input waits. */
  private boolean isPaused;

  /**
   * @param joiner joins long bodies
   */
  public PeerFrameDecoder(long clusterId, Executor joiner) {
    this.clusterId = clusterId;
    this.joiner = joiner;
  }

  /** Handles a frame. Its body is valid only during the call. */
  protected abstract void onFrame(ChannelHandlerContext ctx, Frame frame);

  /** A fragment has arrived, and more will follow. */
  protected void onFragment(ChannelHandlerContext ctx, Frame fragment) {}

  /** Returns true if it has read a fragment's bytes, because bodies of this kind are not joined. */
  protected boolean tryReadPart(byte kind, ByteBuffer bytes) {
    return false;
  }

  /**
   * Reads a body that came in fragments, on the joining thread. The frame's body is valid until the
   * returned task has run.
   *
   * @return a task for the loop that hands the body on
   */
  protected Runnable open(ChannelHandlerContext ctx, Frame whole) {
    return () -> onFrame(ctx, whole);
  }

  /**
   * Checks that a peer is the node that was met before. At the first contact this writes to the
   * disk, on another thread.
   *
   * @param then called on the loop with the result, unless the connection has closed
   */
  public final void bind(
      ChannelHandlerContext ctx,
      PeerNetwork network,
      NodeId peer,
      long incarnation,
      Consumer<Boolean> then) {
    OptionalLong known = network.bindings().peerIncarnation(peer);
    if (known.isPresent()) {
      then.accept(known.getAsLong() == incarnation);
      return;
    }
    pause(ctx);
    CompletableFuture.supplyAsync(
            () -> network.bindings().bindPeer(peer, incarnation), network.binder())
        .whenCompleteAsync(
            (isSame, failure) -> {
              if (failure == null) {
                resume(ctx, () -> then.accept(isSame));
              } else {
                exceptionCaught(ctx, failure);
              }
            },
            ctx.executor());
  }

  @Override
  protected void decode(ChannelHandlerContext ctx, ByteBuf in, List<Object> out) {
    try {
      while (in.isReadable() && ctx.channel().isActive() && !isPaused) {
        ByteBuffer available = in.nioBuffer();
        int frameBytes = Frame.frameBytes(available);
        if (frameBytes == 0 || frameBytes > available.remaining()) {
          return;
        }
        available.limit(available.position() + frameBytes);
        boolean isProbe = Frame.kindOf(available) == PeerFrames.PROBE;
        Frame frame = Frame.open(available, isProbe ? PeerFrames.NO_CLUSTER : clusterId);
        in.skipBytes(frameBytes);
        if (frame.kind() == PeerFrames.COMPRESSED) {
          frame = CompressedFrames.expand(frame);
        }
        if (frame.kind() == PeerFrames.FRAGMENT) {
          addFragment(ctx, frame);
        } else {
          onFrame(ctx, frame);
        }
      }
    } catch (MalformedException e) {
      in.skipBytes(in.readableBytes());
      refuse(ctx, e);
    }
  }

  /** Whether to log this reason for closing the connection. */
  protected boolean isWorthLogging(String reason) {
    return true;
  }

  private void refuse(ChannelHandlerContext ctx, Throwable cause) {
    if (isWorthLogging(String.valueOf(cause.getMessage()))) {
      logger.warn(
          "peer connection closed address={} reason=\"{}\"",
          ctx.channel().remoteAddress(),
          cause.getMessage());
    }
    ctx.close();
  }

  private void addFragment(ChannelHandlerContext ctx, Frame frame) {
    ByteBuffer body = frame.body();
    if (body.remaining() < 2) {
      throw new MalformedException("fragment is too short");
    }
    onFragment(ctx, frame);
    byte kind = body.get();
    boolean isLast = body.get() != 0;
    if (tryReadPart(kind, body)) {
      return;
    }
    fragmentBytes += body.remaining();
    if (fragmentBytes > MAX_BODY_BYTES) {
      throw new MalformedException("fragments: over " + MAX_BODY_BYTES + " bytes");
    }
    fragments.add(ctx.alloc().directBuffer(body.remaining()).writeBytes(body));
    if (isLast) {
      join(ctx, frame, kind);
    }
  }

  private void join(ChannelHandlerContext ctx, Frame last, byte kind) {
    List<ByteBuf> parts = fragments;
    int bytes = Math.toIntExact(fragmentBytes);
    fragments = new ArrayList<>();
    fragmentBytes = 0;
    pause(ctx);
    joiner.execute(
        () -> {
          ByteBuf whole = Unpooled.EMPTY_BUFFER;
          Runnable handOn;
          try {
            whole = ctx.alloc().directBuffer(bytes);
            parts.forEach(whole::writeBytes);
            ByteBuffer body = whole.nioBuffer();
            handOn = open(ctx, new Frame(kind, last.from(), last.group(), last.protocol(), body));
          } catch (RuntimeException | Error e) {
            handOn = () -> refuse(ctx, e); // This includes running out of direct memory.
          }
          parts.forEach(ByteBuf::release);
          ByteBuf joined = whole;
          Runnable next = handOn;
          ctx.executor().execute(() -> onJoined(ctx, joined, next));
        });
  }

  private void pause(ChannelHandlerContext ctx) {
    isPaused = true;
    ctx.channel().config().setAutoRead(false);
  }

  private void onJoined(ChannelHandlerContext ctx, ByteBuf joined, Runnable handOn) {
    try {
      resume(ctx, handOn);
    } finally {
      joined.release();
    }
  }

  private void resume(ChannelHandlerContext ctx, Runnable handOn) {
    isPaused = false;
    try {
      if (ctx.channel().isActive()) {
        handOn.run();
      }
      if (ctx.channel().isActive()) {
        ctx.channel().config().setAutoRead(true);
        channelRead(ctx, Unpooled.EMPTY_BUFFER); // Continues with the input that has arrived since.
      }
    } catch (MalformedException e) {
      refuse(ctx, e);
    } catch (Exception | Error e) {
      exceptionCaught(ctx, e);
    }
  }

  @Override
  protected void handlerRemoved0(ChannelHandlerContext ctx) {
    fragments.forEach(ByteBuf::release);
    fragments = new ArrayList<>();
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    logger.debug("peer connection failed address={}", ctx.channel().remoteAddress(), cause);
    ctx.close();
  }
}
