package heartwood.server.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Member;
import heartwood.raft.message.NodeId;
import io.netty.util.NetUtil;
import java.net.InetAddress;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PeerAddressesTest {
  private static final Member PEER = member("n2.test");
  private static final InetAddress OLD = NetUtil.createInetAddressFromIpAddressString("127.0.0.2");
  private static final InetAddress NEW = NetUtil.createInetAddressFromIpAddressString("127.0.0.3");

  private final PeerAddresses addresses = new PeerAddresses();

  @Test
  void attemptsAlternateAndBeginWithTheResolver() {
    assertThat(attempts(PEER)).containsExactly(OLD, OLD, OLD);

    addresses.onHello(PEER, NEW);

    assertThat(attempts(PEER)).containsExactly(OLD, NEW, OLD);
    assertThat(addresses.choose(PEER, null, 0)).isEqualTo(NEW);
  }

  @Test
  void newLinkBeginsWithTheAddressThatWorkedLast() {
    addresses.onHello(PEER, NEW);
    addresses.onWelcome(PEER.id(), NEW);
    addresses.onHello(PEER, NEW);
    assertThat(attempts(PEER)).containsExactly(NEW, OLD, NEW);

    addresses.onWelcome(PEER.id(), OLD);
    assertThat(attempts(PEER)).containsExactly(OLD, NEW, OLD);
  }

  @Test
  void sourceStandsInOnlyForTheNameThatThePeerGave() {
    addresses.onHello(PEER, NEW);
    addresses.onHello(member("127.0.0.2"), NEW);

    assertThat(attempts(member("mistyped.test"))).containsOnly(OLD);
    assertThat(attempts(member("127.0.0.2"))).containsOnly(OLD);
  }

  private List<InetAddress> attempts(Member peer) {
    return IntStream.range(0, 3)
        .mapToObj(failures -> addresses.choose(peer, OLD, failures))
        .toList();
  }

  private static Member member(String host) {
    return new Member(new NodeId(2), host, 1, 2, 3, 4);
  }
}
