package heartwood.tests.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tools.proxy.FaultProxy;
import heartwood.tools.proxy.LinkCondition;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Clients wait at a follower's proxy port, and the leader's replies to them are lost. */
@Tag("slow")
@Tag("long")
class LostWaitRepliesTest {

  @ParameterizedTest(name = "the leader is killed: {0}")
  @ValueSource(booleans = {true, false})
  void servedClientsGetTheirRepliesAndOthersStayBlocked(boolean isKilled, @TempDir Path directory)
      throws IOException {
    ClusterLayout layout = ClusterLayout.mapped(directory, 3);
    try (FaultProxy proxy = new FaultProxy(1)) {
      for (MemberAddress member : layout.members()) {
        proxy.listen(member.id(), member.peerPort(), layout.peerPort(member.id()));
      }
      try (LocalCluster cluster = layout.withOwnElections().start()) {
        cluster.awaitVersion();
        loseReplies(cluster, proxy, isKilled);
      }
    }
  }

  private static void loseReplies(LocalCluster cluster, FaultProxy proxy, boolean isKilled)
      throws IOException {
    int leader = cluster.awaitLeader();
    int home = leader % 3 + 1;
    int port = cluster.address(home).proxyPort();
    try (RawConnection served = begin(port, "BLPOP", "first", "0");
        RawConnection unserved = begin(port, "BLPOP", "second", "0");
        RawConnection reader = begin(port, "XREAD", "BLOCK", "0", "STREAMS", "news", "$");
        RawConnection atHome = RawConnection.open(port);
        RawConnection atLeader = cluster.connect(leader)) {
      cluster.awaitInfo(leader, "clients", "blocked_clients", "3");
      atHome.call("XLEN", "news"); // Runs after the reader's first read, which resolves the $.
      // The leader may send that reply before the resolved id. A second reply follows both.
      atHome.call("XLEN", "news");

      proxy.set(leader, home, LinkCondition.CLOGGED);
      atLeader.call("RPUSH", "first", "a");
      atLeader.call("XADD", "news", "1", "f", "v");
      proxy.set(home, leader, LinkCondition.CUT);
      if (isKilled) {
        cluster.kill(leader);
      }
      proxy.heal();

      assertThat(Replied.texts(served.receive())).containsExactly("first", "a");
      assertThat(Replied.elements(reader.receive())).hasSize(1);
      atHome.call("RPUSH", "second", "b");
      assertThat(Replied.texts(unserved.receive())).containsExactly("second", "b");
    }
  }

  private static RawConnection begin(int port, String... command) throws IOException {
    RawConnection connection = RawConnection.open(port);
    connection.send(command);
    connection.flush();
    return connection;
  }
}
