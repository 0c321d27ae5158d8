package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.rig.Ledger;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.IntConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/**
 * Followers that are away for longer than the log is kept come back through a snapshot (Raft §7),
 * while clients write.
 */
@Tag("slow")
@Tag("long")
@Order(1)
class SnapshotTest {
  private static final int WRITERS = 4;

  /** Values of this size, in so many keys: the log grows with each, the state only at first. */
  private static final int VALUE_BYTES = 256 * 1024;

  private static final int SMALL_STATE = 8;

  /** So many that a snapshot takes dozens of pieces: time enough to be killed among them. */
  private static final int LARGE_STATE = 128;

  /** Only the kill of a process can leave a piece half written. */
  private static final String PROCESSES = "processes";

  @AutoClose private LocalCluster cluster;

  @BeforeEach
  void start(TestInfo test) {
    ClusterLayout layout =
        ClusterLayout.of(3, "--log-max-bytes", "1mb", "--snapshot-max-rate", "4mb")
            .withOwnElections();
    cluster = (test.getTags().contains(PROCESSES) ? layout.asProcesses() : layout).start();
  }

  @Test
  void followerBehindTheCompactedLogCatchesUpBySnapshot() throws IOException {
    Ledger ledger = new Ledger(cluster, WRITERS, 1);
    try (ledger) {
      comeBackAfter(ledger, cluster::kill);
      comeBackAfter(ledger, cluster::stop);
    }
    ledger.check();
  }

  private void comeBackAfter(Ledger ledger, IntConsumer stop) throws IOException {
    ledger.awaitMore(100);
    int follower = cluster.follower();
    stop.accept(follower);
    outgrowLog(follower, SMALL_STATE);
    cluster.launch(follower);
    awaitCaughtUp(follower);
    ledger.awaitMore(100);
  }

  @Test
  @Tag(PROCESSES)
  void followerKilledDuringASnapshotTransferResumesIt() throws IOException {
    int follower = cluster.follower();
    cluster.kill(follower);
    outgrowLog(follower, LARGE_STATE);
    Ledger ledger = new Ledger(cluster, WRITERS, 2);
    try (ledger) {
      cluster.launch(follower);
      cluster.awaitLog(follower, "pulling snapshot"); // The kill would lose a queued line.
      Await.until("a piece of a snapshot", () -> incomingBytes(follower) > 0);
      cluster.kill(follower);
      assertThat(incomingBytes(follower))
          .as("bytes that were pulled")
          .isBetween(1L, (long) LARGE_STATE * VALUE_BYTES - 1);
      ledger.awaitMore(100);

      cluster.launch(follower);
      awaitCaughtUp(follower);
      requireResumed(follower);
      assertThat(incomingBytes(follower)).as("bytes left behind").isZero();
    }
    ledger.check();
  }

  @Test
  void snapshotTransferSurvivesTheDeathOfTheLeader() throws IOException {
    int follower = cluster.follower();
    cluster.kill(follower);
    outgrowLog(follower, LARGE_STATE);
    cluster.launch(follower);
    // The next leader keeps the entries after the snapshot only once it has heard of the pull.
    Await.until("pieces of a snapshot", () -> incomingBytes(follower) > 0);
    cluster.awaitTicks(follower, 110);
    Ledger ledger = new Ledger(cluster, WRITERS, 3);
    try (ledger) {
      ledger.awaitMore(20);
      int leader = cluster.awaitLeader();
      cluster.kill(leader);
      cluster.launch(leader);

      awaitCaughtUp(follower);
      requireResumed(follower);
      ledger.awaitMore(100);
    }
    ledger.check();
  }

  /** No snapshot is pulled from its beginning twice. While clients write, there may be several. */
  private void requireResumed(int node) {
    assertThat(ends(node, "pulling snapshot")).isNotEmpty().doesNotHaveDuplicates();
    assertThat(ends(node, "resuming snapshot")).isNotEmpty();
  }

  /** What follows these words, in each line of a node's log that has them. */
  private List<String> ends(int node, String words) {
    return cluster
        .log(node)
        .lines()
        .filter(line -> line.contains(words))
        .map(line -> line.substring(line.indexOf(words) + words.length()))
        .toList();
  }

  /** Writes until no running node's log reaches back to what a node that is away may hold. */
  private void outgrowLog(int away, int keyCount) throws IOException {
    int leader = cluster.awaitLeader();
    // Until the leader misses the node, it would stage a snapshot of the small state for it.
    cluster.awaitTicks(leader, 400);
    int other = 6 - leader - away;
    long lastOfAway = cluster.lastLogIndex(leader);
    String value = "v".repeat(VALUE_BYTES);
    try (RawConnection connection = cluster.connect(leader)) {
      for (int i = 0; i < keyCount; i++) {
        assertThat(connection.ask("SET", "large:" + i, value))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
      Await.until(
          () -> "logs begin behind " + lastOfAway + "\n" + cluster.describe(),
          () -> {
            assertThat(connection.ask("SET", "large:0", value))
                .isEqualTo(new Reply.SimpleString("OK"));
            return cluster.raft(leader, "first_log_index") > lastOfAway + 1
                && cluster.raft(other, "first_log_index") > lastOfAway + 1;
          });
    }
  }

  /** Waits until a node has applied what the leader had when the waiting began. */
  private void awaitCaughtUp(int node) {
    long wanted = cluster.raft(cluster.awaitLeader(), "applied_index");
    Await.until(
        () -> "node " + node + " applies " + wanted + "\n" + cluster.describe(),
        () -> cluster.raft(node, "applied_index") >= wanted);
  }

  /** What a node has received of a snapshot that it has not installed. */
  private long incomingBytes(int node) {
    try (Stream<Path> children = Files.list(cluster.directory(node).resolve("state"))) {
      long bytes = 0;
      for (Path child : children.toList()) {
        if (String.valueOf(child.getFileName()).startsWith("incoming-")) {
          bytes += Files.size(child.resolve("data.mdb"));
        }
      }
      return bytes;
    } catch (NoSuchFileException e) {
      return 0; // Just being made, or moved to where it is installed.
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
