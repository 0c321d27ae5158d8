package heartwood.server.net;

import heartwood.engine.command.RawOutput;
import heartwood.server.net.connection.ClientSocket;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.socket.ChannelInputShutdownEvent;
import io.netty.channel.socket.DuplexChannel;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/** A {@link ClientSocket} on a Netty channel. Confined to the channel's event loop. */
final class ChannelSocket extends ChannelInboundHandlerAdapter implements ClientSocket {
  private static final Logger logger = LoggerFactory.getLogger(ChannelSocket.class);

  private final Channel channel;
  private final Function<ClientSocket, Listener> accept;

  /** Null until the channel is active. */
  private @Nullable Listener listener;

  /**
   * @param accept makes the connection, once the channel is active
   */
  ChannelSocket(Channel channel, Function<ClientSocket, Listener> accept) {
    this.channel = channel;
    this.accept = accept;
  }

  // ---- Events ----

  @Override
  public void channelActive(ChannelHandlerContext ctx) {
    listener = accept.apply(this);
  }

  @Override
  public void channelRead(ChannelHandlerContext ctx, Object message) {
    Objects.requireNonNull(listener).onBytes((ByteBuf) message);
  }

  @Override
  public void channelReadComplete(ChannelHandlerContext ctx) {
    if (listener != null) {
      listener.onReadComplete();
    }
  }

  @Override
  public void channelWritabilityChanged(ChannelHandlerContext ctx) {
    if (listener != null) {
      listener.onWritabilityChanged();
    }
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, Object event) {
    if (event instanceof ChannelInputShutdownEvent && listener != null) {
      listener.onInputShutdown();
    }
    ctx.fireUserEventTriggered(event);
  }

  @Override
  public void channelInactive(ChannelHandlerContext ctx) {
    if (listener != null) {
      listener.onClosed();
    }
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    logger
        .atLevel(cause instanceof Error ? Level.WARN : Level.DEBUG)
        .setCause(cause)
        .log("client connection failed client={}", channel.remoteAddress());
    ctx.close();
  }

  // ---- The port ----

  @Override
  public Addresses addresses() {
    SocketAddress bound = channel.parent().localAddress();
    return bound instanceof InetSocketAddress
        ? new Addresses(text(channel.remoteAddress()), text(channel.localAddress()), false)
        : new Addresses(bound + ":0", bound + ":0", true);
  }

  static String text(@Nullable SocketAddress address) {
    return address instanceof InetSocketAddress socket
        ? socket.getAddress().getHostAddress() + ":" + socket.getPort()
        : "?:0";
  }

  @Override
  public ByteBuf allocate(int capacityBytes) {
    return channel.alloc().directBuffer(capacityBytes);
  }

  @Override
  public void write(ByteBuf bytes) {
    channel.write(bytes, channel.voidPromise());
  }

  @Override
  public void write(ByteBuf bytes, Runnable onDone) {
    channel.write(bytes).addListener(done -> onDone.run());
  }

  @Override
  public void flush() {
    channel.flush();
  }

  @Override
  public long pendingBytes() {
    ChannelOutboundBuffer waiting = channel.unsafe().outboundBuffer(); // Null once it is closed.
    return waiting == null ? 0 : waiting.totalPendingWriteBytes();
  }

  @Override
  public boolean isWritable() {
    return channel.isWritable();
  }

  @Override
  public void setReading(boolean isOn) {
    channel.config().setAutoRead(isOn);
  }

  @Override
  public boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public void shutdownOutput() {
    if (channel instanceof DuplexChannel duplex) {
      duplex.shutdownOutput();
    } else {
      channel.close();
    }
  }

  @Override
  public void close() {
    channel.close();
  }

  @Override
  public RawOutput blockingOutput() {
    return new SocketOutput(channel);
  }
}
