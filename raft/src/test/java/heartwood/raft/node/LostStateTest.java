package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** A node that has lost its state but not its log recovers with a snapshot of its leader. */
class LostStateTest {
  private static final int ENTRIES = 10;

  @Test
  void nodeWithoutStateInstallsTheLeadersSnapshot() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each follower = cluster.otherThan(leader);

    follower.restartWithoutState();
    assertThat(follower.log.lastIndex()).as("nothing is cut").isEqualTo(leader.log.lastIndex());
    cluster.tick(50);

    assertThat(follower.appliedIndex()).isEqualTo(leader.appliedIndex());
    assertThat(follower.applied).as("by the snapshot, not from the log").isEmpty();
    cluster.writeAll(3);
    cluster.tick(5);
    assertThat(follower.appliedIndex()).isEqualTo(leader.appliedIndex());
    assertThat(follower.applied).hasSize(3);
  }

  @Test
  void aNodeWithoutAStateRecoversEvenIfLogsAreCompacted() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each follower = cluster.otherThan(leader);
    follower.log.compact(7);

    follower.restartWithoutState();
    cluster.tick(50);

    assertThat(follower.appliedIndex()).isEqualTo(leader.appliedIndex());
  }

  /** The snapshot was installed twice: simulation, mode core, seed 1026865. */
  @Test
  void anInstalledSnapshotIsNotRequestedAgain() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each lost = cluster.otherThan(cluster.leader());
    lost.restartWithoutState();

    while (lost.appliedIndex() == StateMachine.LOST) {
      assertThat(lost.node().wantsSnapshot(lost.log.lastIndex())).isTrue();
      cluster.tick(1);
    }

    assertThat(lost.node().wantsSnapshot(lost.appliedIndex())).isFalse();
  }

  @Test
  void entriesCommittedInTheMeantimeAreAppliedAfterTheSnapshot() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each lost = cluster.otherThan(leader);
    cluster.holdBackSnapshots(true);
    lost.restartWithoutState();
    cluster.tick(10);

    cluster.writeAll(ENTRIES);
    assertThat(lost.appliedIndex()).isEqualTo(StateMachine.LOST);

    cluster.holdBackSnapshots(false);
    cluster.tick(200);
    assertThat(lost.appliedIndex()).isEqualTo(leader.appliedIndex());
  }

  /** Otherwise no node could be elected, because the one without a state cannot lead. */
  @Test
  void nodeWithStateIsElectedDespiteMissingNewerEntries() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each lost = cluster.otherThan(leader);
    RigCluster.Each third = cluster.otherThan(leader, lost);
    cluster.holdBackSnapshots(true);
    lost.restartWithoutState();
    cluster.tick(10);
    cluster.cutOff(third.id.number());
    // This entry reaches the node without a state.
    leader.node().propose(new NodeRig.TestProposal());
    cluster.runOn();

    leader.kill();
    cluster.heal();
    assertThat(cluster.electedWithin(300)).isSameAs(third);

    cluster.holdBackSnapshots(false);
    cluster.tick(1100); // It waits this long for the snapshot that it was offered first.
    assertThat(cluster.leader()).isSameAs(third);
    assertThat(cluster.write(50)).isTrue();
    cluster.tick(50);
    assertThat(lost.appliedIndex()).isEqualTo(third.appliedIndex());
  }

  /**
   * The node with a state does not know how far it is committed. It could only learn that from an
   * acknowledgement of the other node, which accepts no entries before it has a state.
   */
  @Test
  void twoNodesThatNeedEachOtherRecover() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each lost = cluster.otherThan(leader);
    RigCluster.Each third = cluster.otherThan(leader, lost);
    cluster.writeAll(ENTRIES);
    cluster.tick(5);
    lost.log.compact(lost.appliedIndex());
    third.forgetCommitIndex();
    leader.kill();
    third.kill();
    lost.restartWithoutState();

    third.restart();
    cluster.tick(300);

    assertThat(third.node().isLeader()).isTrue();
    assertThat(lost.appliedIndex()).isEqualTo(third.appliedIndex());
    assertThat(cluster.write(50)).isTrue();
  }

  @Test
  void aNodeWithoutAStateVotesButDoesNotLead() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each lost = cluster.otherThan(leader);
    RigCluster.Each other = cluster.otherThan(leader, lost);
    leader.kill();
    other.kill();

    lost.roles.clear();
    lost.restartWithoutState();
    cluster.tick(200);
    assertThat(lost.roles).noneMatch(role -> role.contains("CANDIDATE"));

    other.restart();
    assertThat(cluster.leader()).isSameAs(other);
    cluster.tick(100);
    assertThat(lost.appliedIndex()).isEqualTo(other.appliedIndex());

    other.kill();
    leader.restart();
    cluster.tick(200); // Once it has a state it may lead again.
    assertThat(cluster.write(100)).isTrue();
  }

  @Test
  void aSnapshotThatEndsBeforeTheLogBeginsIsNotPulled() {
    RigCluster cluster = RigCluster.written(ENTRIES);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each follower = cluster.otherThan(leader);
    follower.log.compact(7);
    follower.restartWithoutState();

    assertThat(follower.node().wantsSnapshot(6)).isFalse();
    assertThat(follower.node().wantsSnapshot(7)).isTrue();
  }
}
