package heartwood.server.cluster.founding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.cluster.founding.Answer.Failed.Port;
import heartwood.server.cluster.founding.Answer.Running;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which clusters are rivals. Each letter is a host. */
class RivalsTest {
  private static final long SHOP = ClusterIds.founded(1, 0);
  private static final long NEW_SHOP = ClusterIds.founded(1, -1);
  private static final long BLOG = ClusterIds.founded(2, 0);
  private static final Rivals.Verdict CLEAR =
      new Rivals.Verdict(true, false, null, List.of(), List.of());
  private static final Answer SILENT = new Answer.Failed("timed out", Port.OPEN);
  private static final Answer REFUSED = new Answer.Failed("refused", Port.CLOSED);

  private final Running restored = node(NEW_SHOP, "a", "a", "abc");

  @Test
  void cloneWithTheNameOfALiveMemberIsNoRival() {
    assertThat(ask(restored, "b", node(SHOP, "bac", "abc", "abc"))).isEqualTo(CLEAR);
  }

  @Test
  void answerOfAnotherNodeThanTheOneDialledIsIgnored() {
    assertThat(ask(restored, "b", node(SHOP, "c", "abc", "abc"))).isEqualTo(CLEAR);
  }

  @Test
  void unrelatedClusterAtTwoDeadAddressesOnlyCausesAWarning() {
    assertThat(ask(node(SHOP, "a", "abcde", "abcde"), "d", node(BLOG, "d", "dex", "dex")))
        .isEqualTo(new Rivals.Verdict(true, false, null, List.of(), peers("d")));
  }

  @Test
  void promotedStandbyCausesNoWarning() {
    Running voter = withVoters(node(SHOP, "a", "abcl", "abc"), "abc", false);

    assertThat(ask(voter, "l", node(BLOG, "l", "l", ""))).isEqualTo(CLEAR);
  }

  @Test
  void rivalHoldsANodeBackUntilHalfOfItsVotersAnswerOrAreLinkedAsOurs() {
    Running old = node(SHOP, "c", "abc", "abc");
    Running second = node(NEW_SHOP, "b", "ab", "abc");

    assertThat(round(new Rivals(), restored, REFUSED, old).mayServe()).isFalse();
    assertThat(round(new Rivals(), restored, second, old))
        .matches(verdict -> verdict.mayServe() && verdict.split() != null);
    assertThat(ask(node(NEW_SHOP, "ab", "ab", "abc"), "c", old).mayServe()).isTrue();
  }

  @Test
  void rivalThatIsStillLinkedToAnAddressThatHasMovedKeepsItsMajority() {
    Running second = node(NEW_SHOP, "b", "ab", "abc");

    assertThat(round(new Rivals(), restored, second, node(SHOP, "cb", "abc", "abc")).mayServe())
        .isFalse();
  }

  @Test
  void cloneDoesNotWaitForAFrozenMemberOfItsSource() {
    assertThat(round(new Rivals(), restored, node(SHOP, "bac", "abc", "abc"), SILENT))
        .isEqualTo(CLEAR);
  }

  @Test
  void oneStaleListOfVotersDoesNotMakeARivalPowerless() {
    Running stale = node(SHOP, "b", "ab", "abc");

    assertThat(round(new Rivals(), restored, stale, REFUSED).mayServe()).isTrue();
    assertThat(round(new Rivals(), restored, stale, node(SHOP, "c", "abc", "abc")).mayServe())
        .isFalse();
  }

  @Test
  void rivalThatKnowsNoVotersOrOneAddressTwiceMayHaveAMajority() {
    assertThat(ask(restored, "b", node(SHOP, "b", "", "abc")).mayServe()).isFalse();
    assertThat(ask(restored, "b", node(SHOP, "b", "aabc", "abc")).mayServe()).isFalse();
  }

  @Test
  void powerlessRivalDoesNotHideAThirdCluster() {
    Rivals.Verdict verdict =
        round(new Rivals(), restored, node(SHOP, "b", "ab", "abc"), node(BLOG, "c", "c", "abc"));

    assertThat(verdict.mayServe()).isFalse();
    assertThat(requireNonNull(verdict.split()).text()).contains("Cluster B on c:1");
  }

