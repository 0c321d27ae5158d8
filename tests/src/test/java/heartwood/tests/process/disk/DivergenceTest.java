package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Applied;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node whose state is not what the log makes of it is found, and stays away (DESIGN §8). */
@Tag("slow")
@Tag("long")
class DivergenceTest {

  @Test
  void divergedNodeStopsAndDoesNotRestartWithThatState() throws IOException {
    TestLog.current()
        .allowErrors(
            "state differs from another", "node failed, stopping", "node stopped after a failure");
    try (LocalCluster cluster = LocalCluster.of(3)) {
      set(cluster, "before");
      int victim = cluster.follower();
      cluster.stop(victim);
      falsify(cluster, victim);

      cluster.launch(victim);
      cluster.awaitExit(victim);
      assertThat(cluster.log(victim))
          .contains("the state of n" + victim + " differs from that of a majority");
      set(cluster, "after");

      cluster.launch(victim);
      cluster.awaitExit(victim);
      assertThat(cluster.log(victim)).contains("the state cannot be used");
    }
  }

  private static void set(LocalCluster cluster, String key) throws IOException {
    try (RawConnection client = cluster.connect(cluster.awaitLeader())) {
      assertThat(client.call("SET", key, "value")).isEqualTo(new Reply.SimpleString("OK"));
    }
  }

  /** As if one row had become another when it was applied. */
  private static void falsify(LocalCluster cluster, int node) {
    try (StateDirectory directory =
            StateDirectory.open(cluster.directory(node).resolve("state"), LmdbOptions.forState());
        LmdbTables tables = directory.openTables()) {
      Applied found = VersionedStore.appliedOf(tables);
      VersionedStore.initialize(
          tables,
          new Applied(
              found.index(),
              found.term(),
              found.revision(),
              found.stamp(),
              found.digest() ^ 1,
              found.configuration()));
    }
  }
}
