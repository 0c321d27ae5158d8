package heartwood.server.net;

import heartwood.engine.command.RedisText;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.resp.ProtocolException;
import heartwood.resp.Reply;
import heartwood.resp.netty.ReplyDecoder;
import heartwood.resp.netty.RequestEncoder;
import heartwood.server.config.BindAddress;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.net.reply.HeapReservation;
import heartwood.server.net.reply.Outboxes;
import heartwood.server.net.socket.Sockets;
import heartwood.server.net.tls.NodeTls;
import io.netty.bootstrap.Bootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.EventLoopGroup;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.DecoderException;
import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.IntSupplier;
import java.util.stream.Stream;

/**
 * Runs commands for users of the admin port by connecting to this node's proxy port as an ordinary
 * client. So all access to the data follows the same path and rules. Thread-safe.
 *
 * <p>Each call has its own connection, so no state, such as a selected database or a transaction,
 * carries over to the next user.
 */
public final class ProxyCaller {
  private static final int MAX_DEPTH = 32;
  private static final int MAX_REPLY_BYTES = 4 * 1024 * 1024;

  /** The heap for a reply as objects and then as JSON, for each of its bytes. */
  private static final int HEAP_PER_BYTE = 16;

  private final Sockets sockets;
  private final NodeTls tls;
  private final InetAddress address;
  private final IntSupplier port;
  private final Outboxes replies;

  /**
   * @param port this node's proxy port, or 0 if it has none
   */
  public ProxyCaller(
      Sockets sockets, NodeTls tls, ServerConfig config, IntSupplier port, Outboxes replies) {
    this.replies = replies;
    this.sockets = sockets;
    this.tls = tls;
    BindAddress first =
        BindAddress.supported(config.get(Directives.BIND)).stream()
            .findFirst()
            .orElse(BindAddress.parse("*")); // None: no TCP.
    InetAddress bound = first.resolve(0).getAddress();
    InetAddress loopback = bound instanceof Inet6Address ? NetUtil.LOCALHOST6 : NetUtil.LOCALHOST4;
    this.address = bound == null || bound.isAnyLocalAddress() ? loopback : bound;
    this.port = port;
  }

  public HeapReservation newHeapReservation() {
    return replies.newHeapReservation();
  }

  /**
   * Sends commands one after the other, and returns their replies. It stops after the first error,
   * and once the replies have 4 MB. The result fails if there is no connection, or no reply in
   * time. Cancelling it closes the connection.
   *
   * @param setupCount how many commands run before the connection gets its name, to log in
   * @param reservation grows with the replies, on the loop. The caller releases it
   */
  public CompletableFuture<List<Reply>> call(
      EventLoopGroup loops,
      List<List<byte[]>> commands,
      String name,
      int setupCount,
      int timeoutSeconds,
      HeapReservation reservation) {
    CompletableFuture<List<Reply>> result = new CompletableFuture<>();
    if (port.getAsInt() == 0) {
      result.completeExceptionally(new IllegalStateException("this node has no proxy-port"));
      return result;
    }
    Channel channel =
        new Bootstrap()
            .group(loops)
            .channelFactory(sockets.channels())
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel made) {
                    made.pipeline()
                        .addLast(new Call(tls, commands, name, setupCount, reservation, result));
                  }
                })
            .connect(address, port.getAsInt())
            .addListener(
                connected -> {
                  if (!connected.isSuccess()) {
                    result.completeExceptionally(connected.cause());
                  }
                })
            .channel();
    result
        .orTimeout(timeoutSeconds, TimeUnit.SECONDS)
        .whenComplete((replies, failure) -> channel.close());
    return result;
  }

  /** One connection. Confined to its event loop. */
  private static final class Call extends ByteToMessageDecoder {
    private final NodeTls tls;
    private final List<List<byte[]>> commands;
    private final String name;
    private final int setupCount;
    private final HeapReservation reservation;
    private final CompletableFuture<List<Reply>> result;
    private final ReplyDecoder decoder = new ReplyDecoder(MAX_DEPTH, MAX_REPLY_BYTES);
    private final List<Reply> replies = new ArrayList<>();
    private long replyBytes;
    private boolean isNaming;

    Call(
        NodeTls tls,
        List<List<byte[]>> commands,
        String name,
        int setupCount,
        HeapReservation reservation,
        CompletableFuture<List<Reply>> result) {
      this.reservation = reservation;
      this.tls = tls;
      this.commands = commands;
      this.name = name;
      this.setupCount = setupCount;
      this.result = result;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
      tls.exemptOwn(context.channel());
      send(context);
    }

    /** Sends the next command. Commands are not pipelined, because an error ends the call. */
    private void send(ChannelHandlerContext context) {
      ByteBuf request = context.alloc().buffer();
      isNaming = !isNaming && replies.size() == setupCount;
      RequestEncoder.encode(request, isNaming ? naming() : commands.get(replies.size()));
      context.writeAndFlush(request);
    }

    /** Unlike CLIENT SETNAME, HELLO needs no right. */
    private List<byte[]> naming() {
      return Stream.of("HELLO", "2", "SETNAME", name).map(RedisText::ascii).toList();
    }

    @Override
    protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out)
        throws ProtocolException {
      if (result.isDone()) {
        in.skipBytes(in.readableBytes());
        return;
      }
      long heapBytes = HEAP_PER_BYTE * (replyBytes + in.readableBytes());
      if (!reservation.tryGrowTo(Math.min(MemoryBounds.MAX_REPLY_BYTES, heapBytes))) {
        throw new DecoderException(ErrorReplies.NO_REPLY_MEMORY);
      }
      int start = in.readerIndex();
      Reply reply = decoder.decode(in);
      replyBytes += in.readerIndex() - start;
      if (reply == null) {
        return;
      }
      if (isNaming) {
        send(context); // If the login is missing, the next command reports that.
        return;
      }
      replies.add(reply);
      if (reply instanceof Reply.SimpleError
          || replies.size() == commands.size()
          || replyBytes >= MAX_REPLY_BYTES) {
        result.complete(replies);
      } else {
        send(context);
      }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) throws Exception {
      super.channelInactive(context);
      result.completeExceptionally(new IOException("the connection was closed"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      result.completeExceptionally(cause);
    }
  }
}
