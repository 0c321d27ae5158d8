package heartwood.raft.node;

import static heartwood.raft.node.NodeRig.runAll;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.raft.message.SnapshotId;
import org.junit.jupiter.api.Test;

/** A log is due for compaction after the state has a snapshot, and before the core knows that. */
class CompactionTest {
  private static final long COMMIT_INDEX = 2;
  private static final long SNAPSHOT_INDEX = 20;
  private static final long MAX_LOG_BYTES = 200;

  @Test
  void compactionDuringAnInstallationKeepsUncommittedEntries() {
    NodeRig rig = new NodeRig(3).withLogTerms(1, 1, 1, 1, 1, 1, 1, 1).start(MAX_LOG_BYTES);
    rig.receive(3, new Message.Heartbeat(2, COMMIT_INDEX, 0));
    rig.receiveSnapshot(new SnapshotId(new NodeId(3), SNAPSHOT_INDEX, 2, 50, 0));
    runAll(rig.applyWork); // The log thread has yet to fit the log to the new state.
    assertThat(rig.durableIndex()).isEqualTo(SNAPSHOT_INDEX);
    assertThat(rig.node().core().commitIndex()).isEqualTo(COMMIT_INDEX);

    for (int i = 0; i < 100; i++) {
      rig.receive(3, new Message.Heartbeat(2, COMMIT_INDEX, 0));
      rig.node().tick();
      runAll(rig.snapshotWork);
    }

    assertThat(rig.log.baseIndex()).isEqualTo(COMMIT_INDEX);
    runAll(rig.logWork);
    assertThat(rig.node().core().baseIndex()).isEqualTo(SNAPSHOT_INDEX);
    assertThat(rig.failure).isNull();
  }
}
