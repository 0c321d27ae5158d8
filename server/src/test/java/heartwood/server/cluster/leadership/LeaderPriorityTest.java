package heartwood.server.cluster.leadership;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.RaftNodeBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Three Raft nodes in virtual time. The first leads at the start, and the last is preferred. */
class LeaderPriorityTest {
  private static final int TICKS_PER_SECOND = 20;
  private static final List<NodeId> IDS = List.of(new NodeId(1), new NodeId(2), new NodeId(3));
  private static final NodeId PREFERRED = IDS.get(2);

  private final Queue<Runnable> loop = new ArrayDeque<>();
  private final List<RaftNode> nodes = new ArrayList<>();
  private final List<LeaderPriority> policies = new ArrayList<>();
  private final int[] priorities = {0, 0, 10};
  private final Set<Integer> transferSeconds = new TreeSet<>();
  private int second;

  // The faults of the preferred node.
  private Predicate<Message> isLost = message -> false;
  private boolean isFit = true;

  @BeforeEach
  void start() {
    for (NodeId id : IDS) {
      RaftNode node =
          new RaftNodeBuilder(id, new MemoryLog(new NodeIdentity(1, id, 1)))
              .voters(IDS)
              .transport((to, message) -> send(id, to, message))
              .loop(loop::add)
              .onCommand((command, proposal) -> {})
              .build();
      nodes.add(node);
      policies.add(
          new LeaderPriority(
              node,
              () -> priorities[id.number() - 1],
              peer -> isFit || !peer.equals(PREFERRED),
              TICKS_PER_SECOND));
    }
    nodes.forEach(RaftNode::start);
    for (int i = 0; i < 200; i++) {
      tick();
    }
    transferToFirst();
  }

  @Test
  void highestPriorityLeadsAfterOneTransfer() {
    priorities[1] = 5;

    run(200);

    assertThat(transferSeconds).containsExactly(30);
    assertThat(nodes.get(2).isLeader()).isTrue();
  }

  @Test
  void equalPriorityCausesNoTransfer() {
    priorities[0] = 10;

    run(100);

    assertThat(transferSeconds).isEmpty();
  }

  @Test
  void momentOfUnfitnessRestartsTheWait() {
    run(29);
    isFit = false;
    run(1);
    isFit = true;
    run(40);

    assertThat(transferSeconds).containsExactly(60);
  }

  @Test
  void nodeThatLacksEntriesIsNotChosen() {
    isLost = Message.AppendEntries.class::isInstance;
    nodes.get(0).transferLeadership(IDS.get(1)); // A new leader appends an entry.
    transferToFirst();

    run(100);

    assertThat(transferSeconds).isEmpty();
  }

  @Test
  void flappingNodeGetsOneTransferWhicheverNodeLeads() {
    for (int flap = 0; flap < 10; flap++) {
      run(50);
      interruptPreferred();
      int next = 1 - flap % 2;
      nodes.get(1 - next).transferLeadership(IDS.get(next));
    }

    assertThat(transferSeconds).containsExactly(30);
  }

  @Test
  void eachFailedTransferDoublesTheWait() {
    isLost = Message.TimeoutNow.class::isInstance;

    run(30 + 60 + 120 + 200);

    assertThat(transferSeconds).hasSize(3);
  }

  @Test
  void nodeThatHasLedForLongReturnsAfterTheShortestWait() {
    run(700);
    interruptPreferred();

    run(32);

    assertThat(transferSeconds).hasSize(2);
    assertThat(nodes.get(2).isLeader()).isTrue();
  }

  @Test
  void onlyAStableLeaderOutranksTheSentinelMaster() {
    run(32);
    assertThat(policies.get(2).outranks(IDS.get(0))).isFalse();

    priorities[1] = 10;
    run(5);

    assertThat(policies.get(2).outranks(IDS.get(0))).isTrue();
    assertThat(policies.get(2).outranks(IDS.get(1))).isFalse();
  }

  private void interruptPreferred() {
    isLost = message -> true;
    isFit = false;
    run(20);
    isLost = message -> false;
    isFit = true;
  }

  private void transferToFirst() {
    for (int i = 0; i < 10; i++) {
      tick();
      nodes.forEach(node -> node.transferLeadership(IDS.get(0)));
    }
    assertThat(nodes.get(0).isLeader()).isTrue();
  }

  private void run(int seconds) {
    for (int i = 0; i < seconds; i++) {
      second++;
      for (int from = 0; from < 3; from++) {
        policies.get((from + 1) % 3).heard(IDS.get(from), priorities[from]);
        policies.get((from + 2) % 3).heard(IDS.get(from), priorities[from]);
      }
      for (int tick = 0; tick < TICKS_PER_SECOND; tick++) {
        boolean wasTransferring = isTransferring();
        policies.forEach(each -> each.tick(1));
        if (isTransferring() && !wasTransferring) {
          transferSeconds.add(second);
        }
        tick();
      }
    }
  }

  private boolean isTransferring() {
    return nodes.stream().anyMatch(node -> node.core().isTransferring());
  }

  private void tick() {
    nodes.forEach(RaftNode::tick);
    while (!loop.isEmpty()) {
      loop.remove().run();
    }
  }

  private void send(NodeId from, NodeId to, Message message) {
    if (!(List.of(from, to).contains(PREFERRED) && isLost.test(message))) {
      loop.add(() -> nodes.get(to.number() - 1).receive(from, message));
    }
  }
}
