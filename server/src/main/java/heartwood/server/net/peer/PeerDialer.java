package heartwood.server.net.peer;

import heartwood.raft.message.Member;
import heartwood.server.net.tls.RenewableLink;
import heartwood.server.net.tls.TlsFailures;
import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.channel.EventLoop;
import io.netty.channel.WriteBufferWaterMark;
import java.net.ConnectException;
import java.net.InetAddress;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Opens the connections of one link: it resolves the name, connects, and runs the TLS handshake.
 * Confined to the link's event loop.
 *
 * @param failures how many attempts of the link have failed in a row
 * @param onTlsFailure gets the reason why a handshake failed
 * @param onRefused runs when nothing listens at the resolver's address of the peer, or a firewall
 *     says so
 */
record PeerDialer(
    PeerNetwork network,
    EventLoop loop,
    Member peer,
    int failures,
    RenewableLink link,
    Consumer<String> onTlsFailure,
    Runnable onRefused) {
  private static final int CONNECT_TIMEOUT_MILLIS = 1000;
  private static final WriteBufferWaterMark WATER_MARK =
      new WriteBufferWaterMark(16 << 20, 32 << 20);

  /**
   * @param then gets a connection that has carried no frame yet, or null after a failure
   */
  void dial(Consumer<@Nullable Channel> then) {
    network
        .resolver()
        .resolve(peer.host())
        .whenCompleteAsync(
            (resolved, failure) -> {
              InetAddress address = network.addresses().choose(peer, resolved, failures);
              if (address == null) { // The resolver has logged the failure.
                then.accept(null);
              } else {
                // Behind NAT, the address from which a live peer connects refuses too.
                connect(address, address.equals(resolved) ? onRefused : () -> {}, then);
              }
            },
            loop);
  }

  private void connect(InetAddress address, Runnable onRefusal, Consumer<@Nullable Channel> then) {
    ChannelFuture connected =
        new Bootstrap()
            .group(loop)
            .channelFactory(network.sockets().channels())
            .option(ChannelOption.TCP_NODELAY, true)
            .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, CONNECT_TIMEOUT_MILLIS)
            .option(ChannelOption.WRITE_BUFFER_WATER_MARK, WATER_MARK)
            .handler(
                new ChannelInitializer<Channel>() {
                  @Override
                  protected void initChannel(Channel opened) {
                    network.watch(opened);
                  }
                })
            .connect(address, peer.peerPort());
    connected.addListener(
        done -> {
          if (done.isSuccess()) {
            secure(connected.channel(), then);
          } else {
            then.accept(null);
            if (done.cause() instanceof ConnectException
                && !(done.cause() instanceof ConnectTimeoutException)) {
              onRefusal.run();
            }
          }
        });
  }

  private void secure(Channel channel, Consumer<@Nullable Channel> then) {
    var handshake = network.tls().connectToPeer(channel, link);
    channel.pipeline().addLast(new FailureHandler(onTlsFailure));
    handshake.addListener(
        done -> {
          if (done.isSuccess()) {
            then.accept(channel);
          } else {
            onTlsFailure.accept(TlsFailures.explain(done.cause()));
            channel.close();
            then.accept(null);
          }
        });
  }

  /** In TLS 1.3 a peer refuses this node's certificate after the handshake has ended here. */
  private static final class FailureHandler extends ChannelInboundHandlerAdapter {
    private final Consumer<String> onTlsFailure;

    FailureHandler(Consumer<String> onTlsFailure) {
      this.onTlsFailure = onTlsFailure;
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
      if (TlsFailures.isOfTls(cause)) {
        onTlsFailure.accept(TlsFailures.explain(cause));
      }
      if (context.pipeline().last() == this) {
        context.close();
      } else {
        context.fireExceptionCaught(cause);
      }
    }
  }
}
