package heartwood.raft.core;

import static heartwood.raft.core.TestCluster.edge;
import static heartwood.raft.core.TestNode.node;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.BitSet;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Early elections in situations that have stalled or disrupted other Raft implementations. */
class EarlyFailoverTest {
  private static final int TIMEOUT = TestNode.OPTIONS.electionTimeoutTicks();
  private static final Input REFUSED = new Input.ConnectionRefused(node(1));

  /** See rabbitmq/ra#439. */
  @ParameterizedTest
  @ValueSource(ints = {4, 5, 6, 7})
  void aBareMajorityElectsItsOnlyCompleteLog(int ahead) {
    TestCluster cluster = ledByFirst(7);
    cluster.isolate(1, ahead);
    cluster.propose(1, 5);
    cluster.tick(2);
    List.of(1, 2, 3).forEach(cluster::kill);
    cluster.tick();
    cluster.heal();

    cluster.tell(cluster.others(1, 2, 3), REFUSED);
    cluster.tick(TIMEOUT);

    assertThat(cluster.leaders()).containsExactly(ahead);
  }

  /** See canonical/raft#279. */
  @Test
  void aVoterThatReturnsWithAnOldTermCompletesTheMajority() {
    TestCluster cluster = new TestCluster(4);
    cluster.kill(2);
    electFirst(cluster);
    cluster.kill(1);
    cluster.tick();
    cluster.tell(List.of(3, 4), REFUSED);
    cluster.tick(TIMEOUT);

    cluster.restart(2);

    assertThat(cluster.somebodyCommits(3 * TIMEOUT)).isTrue();
  }

  /** See hashicorp/raft#605. */
  @Test
  void aRestartedLeaderGetsTheVoteOfItsLastFollower() {
    TestCluster cluster = ledByFirst(3);
    cluster.kill(3);
    cluster.isolate(1);
    cluster.propose(1, 5);
    cluster.kill(1);
    cluster.tick();
    cluster.heal();
    cluster.tell(List.of(2), REFUSED);

    cluster.restart(1);

    assertThat(cluster.somebodyCommits(3 * TIMEOUT)).isTrue();
    assertThat(cluster.leaders()).containsExactly(1);
  }

  /** See etcd-io/raft#266. */
  @Test
  void aLeaderThatSendsButRefusesConnectionsIsReplaced() {
    TestCluster cluster = ledByFirst(3);
    BitSet links = new BitSet();
    List.of(edge(1, 2), edge(1, 3), edge(2, 3), edge(3, 2)).forEach(links::set);
    cluster.connect(links);

    for (int tick = 0; tick < 4 * TIMEOUT; tick++) {
      cluster.tell(List.of(2, 3), REFUSED);
      cluster.tick();
    }

    assertThat(cluster.leaders()).hasSize(1).doesNotContain(1);
  }

  /** See etcd-io/etcd#9563 and camunda/camunda#7175. */
  @Test
  void aRefusedFollowerAndARestartedOneKeepTheLeader() {
    TestCluster cluster = ledByFirst(3);
    long term = cluster.core(1).currentTerm();

    for (int tick = 0; tick < 3 * TIMEOUT; tick++) {
      cluster.restart(3);
      cluster.tell(List.of(2), REFUSED);
      cluster.tick();
    }

    assertThat(cluster.leaders()).containsExactly(1);
    assertThat(cluster.core(2).currentTerm()).isEqualTo(term);
  }

  /** See sofastack/sofa-jraft#25. */
  @Test
  void nobodyIsElectedWhileAnIsolatedLeaderMayHoldALease() {
    TestCluster cluster = ledByFirst(3);
    cluster.read(1, 1);
    cluster.tick(2);
    assertThat(cluster.readyRead(1)).isEqualTo(1);
    cluster.isolate(1);

    cluster.tell(List.of(2, 3), REFUSED);
    cluster.tick(TIMEOUT - 2);

    assertThat(cluster.leaders()).doesNotContain(2, 3);
    assertThat(cluster.somebodyCommits(2 * TIMEOUT)).isTrue();
  }

  /** See tikv/raft-rs#234. */
  @ParameterizedTest
  @ValueSource(ints = {2, 3})
  void aHandOverThatArrivesAfterTheRefusalElectsOneLeader(int successor) {
    TestCluster cluster = ledByFirst(3);
    cluster.transfer(1, successor);
    assertThat(cluster.core(1).mayHoldLease()).isFalse();
    cluster.kill(1);

    cluster.tell(List.of(2, 3), REFUSED);
    cluster.tick(TIMEOUT - 2);

    assertThat(cluster.leaders()).hasSize(1);
  }

  /** Messages take one tick here, so a round trip takes as long as a turn. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void votersThatNoticeAtDifferentTimesDoNotSplitTheVote(int lagTicks) {
    for (int first : List.of(2, 3)) {
      TestCluster cluster = ledByFirst(3);
      long term = cluster.core(1).currentTerm();
      cluster.kill(1);
      cluster.tick();

      cluster.tell(List.of(first), REFUSED);
      cluster.tick(lagTicks);
      cluster.tell(cluster.others(1, first), REFUSED);
      cluster.tick(TIMEOUT / 2);

      assertThat(cluster.leaders()).hasSize(1);
      assertThat(cluster.core(first).currentTerm()).isEqualTo(term + 1);
    }
  }

  private static TestCluster ledByFirst(int voterCount) {
    TestCluster cluster = new TestCluster(voterCount);
    electFirst(cluster);
    return cluster;
  }

  private static void electFirst(TestCluster cluster) {
    cluster.tell(List.of(1), new Input.AllowEarlyVotes());
    cluster.elect(1);
  }
}
