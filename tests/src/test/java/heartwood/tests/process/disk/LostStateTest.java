package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.TestLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nodes that find no state they can use, and come back with that of the others. */
@Tag("slow")
@Tag("long")
class LostStateTest {
  private static final int KEYS = 200;

  @Test
  void nodeWithMissingOrUnreadableStateGetsASnapshot() throws IOException {
    TestLog.current().allowErrors("damaged state moved aside");
    try (LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start()) {
      int removed = cluster.follower();
      write(cluster, "first");
      cluster.kill(removed);
      Directories.delete(stateOf(cluster, removed));
      write(cluster, "second");
      cluster.launch(removed);
      cluster.awaitEqualStates();
      requireServed(cluster, removed, "second");

      int emptied = cluster.follower();
      cluster.kill(emptied);
      Files.write(dataOf(cluster, emptied), new byte[0]);
      cluster.launch(emptied);
      cluster.awaitEqualStates();
      requireServed(cluster, emptied, "second");

      int broken = cluster.awaitLeader();
      cluster.stop(broken);
      scribble(dataOf(cluster, broken));
      cluster.awaitLeader();
      write(cluster, "third");
      cluster.launch(broken);
      cluster.awaitEqualStates();
      requireServed(cluster, broken, "third");
      assertThat(stateOf(cluster, broken)).isDirectoryNotContaining("glob:**damaged-*");
    }
  }

  /**
   * Nobody has anything to give: it says so, serves nothing, and goes on once there is a leader.
   */
  @Test
  void aNodeWithoutAStateSaysWhatItWaitsFor() throws IOException {
    TestLog.current().allowErrors("damaged state moved aside");
    try (LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start()) {
      write(cluster, "first");
      int lost = cluster.follower();
      for (int node = 1; node <= 3; node++) {
        cluster.kill(node);
      }
      Directories.delete(stateOf(cluster, lost));

      cluster.launch(lost);
      cluster.awaitAllAnswering();
      assertThat(cluster.tryInfo(lost, "raft")).containsEntry("raft_state_lost", "1");
      assertThat(cluster.tryInfo(lost, "persistence")).containsEntry("loading", "1");
      try (RawConnection client = cluster.connectRedirect(lost)) {
        client.call("READONLY");
        assertThat(RawConnection.errorOf(client.call("GET", "key:1"))).startsWith("LOADING ");
        assertThat(client.call("RAFT", "EXPLAIN").toString())
            .contains("n" + lost + " has its log but no state, and waits for a leader");
      }
      cluster.kill(lost); // A lost state is lost at the next start too.
      cluster.launch(lost);

      for (int node = 1; node <= 3; node++) {
        if (node != lost) {
          cluster.launch(node);
        }
      }
      cluster.awaitEqualStates();
      requireServed(cluster, lost, "first");
      cluster.awaitInfo(lost, "raft", "raft_state_lost", "0");
      assertThat(cluster.tryInfo(lost, "persistence")).containsEntry("loading", "0");
    }
  }

  private static Path stateOf(LocalCluster cluster, int node) {
    return cluster.directory(node).resolve("state");
  }

  private static Path dataOf(LocalCluster cluster, int node) throws IOException {
    Path state = stateOf(cluster, node);
    return state.resolve(Files.readString(state.resolve("CURRENT")).strip()).resolve("data.mdb");
  }

  private static void write(LocalCluster cluster, String value) throws IOException {
    try (RawConnection client = cluster.connect(cluster.awaitLeader())) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "key:" + i, value)).isEqualTo(new Reply.SimpleString("OK"));
      }
    }
  }

  private static void requireServed(LocalCluster cluster, int node, String value)
      throws IOException {
    try (RawConnection client = cluster.connectRedirect(node)) {
      client.call("READONLY");
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("GET", "key:" + i)).isEqualTo(Reply.BulkString.utf8(value));
      }
    }
  }

  /** As a disk does that has lost its first pages. */
  private static void scribble(Path file) throws IOException {
    try (RandomAccessFile data = new RandomAccessFile(file.toFile(), "rw")) {
      data.write(new byte[2 * 4096]);
    }
  }
}
