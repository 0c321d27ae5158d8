package heartwood.server.founding;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.MemberAddress;
import heartwood.server.config.PeerAddress;
import heartwood.server.founding.Answer.Running;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests which clusters are rivals. Each letter is a host. */
class RivalsTest {
  private static final long SHOP = ClusterIds.founded(1, 0);
  private static final long NEW_SHOP = ClusterIds.founded(1, -1);
  private static final long BLOG = ClusterIds.founded(2, 0);
  private static final Rivals.Verdict CLEAR = new Rivals.Verdict(true, null, List.of());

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
  void unrelatedClusterAtTwoDeadAddressesIsNoRival() {
    assertThat(ask(node(SHOP, "a", "abcde", "abcde"), "d", node(BLOG, "d", "dex", "dex")))
        .isEqualTo(CLEAR);
  }

  @Test
  void learnerOfAClusterWithARivalHoldsBackToo() {
    assertThat(ask(node(SHOP, "l", "abcl", ""), "a", restored).mayServe()).isFalse();
  }

  @Test
  void olderReleaseOnlyCausesAWarningAndOnlyUnderTheSameName() {
    assertThat(ask(restored, "b", new Running(SHOP, address("b"), 0, false, null)))
        .isEqualTo(new Rivals.Verdict(true, null, peers("b")));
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
