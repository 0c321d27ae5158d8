package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LogSalvage;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Entries of a log that rot on a disk. */
@Tag("slow")
@Tag("long")
@Tag("disk")
class DamagedLogTest {
  private static final int NODES = 3;
  private static final int KEYS = 50;

  @AutoClose
  private final LocalCluster cluster = ClusterLayout.of(NODES).withOwnElections().start();

  @Test
  void nodeRepairsItsDamagedLogAndReachesTheSameState() throws IOException {
    int victim = cluster.follower();
    try (RawConnection client = cluster.connect(victim)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "key:" + i, "a-value-that-rots:" + i + ":"))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
    }
    cluster.awaitEqualStates();
    cluster.kill(victim);
    Path log = cluster.directory(victim).resolve("log");
    LmdbLogStore.open(log, LmdbOptions.forLog()).close(); // From the journal into LMDB.
    long lastIndex = lastIndex(log);
    damage(log.resolve("data.mdb"), "a-value-that-rots:7:");
    damage(log.resolve("data.mdb"), "a-value-that-rots:31:");

    cluster.start(victim);
    cluster.awaitEqualStates();

    cluster.awaitInfo(victim, "raft", "raft_log_damaged_entries", "0");
    assertThat(cluster.lastLogIndex(victim)).isGreaterThanOrEqualTo(lastIndex);
    cluster.kill(victim);
    try (LmdbLogStore mended = LmdbLogStore.open(log, LmdbOptions.forLog())) {
      mended.verify();
    }
    cluster.start(victim);
  }

  @Test
  void nodeThatLostItsJournalElectsNoLaggingNode() throws IOException {
    awaitRepairable(2);
    cluster.kill(3);
    write(1, "only-on-two-nodes");
    cluster.kill(2);
    cluster.kill(1);
    Files.write(cluster.directory(2).resolve("log/journal-0"), new byte[0]);

    cluster.launch(2);
    cluster.launch(3, "--leader-wait-ms", "1000");
    cluster.awaitAllAnswering();
    cluster.awaitLog(2, "repair started");
    assertThat(cluster.tryInfo(2, "raft")).containsEntry("raft_log_suspect", "1");
    try (RawConnection client = cluster.connect(3)) {
      assertThat(client.call("GET", "only-on-two-nodes")).isInstanceOf(Reply.SimpleError.class);
    }

    cluster.start(1);
    cluster.awaitEqualStates();
    try (RawConnection client = cluster.connect(2)) {
      cluster.awaitServing(client);
      assertThat(client.call("EXISTS", "only-on-two-nodes")).isEqualTo(new Reply.IntegerReply(1));
    }
  }

  @Test
  void logThatStaysUnreadableIsRepairedWhileAnotherNodeLeads() throws IOException {
    int victim = cluster.follower();
    awaitRepairable(victim);
    cluster.kill(victim);
    Path log = cluster.directory(victim).resolve("log");
    Files.delete(log.resolve("data.mdb"));
    Files.createDirectory(log.resolve("data.mdb")); // It opens, but each read fails.
    write(cluster.awaitLeader(), "without-the-victim");

    cluster.start(victim);

    cluster.awaitEqualStates();
    Await.until(cluster::describe, () -> Files.notExists(log.resolve("damaged")));
  }

  /** The sync mark is as old as the journal here, so only the leader can reveal the loss. */
  @Test
  void followerThatLostWritesUnnoticedCatchesUp() throws IOException {
    int victim = cluster.follower();
    awaitRepairable(victim);
    cluster.stop(victim);
    Map<Path, byte[]> older = new HashMap<>();
    for (Path file : Directories.list(cluster.directory(victim).resolve("log"))) {
      older.put(file, Files.readAllBytes(file));
    }
    cluster.start(victim);
    write(victim, "lost-on-one-node");
    cluster.awaitEqualStates();
    cluster.kill(victim);
    for (Map.Entry<Path, byte[]> file : older.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }

    cluster.start(victim);

    cluster.awaitEqualStates();
  }

  private void awaitRepairable(int node) {
    Path log = cluster.directory(node).resolve("log");
    Await.until(
        "the log is marked as repairable",
        () -> {
          LogSalvage salvage = LogSalvage.of(log, LmdbOptions.forLog());
          return salvage != null && salvage.isRepairable();
        });
  }

  private void write(int node, String key) throws IOException {
    try (RawConnection client = cluster.connect(node)) {
      cluster.awaitServing(client);
      assertThat(client.call("SET", key, "1")).isEqualTo(new Reply.SimpleString("OK"));
    }
  }

  private static long lastIndex(Path log) {
    try (LmdbLogStore opened = LmdbLogStore.open(log, LmdbOptions.forLog())) {
      opened.verify();
      return opened.lastIndex();
    }
  }

  /** Flips a bit wherever some words stand in a file. */
  static void damage(Path file, String words) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    int count = 0;
    for (int at = text.indexOf(words); at >= 0; at = text.indexOf(words, at + 1)) {
      bytes[at] ^= 1;
      count++;
    }
    assertThat(count).as("places of " + words).isPositive();
    Files.write(file, bytes);
  }
}
