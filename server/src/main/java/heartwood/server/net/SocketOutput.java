package heartwood.server.net;

import heartwood.engine.command.RawOutput;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import java.io.IOException;
import java.util.concurrent.TimeUnit;

/** Writes to a client's socket from a thread that may block. Thread-safe. */
record SocketOutput(Channel channel) implements RawOutput {
  private static final long MAX_WAIT_SECONDS = 60;

  @Override
  public void write(byte[] bytes, int length) throws IOException {
    ChannelFuture written = channel.writeAndFlush(Unpooled.copiedBuffer(bytes, 0, length));
    if (!written.awaitUninterruptibly(MAX_WAIT_SECONDS, TimeUnit.SECONDS)) {
      close();
      throw new IOException("the client has read nothing for " + MAX_WAIT_SECONDS + " seconds");
    }
    if (!written.isSuccess()) {
      throw new IOException("the client has disconnected");
    }
  }

  @Override
  public void close() {
    channel.close();
  }
}
