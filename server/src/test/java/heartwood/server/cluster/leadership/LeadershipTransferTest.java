package heartwood.server.cluster.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.RaftNodeBuilder;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("long")
class LeadershipTransferTest {
  private static final NodeId SELF = new NodeId(1);

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final LeadershipView view = new LeadershipView(0);
  private final RaftNode node =
      new RaftNodeBuilder(SELF, new MemoryLog(new NodeIdentity(1, SELF, 1)))
          .voters(List.of(SELF, new NodeId(2)))
          .transport(this::grantVotes)
          .loop(loop::add)
          .onCommand((command, proposal) -> {})
          .build();
  private int checks;

  @Test
  void stoppingLeaderWaitsAsLongAsItsTransferRuns() {
    node.start();
    for (int i = 0; i < 1000 && !node.isLeader(); i++) {
      node.tick();
      while (!loop.isEmpty()) {
        loop.remove().run();
      }
    }
    view.set(new Leadership(true, 1, null, null, 0));
    LeadershipTransfer transfer =
        new LeadershipTransfer(SELF, node, view, this::runAndLoseLate, 100);

    assertThat(transfer.beforeTheEnd(peer -> true)).isTrue();
  }

  /** The successor wins only at the leader's second check of the running transfer. */
  private void runAndLoseLate(Runnable task) {
    if (node.isTransferPlanned() && ++checks == 2) {
      view.set(new Leadership(false, 2, null, null, 0));
    }
    task.run();
  }

  private void grantVotes(NodeId to, Message message) {
    if (message instanceof Message.RequestVote vote) {
      loop.add(
          () -> node.receive(to, new Message.RequestVoteReply(vote.term(), vote.preVote(), true)));
    }
  }
}
