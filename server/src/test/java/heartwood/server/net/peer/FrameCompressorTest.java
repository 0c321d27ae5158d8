package heartwood.server.net.peer;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.embedded.EmbeddedChannel;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import net.jpountz.util.Native;
import org.junit.jupiter.api.Test;

class FrameCompressorTest {
  private static final NodeIdentity PEER = new NodeIdentity(7, new NodeId(2), 1);

  private boolean isWanted = true;
  private final FrameCompressor compressor = new FrameCompressor(PEER, () -> isWanted);

  private static byte[] text(int bytes) {
    return "{\"a\":123},".repeat(bytes / 10).getBytes(US_ASCII);
  }

  private static byte[] noise(int bytes) {
    byte[] noise = new byte[bytes];
    new Random(1).nextBytes(noise);
    return noise;
  }

  /** Sends bodies over a connection, checks that they arrive, and returns the kinds of frames. */
  private List<Byte> send(byte[]... bodies) {
    List<byte[]> heard = new ArrayList<>();
    EmbeddedChannel receiver =
        new EmbeddedChannel(
            new PeerFrameDecoder(PEER.clusterId(), Runnable::run) {
              @Override
              protected void onFrame(ChannelHandlerContext ctx, Frame frame) {
                assertThat(frame.kind()).isEqualTo(PeerFrames.MESSAGE);
                byte[] body = new byte[frame.body().remaining()];
                frame.body().get(body);
                heard.add(body);
              }
            });
    EmbeddedChannel sender = new EmbeddedChannel(new FragmentWriter(PEER));
    compressor.addTo(sender);
    sender.freezeTime();
    for (byte[] body : bodies) {
      PeerFrames.writeBody(sender, PEER, PeerFrames.MESSAGE, ByteBuffer.wrap(body));
    }
    sender.flush();
    List<Byte> kinds = new ArrayList<>();
    for (ByteBuf frame = sender.readOutbound(); frame != null; frame = sender.readOutbound()) {
      kinds.add(Frame.kindOf(frame.nioBuffer()));
      receiver.writeInbound(frame);
      sender.advanceTimeBy(1, TimeUnit.MILLISECONDS); // The next turn of the loop.
      sender.runScheduledPendingTasks();
    }
    receiver.runPendingTasks();
    assertThat(heard).containsExactly(bodies);
    receiver.finishAndReleaseAll();
    return kinds;
  }

  @Test
  void onlyFramesThatAreLongAndShrinkAreCompressed() {
    assertThat(send(text(1000), text(5000), noise(5000)))
        .containsExactly(PeerFrames.MESSAGE, PeerFrames.COMPRESSED, PeerFrames.MESSAGE);
    assertThat(compressor.plainBytes()).isEqualTo(11_000 + 3 * Frame.HEADER_BYTES);
    assertThat(compressor.sentBytes()).isBetween(6000L, 6500L);
    assertThat(Native.isLoaded()).isFalse();
  }

  @Test
  void eachFragmentOfALongMessageIsCompressed() {
    assertThat(send(text(2 * Frame.MAX_BODY_BYTES + 5000), text(5000)))
        .hasSize(4)
        .containsOnly(PeerFrames.COMPRESSED);
  }

  @Test
  void nothingIsCompressedWhileItIsOff() {
    isWanted = false;
    assertThat(send(text(5000))).containsExactly(PeerFrames.MESSAGE);
  }

  private static ByteBuffer compressed() {
    return requireNonNull(CompressedFrames.compress(PeerFrames.MESSAGE, text(5000)));
  }

  private static Frame expand(ByteBuffer body) {
    return CompressedFrames.expand(new Frame(PeerFrames.COMPRESSED, PEER.nodeId(), 0, 4, body));
  }

  @Test
  void aWrongLengthOrKindIsRefused() {
    List<ByteBuffer> bodies =
        List.of(
            compressed().putInt(1, 4999),
            compressed().putInt(1, 5001),
            compressed().putInt(1, -1),
            compressed().putInt(1, Frame.MAX_BODY_BYTES + 1),
            compressed().put(0, PeerFrames.COMPRESSED),
            compressed().limit(5),
            compressed().limit(12));

    for (ByteBuffer body : bodies) {
      assertThatThrownBy(() -> expand(body)).isInstanceOf(MalformedException.class);
    }
  }

  @Test
  void aDamagedBlockIsRefusedOrHasTheAnnouncedLength() {
    Random random = new Random(2);
    int refusedCount = 0;
    for (int i = 0; i < 2000; i++) {
      ByteBuffer body = compressed();
      body.put(5 + random.nextInt(body.remaining() - 5), (byte) random.nextInt());
      try {
        assertThat(expand(body).body().remaining()).isEqualTo(5000);
      } catch (MalformedException e) {
        refusedCount++;
      }
    }
    assertThat(refusedCount).isPositive();
  }
}
