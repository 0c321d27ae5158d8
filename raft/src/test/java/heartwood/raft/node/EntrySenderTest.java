package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.LogEntry;
import heartwood.raft.message.Message.AppendEntries;
import heartwood.raft.message.Message.AppendEntriesAccepted;
import heartwood.raft.message.Message.AppendEntriesRejected;
import heartwood.raft.message.Message.Heartbeat;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The leader of term 2 has entries 1 to 3 only on its disk, and node 2 has none of them. */
class EntrySenderTest {
  private final NodeRig rig = new NodeRig(3).withLogTerms(1, 1, 1).start();

  @BeforeEach
  void findThatTheFollowerIsBehind() {
    rig.lead();
    rig.receive(2, new AppendEntriesRejected(2, 3, 0, 1));
    rig.sent.clear();
    rig.receive(2, new AppendEntriesAccepted(2, 0));
  }

  private List<Long> sentIndexes() {
    return rig.sent.stream()
        .filter(AppendEntries.class::isInstance)
        .flatMap(message -> ((AppendEntries) message).entries().stream())
        .map(LogEntry::index)
        .toList();
  }

  @Test
  void theLoopDoesNotReadOldEntriesAndSendsHeartbeatsMeanwhile() {
    rig.node().tick();
    rig.node().tick();

    assertThat(sentIndexes()).isEmpty();
    assertThat(rig.sent).hasAtLeastOneElementOfType(Heartbeat.class);

    NodeRig.runAll(rig.logWork);
    assertThat(sentIndexes()).containsExactly(1L, 2L, 3L, 4L);
  }

  @Test
  void aReadThatEndsAfterTheLeadersTermIsDropped() {
    rig.receive(3, NodeRig.append(3, 1, 1, 0, 3, 3));

    NodeRig.runAll(rig.logWork);

    assertThat(sentIndexes()).isEmpty();
    assertThat(rig.failure).isNull();
  }

  @Test
  void entriesAreSentOnceIfTheConnectionBreaksDuringTheRead() {
    rig.node().unreachable(RigNode.member(2).id());
    rig.receive(2, new AppendEntriesAccepted(2, 0));

    assertThat(rig.logWork).hasSize(1);
    NodeRig.runAll(rig.logWork);
    assertThat(sentIndexes()).containsExactly(1L, 2L, 3L, 4L);
  }
}
