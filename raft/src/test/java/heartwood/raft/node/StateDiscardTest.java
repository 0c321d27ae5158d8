package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.runAll;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import org.junit.jupiter.api.Test;

class StateDiscardTest {
  private NodeRig rig = new NodeRig(3).withLogTerms(1, 1).start();

  StateDiscardTest() {
    rig.hasRoom = false;
    offer();
  }

  @Test
  void stateIsDiscardedOnceTheOthersCommitAnEntry() {
    answer(20);
    assertThat(rig.isStateDiscarded).isFalse();
    assertThat(rig.sent)
        .contains(new Message.TimeRequest(1))
        .noneMatch(Message.PullSnapshot.class::isInstance);

    answer(21);

    assertThat(rig.isStateDiscarded).isTrue();
    assertThat(rig.failure).hasMessageContaining("Start the node again");
  }

  @Test
  void stateStaysWhileTheOthersCommitNothing() {
    for (int i = 0; i <= 300; i++) {
      answer(20);
    }

    assertThat(rig.isStateDiscarded).isFalse();
    assertThat(rig.node().snapshotObstacle())
        .extracting(SnapshotObstacle::kind)
        .isEqualTo(SnapshotObstacle.Kind.NO_MAJORITY);
  }

  @Test
  void entryThatThisNodeHoldsProvesNothing() {
    answer(1);
    answer(2);

    assertThat(rig.isStateDiscarded).isFalse();
  }

  @Test
  void stateStaysIfSpaceWasFreed() {
    answer(20);
    rig.hasRoom = true;
    offer();

    answer(21);

    assertThat(rig.isStateDiscarded).isFalse();
    assertThat(rig.sent).anyMatch(Message.PullSnapshot.class::isInstance);
  }

  @Test
  void stateThatWasPutAsideNeedsTheSameProofButNoRestart() {
    rig = new NodeRig(3).withLogTerms(1, 1).withApplied(StateMachine.LOST, 0).start();
    rig.hasRoom = false;
    rig.hasStateAside = true;
    offer();
    answer(20);
    assertThat(rig.hasRoom).isFalse();

    answer(21);
    offer();

    assertThat(rig.failure).isNull();
    assertThat(rig.sent).anyMatch(Message.PullSnapshot.class::isInstance);
  }

  @Test
  void requestWaitsUntilItsTermIsDurable() {
    rig.receive(2, new Message.Heartbeat(2, 0, 0));

    rig.node().tick();
    assertThat(rig.sent).noneMatch(Message.ReadIndexRequest.class::isInstance);
    runAll(rig.logWork);
    rig.node().tick();

    assertThat(rig.sent).anyMatch(Message.ReadIndexRequest.class::isInstance);
  }

  private void offer() {
    rig.receive(2, new Message.InstallSnapshot(1, new SnapshotId(new NodeId(2), 9, 1, 1000, 0)));
    runAll(rig.snapshotWork);
  }

  private void answer(long commitIndex) {
    rig.receive(2, new Message.Heartbeat(1, 0, 0));
    rig.node().tick();
    Message.ReadIndexRequest request =
        (Message.ReadIndexRequest)
            rig.sent.stream()
                .filter(Message.ReadIndexRequest.class::isInstance)
                .findFirst()
                .orElseThrow();
    rig.receive(2, new Message.ReadIndexReply(1, request.requestId(), commitIndex, 0));
    runAll(rig.snapshotWork);
  }
}
