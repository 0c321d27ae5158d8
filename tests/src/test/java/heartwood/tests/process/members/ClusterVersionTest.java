package heartwood.tests.process.members;

import static heartwood.engine.version.ClusterVersion.FLOOR;
import static heartwood.engine.version.ClusterVersion.LATEST;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A cluster is born at the newest version that its founders accept, and that never falls. */
@Tag("slow")
class ClusterVersionTest {
  private static final String MAX = "cluster-version-max";
  private static final Reply OK = new Reply.SimpleString("OK");

  @Test
  @Tag("long")
  void twoOfThreeServeEveryCommandAndRefuseALatecomerThatIsHeldBack() {
    try (LocalCluster cluster = LocalCluster.firstOf(3, "--rollback-on-error", "scripts")) {
      cluster.start(2);
      int leader = cluster.awaitLeader();

      assertThat(cluster.integer(1, "LPUSH", "jobs", "a")).isEqualTo(1);
      assertThatThrownBy(() -> cluster.call(2, "EVAL", "redis.call('DEL','jobs') error('x')", "0"))
          .hasMessageContaining("ERR user_script");
      assertThat(cluster.integer(2, "LLEN", "jobs")).isEqualTo(1);
      cluster.awaitVersion();

      cluster.start(3, "--" + MAX, Integer.toString(FLOOR));
      cluster.awaitLog(leader, "Run CONFIG SET cluster-version-max 13 on n3");
      assertThat(cluster.raft(3, "raft_cluster_version")).isZero();

      cluster.call(3, "CONFIG", "SET", MAX, Integer.toString(LATEST));
      cluster.awaitVersion();
      cluster.awaitEqualStates();
    }
  }

  @Test
  @Tag("long")
  void versionRisesOnceAllNodesAcceptItAndNeverFalls() {
    try (LocalCluster cluster = LocalCluster.of(3, "--" + MAX, Integer.toString(FLOOR))) {
      for (int node = 1; node <= 3; node++) {
        cluster.awaitInfo(node, "raft", "raft_cluster_version", FLOOR);
        cluster.call(node, "CONFIG", "SET", MAX, Integer.toString(LATEST));
      }
      cluster.awaitVersion();

      int leader = cluster.awaitLeader();
      cluster.stop(leader);
      cluster.start(leader); // With the flag of its first start.
      cluster.awaitVersion();
      assertThat(cluster.call(leader, "SET", "k", "v")).isEqualTo(OK);
      cluster.awaitEqualStates();
    }
  }
}