  @Test
  void silentPeerWithAnOpenPortCostsOneMoreRound() {
    Rivals rivals = new Rivals();

    assertThat(round(rivals, restored, SILENT, REFUSED))
        .isEqualTo(new Rivals.Verdict(false, true, null, List.of(), List.of()));
    assertThat(round(rivals, restored, SILENT, REFUSED)).isEqualTo(CLEAR);
  }

  @Test
  void nodeOfAServingClusterStartsAfterOneRoundBesideASilentPeer() {
    Running own = node(SHOP, "a", "abc", "abc");
    Running standby = withVoters(node(SHOP, "a", "abc", ""), "bc", false);
    Running serving = withVoters(node(SHOP, "b", "abc", "abc"), "abc", true);
    Running olderRelease = new Running(SHOP, address("b"), 0, false, null);

    assertThat(round(new Rivals(), own, serving, SILENT)).isEqualTo(CLEAR);
    assertThat(round(new Rivals(), own, olderRelease, SILENT)).isEqualTo(CLEAR);
    assertThat(round(new Rivals(), standby, serving, SILENT)).isEqualTo(CLEAR);
  }

  @Test
  void peersThatAreStoppedOrUnreachableCostNoFurtherRound() {
    assertThat(round(new Rivals(), restored, REFUSED, new Answer.Failed("timed out")))
        .isEqualTo(CLEAR);
  }

  @Test
  void learnerOfAClusterWithARivalHoldsBackToo() {
    assertThat(ask(node(SHOP, "l", "abcl", ""), "a", restored).mayServe()).isFalse();
  }

  @Test
  void olderReleaseOnlyCausesAWarningAndOnlyUnderTheSameName() {
    assertThat(ask(restored, "b", new Running(SHOP, address("b"), 0, false, null)))
        .isEqualTo(new Rivals.Verdict(true, false, null, peers("b"), List.of()));
    assertThat(ask(restored, "b", new Running(BLOG, address("b"), 0, false, null)))
        .isEqualTo(CLEAR);
  }

  @Test
  void stepsIncludeASilentMemberAndAnotherName() {
    Split split = requireNonNull(ask(restored, "b", node(BLOG, "b", "abc", "abc")).split());

    assertThat(split.text())
        .contains(
            "Cluster B on b:1 and c:1 holds its clients back (keys: 5, last write: 1970-01-01T00:00:09Z");
    assertThat(split.remedy())
        .contains("To keep cluster A, stop b:1 and c:1,", "with the cluster-id of cluster A");
  }

  private static Rivals.Verdict ask(Running own, String host, Running answer) {
    Answer received = ProbeFormat.decodeAnswer(ProbeFormat.encode(answer));
    return new Rivals().onRound(own, Map.of(address(host).peer(), received), 0);
  }

  private static Rivals.Verdict round(Rivals rivals, Running own, Answer ofB, Answer ofC) {
    Map<PeerAddress, Answer> answers = new LinkedHashMap<>();
    answers.put(address("b").peer(), ofB);
    answers.put(address("c").peer(), ofC);
    return rivals.onRound(own, answers, 0);
  }

  private static Running withVoters(Running node, String voters, boolean isServing) {
    Side was = requireNonNull(node.side());
    Side side =
        new Side(
            was.members(), peers(voters), was.peers(), was.linked(), Map.of(), isServing, 0, 0, "");
    return new Running(node.clusterId(), node.address(), 0, false, side);
  }

  /** A starting node on the first of the linked hosts. */
  private static Running node(long id, String linked, String members, String peers) {
    Side side =
        new Side(
            peers(members),
            peers(members),
            peers(peers),
            peers(linked),
            Map.of(),
            false,
            9000,
            5,
            "/data");
    return new Running(id, address(linked.substring(0, 1)), 0, false, side);
  }

  private static List<PeerAddress> peers(String hosts) {
    return hosts.chars().mapToObj(host -> address(Character.toString(host)).peer()).toList();
  }

  private static MemberAddress address(String host) {
    return new MemberAddress(1, host, 0, 0, 1, 0);
  }
}
