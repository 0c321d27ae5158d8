package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.NodeId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

class RaftNodeBuilderTest {
  private static final NodeId SELF = new NodeId(1);

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<String> applied = new ArrayList<>();

  @Test
  void restartReplaysAllCommandsEvenIfTheLogIsAboveItsLimit() {
    MemoryLog log = new MemoryLog(new NodeIdentity(1, SELF, 1));
    RaftNode node = start(log);
    node.propose(new Command(new byte[] {7}));
    node.propose(new Command(new byte[] {8}));
    run(node);

    start(log.restart());

    assertThat(applied).containsExactly("7 proposed", "8 proposed", "7 replayed", "8 replayed");
  }

  private RaftNode start(MemoryLog log) {
    RaftNode node =
        new RaftNodeBuilder(SELF, log)
            .voters(List.of(SELF))
            .transport((to, message) -> {})
            .loop(loop::add)
            .options(NodeOptions.DEFAULT.toBuilder().maxLogBytes(1).build())
            .onCommand(
                (bytes, own) -> applied.add(bytes[0] + (own == null ? " replayed" : " proposed")))
            .build();
    node.start();
    run(node);
    return node;
  }

  private void run(RaftNode node) {
    for (int i = 0; i < 200; i++) {
      node.tick();
      while (!loop.isEmpty()) {
        loop.remove().run();
      }
    }
  }

  private record Command(byte[] payload) implements Proposal {
    @Override
    public void committed() {}

    @Override
    public void notExecuted() {}

    @Override
    public void unknown() {}
  }
}
