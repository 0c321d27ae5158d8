package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.append;
import static heartwood.raft.node.NodeRig.runAll;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class LateEntriesTest {
  private final NodeRig follower = new NodeRig(3).start();

  /** Sends each entry in a message of its own, which also commits it. */
  private void commit(long fromIndex, long toIndex) {
    for (long index = fromIndex; index <= toIndex; index++) {
      follower.receive(2, append(1, index - 1, index == 1 ? 0 : 1, index, 1));
      runAll(follower.logWork);
    }
  }

  private void commitThreeUnawaited() {
    follower.awaitsEntries = false;
    commit(1, 3);
    runAll(follower.applyWork);
    assertThat(follower.applied).containsExactly("1/1");
  }

  private List<String> applied() {
    runAll(follower.applyWork);
    return follower.applied;
  }

  @Test
  void tickAppliesTheLateEntriesInOneTask() {
    commitThreeUnawaited();

    follower.node().tick();

    assertThat(follower.applyWork).hasSize(1);
    assertThat(applied()).containsExactly("1/1", "2/1", "3/1");
  }

  @Test
  void oneEntryATickIsNeverLate() {
    follower.awaitsEntries = false;
    for (int index = 1; index <= 3; index++) {
      commit(index, index);
      assertThat(applied()).hasSize(index);
      follower.node().tick();
    }
  }

  @Test
  void awaitedEntryTakesTheLateOnesAlong() {
    commitThreeUnawaited();

    follower.awaitsEntries = true;
    commit(4, 4);

    assertThat(applied()).containsExactly("1/1", "2/1", "3/1", "4/1");
  }

  @Test
  void readDoesNotWaitForTheTick() {
    commitThreeUnawaited();
    List<String> seen = new ArrayList<>();

    follower.node().readIndex(new NodeRig.AppliedRead(follower, seen));
    Message.ReadIndexRequest request =
        (Message.ReadIndexRequest) follower.sent.get(follower.sent.size() - 1);
    follower.receive(2, new Message.ReadIndexReply(1, request.requestId(), 3, 3));
    runAll(follower.applyWork);

    assertThat(seen).containsExactly("1/1", "2/1", "3/1");
  }

  @Test
  void newLeaderEndsTheDelay() {
    commitThreeUnawaited();

    follower.receive(3, append(2, 3, 1, 3));

    assertThat(applied()).hasSize(3);
  }

  @Test
  void lateEntriesAreAppliedBeforeASnapshotReplacesTheLog() {
    commitThreeUnawaited();

    follower.receiveSnapshot(new SnapshotId(new NodeId(2), 9, 1, 100, 7));

    assertThat(applied()).startsWith("1/1", "2/1", "3/1");
  }
}
