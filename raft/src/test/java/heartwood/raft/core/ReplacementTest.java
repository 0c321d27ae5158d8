package heartwood.raft.core;

import static heartwood.raft.core.TestNode.node;
import static heartwood.raft.core.TestNode.nodes;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.core.Effect.ProposalRejected.Reason;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.Member;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A new node takes the place of node 3, which has lost its disk. */
class ReplacementTest {
  private static final int TIMEOUT = TestNode.OPTIONS.electionTimeoutTicks();

  private final TestCluster cluster = new TestCluster(3, 2);

  @BeforeEach
  void loseNode3() {
    cluster.elect(1);
    cluster.isolate(3);
    cluster.tick(TIMEOUT);
  }

  @Test
  void theSilentVoterLeavesWhenTheNewNodeVotes() {
    assertThat(replace(4, "host3")).isNull();
    assertThat(configuration().voters()).isEqualTo(nodes(1, 2, 3));

    cluster.tick(10 * TIMEOUT);

    assertThat(configuration().members())
        .map(Member::id)
        .containsExactly(node(1), node(2), node(4));
    assertThat(configuration().voters()).isEqualTo(nodes(1, 2, 4));
  }

  @Test
  void aMemberThatAnswersIsNotReplaced() {
    assertThat(replace(4, "host2")).isEqualTo(Reason.MEMBER_ALREADY);
  }

  @Test
  void anUnfinishedLearnerIsDiscardedAndItsLateRequestIsRefused() {
    cluster.isolate(1, 2);
    assertThat(replace(4, "host3")).isNull();
    cluster.tick(TIMEOUT);
    assertThat(replace(5, "host3")).isNull();
    cluster.tick(TIMEOUT);

    assertThat(replace(4, "host3")).isEqualTo(Reason.MEMBER_ALREADY);
    assertThat(configuration().learners()).isEqualTo(nodes(5));
  }

  @Test
  void theNumberOfARemovedNodeIsNotGivenAgain() {
    cluster.isolate(1, 2);
    assertThat(replace(4, "host3")).isNull();
    cluster.tick(TIMEOUT);

    assertThat(cluster.change(1, new MembershipChange.Remove(node(4)))).isNull();
    cluster.tick(TIMEOUT);

    assertThat(cluster.core(2).configuration().nextNumber()).isEqualTo(5);
  }

  @Test
  void anOperatorsAdditionRemovesNoMemberAndKeepsTheOldEncoding() {
    assertThat(cluster.change(1, new MembershipChange.Add(at(4, "host3"), true))).isNull();
    cluster.tick(10 * TIMEOUT);

    assertThat(configuration().voters()).isEqualTo(nodes(1, 2, 3, 4));
    assertThat(ConfigurationCodec.encode(configuration())[0]).isEqualTo((byte) 2);
  }

  private @Nullable Reason replace(int number, String host) {
    return cluster.change(1, new MembershipChange.Replace(at(number, host)));
  }

  private static Member at(int number, String host) {
    return new Member(node(number), host, 0, 0, 0, 0);
  }

  private Configuration configuration() {
    return cluster.core(1).configuration();
  }
}
