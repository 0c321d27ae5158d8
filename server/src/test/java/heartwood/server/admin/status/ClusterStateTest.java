package heartwood.server.admin.status;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Configuration;
import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import heartwood.server.report.ClusterMember.Vote;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

class ClusterStateTest {
  private static final NodeId OLD = new NodeId(1);
  private static final NodeId NEW = new NodeId(2);

  private static Member member(NodeId node) {
    return new Member(node, "127.0.0.1", 7000 + node.number(), 0, 7200 + node.number(), 0);
  }

  /** Whoever waits for the new voter and then stops the old one would stop the cluster for good. */
  @Test
  void newVoterIsShownAsJoiningUntilJointConsensusEnds() {
    Configuration alone = Configuration.of(List.of(member(OLD)));
    Configuration joint = alone.withLearner(member(NEW), true).enterJoint(Set.of(OLD, NEW));

    assertThat(ClusterState.vote(NEW, joint)).isEqualTo(Vote.JOINING);
    assertThat(ClusterState.vote(OLD, joint)).isEqualTo(Vote.VOTER);
    assertThat(ClusterState.vote(NEW, joint.leaveJoint())).isEqualTo(Vote.VOTER);
  }
}
