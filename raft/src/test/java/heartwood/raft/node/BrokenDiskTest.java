package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.LogException;
import heartwood.raft.log.MemoryLog.Fault;
import heartwood.raft.node.NodeRig.TestProposal;
import org.junit.jupiter.api.Test;

/** A disk that can no longer be written stops its node, and only that node. */
class BrokenDiskTest {
  @Test
  void leaderWithAFullDiskTransfersLeadershipBeforeItStops() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each full = cluster.leader();
    long term = full.node().core().currentTerm();
    full.log.failNextWrite(Fault.FULL);

    boolean executed = cluster.write(20);
    cluster.tick(1);
    RigCluster.Each next = cluster.leader();

    // Thanks to the others' disks, and reported before the node stops.
    assertThat(executed).isTrue();
    assertThat(full.failure).isInstanceOf(LogException.Full.class);
    assertThat(next.node().core().currentTerm()).isEqualTo(term + 1);
    assertThat(next.roles).doesNotContain("PRE_CANDIDATE/" + term); // No election by timeout.
  }

  @Test
  void messagesThatDependOnAFailedWriteAreNotSent() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each broken = cluster.otherThan(cluster.leader());
    broken.log.failNextWrite(Fault.BEFORE_COMMIT);
    cluster.stall(cluster.otherThan(cluster.leader(), broken).id.number());

    assertThat(cluster.write(20)).isFalse(); // Only the leader's disk would have had it.
    assertThat(broken.failure).isInstanceOf(LogException.class);
  }

  @Test
  void aLeaderWithoutASuccessorStopsAtOnce() {
    RigCluster cluster = new RigCluster(1);
    RigCluster.Each alone = cluster.leader();
    alone.log.failNextWrite(Fault.FULL);
    TestProposal proposal = new TestProposal();

    alone.node().propose(proposal);
    cluster.runOn();

    assertThat(alone.failure).isInstanceOf(LogException.Full.class);
    assertThat(proposal.outcomes).containsExactly("unknown");
  }

  @Test
  void anIsolatedLeaderStopsAfterAnElectionTimeout() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each full = cluster.leader();
    full.log.failNextWrite(Fault.FULL);
    for (int number = 1; number <= 3; number++) {
      if (number != full.id.number()) {
        cluster.stall(number);
      }
    }

    assertThat(cluster.write(30)).isFalse();

    assertThat(full.failure).isInstanceOf(LogException.Full.class);
  }

  @Test
  void leaderTransfersLeadershipBeforeStoppingForOtherFailures() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each leader = cluster.leader();
    long term = leader.node().core().currentTerm();

    leader.node().fail(new IllegalStateException("the state cannot go on"));
    cluster.runOn();

    RigCluster.Each next = cluster.leader();
    assertThat(next.node().core().currentTerm()).isEqualTo(term + 1);
    assertThat(next.roles).doesNotContain("PRE_CANDIDATE/" + term);
  }

  @Test
  void nodeWithANearlyFullDiskIsNotChosenAsSuccessor() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each leader = cluster.leader();
    RigCluster.Each low = cluster.otherThan(leader);
    low.node().setDiskLow(true);

    leader.node().transferLeadership(low.id);
    cluster.tick(15);
    assertThat(leader.node().isLeader()).isTrue();
    // The transfer was given up, and the leader goes on.
    assertThat(leader.node().hasProposalSlot()).isTrue();

    low.node().setDiskLow(false);
    leader.node().transferLeadership(low.id);
    cluster.tick(2);
    assertThat(low.node().isLeader()).isTrue();
  }

  @Test
  void aNodeWithANearlyFullDiskLeadsIfNoOtherCan() {
    RigCluster cluster = new RigCluster(3);
    RigCluster.Each leader = cluster.leader();
    for (int number = 1; number <= 3; number++) {
      cluster.node(number).node().setDiskLow(true);
    }

    leader.kill();

    assertThat(cluster.leader()).isNotSameAs(leader);
  }
}
