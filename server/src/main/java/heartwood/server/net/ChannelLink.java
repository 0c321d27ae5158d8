package heartwood.server.net;

import heartwood.server.net.connection.ReplyLink;
import heartwood.server.net.peer.FragmentWriter;
import heartwood.server.net.peer.PeerFrames;
import heartwood.server.net.peer.PeerNetwork;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A {@link ReplyLink} on a Netty channel. Confined to the channel's event loop. */
record ChannelLink(PeerNetwork network, Channel channel) implements ReplyLink {
  @Override
  public void send(ByteBuf records, @Nullable ByteBuf tail, Runnable onDone) {
    if (tail == null) {
      PeerFrames.writeBody(channel, network.identity(), PeerFrames.REPLIES, records.nioBuffer());
    } else {
      List<ByteBuffer> parts = new ArrayList<>(List.of(tail.nioBuffers()));
      parts.add(0, ByteBuffer.wrap(ByteBufUtil.getBytes(records)));
      channel.write(new FragmentWriter.Body(PeerFrames.REPLIES, parts), channel.voidPromise());
    }
    // Writes leave in order: when this one has left, the replies have left too.
    channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(done -> onDone.run());
  }

  @Override
  public String address() {
    return ChannelSocket.text(channel.remoteAddress());
  }

  @Override
  public boolean isOpen() {
    return channel.isActive();
  }

  @Override
  public void close() {
    channel.close();
  }
}
