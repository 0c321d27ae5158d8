package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.recovery.Recovery;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.SteadyFlags;
import heartwood.testsupport.Await;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Three voters, and a learner in another region that outlives them. */
@Tag("slow")
@Tag("long")
@SuppressWarnings("NullAway.Init") // JUnit sets the directory, and each test the address.
class StandbyTest {
  private static final int STANDBY = 4;

  @TempDir private Path directory;
  private MemberAddress address;

  @Test
  void standbyKnowsWhatItHasAndServesThatAloneAfterARecovery() throws ConfigException {
    try (LocalCluster voters = LocalCluster.of(3)) {
      ClusterLayout spare = ClusterLayout.of(STANDBY);
      address = spare.members().get(STANDBY - 1);
      spare.delete();
      voters.awaitVersion();
      try (ServerNode standby = start("rig")) {
        voters.call(1, "RAFT", "ADD", address.toString(), "LEARNER");
        voters.call(1, "SET", "kept", "1");
        requireRecoveryPointAfter(standby, System.currentTimeMillis());
        requireDeadVoterIsNamed(voters, standby);
      }
      voters.call(voters.awaitLeader(), "SET", "lost", "1");
      List.of(1, 2, 3).forEach(voters::kill);
      requireAdviceWithoutVoters();

      Recovery.of(config("rig")).carryOut("west");

      try (ServerNode promoted = start("west")) {
        assertThat(ask(promoted, "EXISTS kept")).isEqualTo("1");
        assertThat(ask(promoted, "EXISTS lost")).isEqualTo("0");
        assertThat(ask(promoted, "REPLICAOF NO ONE")).isEqualTo("OK");
        assertThat(ask(promoted, "SET new 1")).isEqualTo("OK");
        requireOldRegionStaysApart(voters, promoted);
      }
    }
  }

  /** No later write moves the point, so it takes a report of the leader. */
  private static void requireRecoveryPointAfter(ServerNode standby, long millis) {
    await(
        standby,
        "INFO raft",
        info ->
            Long.parseLong(info.replaceAll("(?s).*raft_recovery_point_ms:(\\d+).*", "$1"))
                > millis);
    await(standby, "RAFT EXPLAIN", text -> text.contains("n4 is a learner and lacks 0 entries"));
    await(standby, "RAFT MEMBERS", members -> !members.matches(".*match-index (0|-1)\\b.*"));
  }

  private static void requireDeadVoterIsNamed(LocalCluster voters, ServerNode standby) {
    int dead = voters.follower();
    voters.kill(dead);

    await(standby, "RAFT EXPLAIN", text -> text.contains("silent: n" + dead + " for "));
    assertThat(ask(standby, "RAFT MEMBERS"))
        .containsPattern("n" + dead + " vote voter leader 0 health (suspect|fail)");
  }

  private void requireAdviceWithoutVoters() throws ConfigException {
    try (ServerNode standby = start("rig")) {
      await(standby, "RAFT EXPLAIN", text -> text.contains("every write that was acknowledged"));
      assertThat(ask(standby, "RAFT EXPLAIN")).contains("n1, n2, n3", "run heartwood recover");
      assertThat(ask(standby, "RAFT MEMBERS").split("node n4", -1)[0])
          .contains("match-index -1")
          .doesNotContain("online", "match-index 0");
      assertThat(ask(standby, "REPLICAOF NO ONE")).startsWith("ERR").contains("heartwood recover");
    }
  }

  /** The old voters still list the standby's address, and connect to it. */
  private static void requireOldRegionStaysApart(LocalCluster voters, ServerNode promoted) {
    List.of(1, 2, 3).forEach(node -> voters.start(node));
    voters.call(1, "SET", "late", "1");
    Await.until(
        "the old cluster misses its learner",
        () -> Replied.text(voters.call(1, "RAFT", "EXPLAIN")).contains("silent: n4"));

    assertThat(voters.integer(1, "EXISTS", "new")).isZero();
    assertThat(ask(promoted, "EXISTS lost late")).isEqualTo("0");
    assertThat(ask(promoted, "RAFT STATUS")).contains("role leader", "members 1 ");
  }

  private ServerNode start(String clusterId) throws ConfigException {
    return ServerNode.start(config(clusterId), null, Clock.systemUTC());
  }

  private ServerConfig config(String clusterId) throws ConfigException {
    List<String> flags = new ArrayList<>(List.of(SteadyFlags.with("--dir", directory.toString())));
    flags.addAll(List.of("--cluster-id", clusterId, "--cluster-join", "yes"));
    flags.addAll(List.of("--node-id", "" + STANDBY, "--cluster-members", address.toString()));
    return ConfigReader.read(flags);
  }

  private static void await(ServerNode node, String command, Predicate<String> isWanted) {
    Await.until(() -> ask(node, command), () -> isWanted.test(ask(node, command)));
  }

  /** The reply of the proxy port, with spaces between the elements of an array. */
  private static String ask(ServerNode node, String command) {
    return flat(RawConnection.askAt(node.proxyPort(), command.split(" ", -1)));
  }

  private static String flat(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return String.join(" ", array.elements().stream().map(StandbyTest::flat).toList());
    }
    return Replied.plain(reply);
  }
}
