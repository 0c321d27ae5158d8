package heartwood.server.cluster.founding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.MalformedException;
import heartwood.raft.message.NodeId;
import heartwood.server.cluster.founding.Answer.Empty;
import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.cluster.founding.FoundingRecord.Founder;
import heartwood.server.config.Directives;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import org.junit.jupiter.api.Test;

class FoundingTest {
  private static final long NAME = 7;
  private static final long RANDOM = 5L << 32;
  private static final long CLUSTER = RANDOM | NAME;
  private static final Founder A = founder("a", 1);
  private static final Founder B = founder("b", 2);
  private static final Founder C = founder("c", 3);
  private static final FoundingRecord RECORD = new FoundingRecord(CLUSTER, List.of(A, B, C));
  private static final List<PeerAddress> PEERS = List.of(peer(A), peer(B), peer(C));

  private Founding founding = new Founding(PEERS, OptionalLong.empty());

  @Test
  void theFirstPeerActivatesARecordOnlyWhenAllHavePreparedIt() {
    assertThat(decide(empty(A), empty(B), empty(C))).isEqualTo(new Step.Prepare(empty(A, RECORD)));
    assertThat(decide(empty(B), empty(A, RECORD), empty(C)))
        .isEqualTo(new Step.Prepare(empty(B, RECORD)));
    assertWaits(decide(empty(A, RECORD), empty(B, RECORD), empty(C)), "c:1 has not agreed");
    assertThat(decide(empty(A, RECORD), empty(B, RECORD), empty(C, RECORD)))
        .isEqualTo(new Step.Activate(identity(1, A), RECORD.configuration()));
  }

  @Test
  void aMajorityOfEmptyPeersFoundsNothing() {
    assertWaits(decide(empty(A), empty(B), new Answer.Failed("refused")), "missing: c:1 (refused)");
  }

  @Test
  void anEmptyNodeWaitsBesideAClusterWithoutALeader() {
    assertWaits(decide(empty(A), empty(B), running(C, CLUSTER, 0)), "data on c:1");
  }

  @Test
  void aWipedFounderAsksForANewNumber() {
    Founder wiped = founder("a", 9);

    assertThat(decide(empty(wiped), running(B, CLUSTER, 0), running(C, CLUSTER, 4)))
        .isEqualTo(
            new Step.Join(
                peer(C), new Probe.Join(CLUSTER, new NodeId(4), A.address()), identity(4, wiped)));
  }

  @Test
  void aFounderTakesItsPlaceInAnOlderRecordThatAPeerHasActivated() {
    Founder wiped = founder("a", 9);
    FoundingRecord newer = new FoundingRecord(NAME, List.of(wiped, B, C));
    Step.Prepare second = (Step.Prepare) decide(empty(C, RECORD), empty(wiped, newer), empty(B));

    assertThat(decide(second.state(), empty(wiped, newer), running(B, CLUSTER, 0)))
        .isEqualTo(new Step.Activate(identity(3, C), RECORD.configuration()));
  }

  @Test
  void aRecordForAnotherListOfPeersIsNotPrepared() {
    FoundingRecord shorter = new FoundingRecord(CLUSTER, List.of(A, B));

    assertWaits(decide(empty(B), empty(A, shorter), empty(C)), "the same cluster-peers");
  }

  @Test
  void answersOfOtherNodesAndOtherClustersCountAsMissing() {
    assertWaits(decide(empty(A), empty(B), empty(B)), "c:1 (the node there is b:1)");
    assertWaits(decide(empty(A), empty(B), running(C, 8, 4)), "c:1 (it has another cluster-id)");
  }

  @Test
  void anExpectedIdentityForbidsFoundingAndChoosesTheCluster() {
    Running other = running(B, NAME, 9);
    assertWaits(decide(empty(A), other, running(C, CLUSTER, 4)), "different clusters");

    founding = new Founding(PEERS, OptionalLong.of(CLUSTER));

    assertWaits(decide(empty(A), empty(B), empty(C)), "cluster-expect-id forbids");
    assertThat(decide(empty(A), other, running(C, CLUSTER, 4)))
        .isInstanceOfSatisfying(
            Step.Join.class, join -> assertThat(join.leader()).isEqualTo(peer(C)));
  }

  @Test
  void anAnswerThatIsCutShortIsMalformed() {
    byte[] bytes = ProbeFormat.encode(empty(A, RECORD));

    assertThat(ProbeFormat.decodeAnswer(bytes)).isEqualTo(empty(A, RECORD));
    for (int length = 0; length < bytes.length; length++) {
      byte[] part = Arrays.copyOf(bytes, length);
      assertThatThrownBy(() -> ProbeFormat.decodeAnswer(part))
          .isInstanceOf(MalformedException.class);
    }
  }

  /** The answers are those of the other two peers, in their order. */
  private Step decide(Empty own, Answer first, Answer second) {
    List<PeerAddress> others =
        PEERS.stream().filter(each -> !each.equals(peer(own.self()))).toList();
    return founding.decide(own, Map.of(others.get(0), first, others.get(1), second), RANDOM);
  }

  private static void assertWaits(Step step, String reason) {
    assertThat(step)
        .isInstanceOfSatisfying(
            Step.Wait.class, wait -> assertThat(wait.reason()).contains(reason));
  }

  private static Founder founder(String host, long incarnation) {
    return new Founder(new MemberAddress(Directives.AUTO, host, 65_535, 0, 1, 0), incarnation);
  }

  private static PeerAddress peer(Founder founder) {
    return founder.address().peer();
  }

  private static Empty empty(Founder self, FoundingRecord... prepared) {
    return new Empty(NAME, self, List.of(prepared));
  }

  private static Running running(Founder at, long clusterId, int nextNumber) {
    return new Running(clusterId, at.address(), nextNumber, false, null);
  }

  private static NodeIdentity identity(int number, Founder directory) {
    return new NodeIdentity(CLUSTER, new NodeId(number), directory.incarnation());
  }
}
