package heartwood.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.Frame;
import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A large entry on its way to a peer leaves the loop to others between its fragments. */
class FragmentWriterTest {
  private static final NodeIdentity SELF = new NodeIdentity(7, new NodeId(2), 1);
  private static final Message SMALL = new Message.Heartbeat(3, 2, 1);

  private final EmbeddedChannel channel = new EmbeddedChannel(new FragmentWriter(SELF));

  @BeforeEach
  void holdTheClock() {
    channel.freezeTime();
  }

  @Test
  void oneFragmentIsSentPerIterationAndLaterFramesKeepTheirOrder() {
    write(SMALL);
    write(appendOf((5 << 20) / 2));
    write(SMALL);
    channel.flush();

    List<List<Byte>> turns = new ArrayList<>();
    for (List<Byte> kinds = sent(); !kinds.isEmpty(); kinds = sent()) {
      turns.add(kinds);
      nextTurn();
    }

    assertThat(turns)
        .containsExactly(
            List.of(PeerFrames.MESSAGE, PeerFrames.FRAGMENT),
            List.of(PeerFrames.FRAGMENT),
            List.of(PeerFrames.FRAGMENT),
            List.of(PeerFrames.MESSAGE));
    channel.finishAndReleaseAll();
  }

  @Test
  void channelIsUnwritableWhileTooMuchIsQueuedAfterALargeFrame() {
    write(appendOf(60 << 20));
    assertThat(channel.isWritable()).as("whatever the first one takes").isTrue();

    write(appendOf(33 << 20));

    assertThat(channel.isWritable()).isFalse();
    channel.flush();
    while (!sent().isEmpty()) {
      nextTurn();
    }
    assertThat(channel.isWritable()).isTrue();
    channel.finishAndReleaseAll();
  }

  private void write(Message message) {
    PeerFrames.writeMessage(channel, SELF, message);
  }

  private static Message appendOf(int bytes) {
    LogEntry entry = new LogEntry(1, 1, EntryKind.COMMANDS, new byte[bytes]);
    return new Message.AppendEntries(1, 0, 0, 0, List.of(entry));
  }

  private void nextTurn() {
    channel.advanceTimeBy(1, TimeUnit.MILLISECONDS);
    channel.runScheduledPendingTasks();
  }

  /** The kinds of the frames that have left since this was last asked. */
  private List<Byte> sent() {
    List<Byte> kinds = new ArrayList<>();
    for (ByteBuf frame = channel.readOutbound(); frame != null; frame = channel.readOutbound()) {
      kinds.add(Frame.open(frame.nioBuffer(), SELF.clusterId()).kind());
      frame.release();
    }
    return kinds;
  }
}
