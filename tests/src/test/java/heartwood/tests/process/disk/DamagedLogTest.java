package heartwood.tests.process.disk;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LogSalvage;
import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.tests.rig.RunningCluster;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Entries of a log that rot on a disk, in files and processes. */
@Tag("slow")
@Tag("long")
class DamagedLogTest {
  private static final int NODES = 3;
  private static final int KEYS = 50;

  @RegisterExtension final RunningCluster cluster = new RunningCluster(NODES);

  @Test
  void nodeRepairsItsDamagedLogAndReachesTheSameState() throws IOException {
    ClusterRig rig = cluster.rig();
    int victim = rig.follower();
    try (RawConnection client = rig.connectProxy(victim)) {
      for (int i = 0; i < KEYS; i++) {
        assertThat(client.call("SET", "key:" + i, "a-value-that-rots:" + i + ":"))
            .isEqualTo(new Reply.SimpleString("OK"));
      }
    }
    rig.requireEqualDigests();
    rig.kill(victim);
    Path log = rig.dataDirectory(victim).resolve("log");
    LmdbLogStore.open(log, LmdbOptions.forLog()).close(); // From the journal into LMDB.
    long lastIndex = lastIndex(log);
    damage(log.resolve("data.mdb"), "a-value-that-rots:7:");
    damage(log.resolve("data.mdb"), "a-value-that-rots:31:");

    rig.restart(victim);
    rig.awaitAllAnswering();
    rig.requireEqualDigests();

    Await.until(
        rig::describe,
        Duration.ofMinutes(2),
        () -> "0".equals(rig.info(victim, "raft").get("raft_log_damaged_entries")));
    assertThat(rig.lastLogIndex(victim)).isGreaterThanOrEqualTo(lastIndex);
    rig.kill(victim);
    try (LmdbLogStore mended = LmdbLogStore.open(log, LmdbOptions.forLog())) {
      mended.verify();
    }
    rig.restart(victim);
    rig.awaitAllAnswering();
  }

  @Test
  void nodeThatLostItsJournalElectsNoLaggingNode() throws IOException {
    ClusterRig rig = cluster.rig();
    awaitRepairable(rig, 2);
    rig.kill(3);
    write(rig, 1, "only-on-two-nodes");
    rig.kill(2);
    rig.kill(1);
    Files.write(rig.dataDirectory(2).resolve("log/journal-0"), new byte[0]);

    rig.restart(2);
    rig.restartWith(3, "--leader-wait-ms", "1000");
    rig.awaitAllAnswering();
    rig.awaitLog(2, "repair started");
    assertThat(rig.info(2, "raft")).containsEntry("raft_log_suspect", "1");
    try (RawConnection client = rig.connectProxy(3)) {
      assertThat(client.call("GET", "only-on-two-nodes")).isInstanceOf(Reply.SimpleError.class);
    }

    rig.restart(1);
    rig.awaitAllAnswering();
    rig.requireEqualDigests();
    try (RawConnection client = rig.connectProxy(2)) {
      rig.awaitServing(client);
      assertThat(client.call("EXISTS", "only-on-two-nodes")).isEqualTo(new Reply.IntegerReply(1));
    }
  }

  @Test
  void logThatStaysUnreadableIsRepairedWhileAnotherNodeLeads() throws IOException {
    ClusterRig rig = cluster.rig();
    int victim = rig.follower();
    awaitRepairable(rig, victim);
    rig.kill(victim);
    Path log = rig.dataDirectory(victim).resolve("log");
    Files.delete(log.resolve("data.mdb"));
    Files.createDirectory(log.resolve("data.mdb")); // It opens, but each read fails.
    write(rig, rig.awaitLeader(), "without-the-victim");

    rig.restart(victim);
    rig.awaitAllAnswering();

    rig.requireEqualDigests();
    Await.until(
        rig::describe, Duration.ofMinutes(2), () -> Files.notExists(log.resolve("damaged")));
  }

  /** The sync mark is as old as the journal here, so only the leader can reveal the loss. */
  @Test
  void followerThatLostWritesUnnoticedCatchesUp() throws IOException {
    ClusterRig rig = cluster.rig();
    int victim = rig.follower();
    awaitRepairable(rig, victim);
    rig.terminate(victim);
    Map<Path, byte[]> older = new HashMap<>();
    for (Path file : Directories.list(rig.dataDirectory(victim).resolve("log"))) {
      older.put(file, Files.readAllBytes(file));
    }
    rig.restart(victim);
    rig.awaitAllAnswering();
    write(rig, victim, "lost-on-one-node");
    rig.requireEqualDigests();
    rig.kill(victim);
    for (Map.Entry<Path, byte[]> file : older.entrySet()) {
      Files.write(file.getKey(), file.getValue());
    }

    rig.restart(victim);
    rig.awaitAllAnswering();

    rig.requireEqualDigests();
  }

  private static void awaitRepairable(ClusterRig rig, int node) {
    Path log = rig.dataDirectory(node).resolve("log");
    Await.until(
        "the log is marked as repairable",
        Duration.ofMinutes(2),
        () -> {
          LogSalvage salvage = LogSalvage.of(log, LmdbOptions.forLog());
          return salvage != null && salvage.isRepairable();
        });
  }

  private static void write(ClusterRig rig, int node, String key) throws IOException {
    try (RawConnection client = rig.connectProxy(node)) {
      rig.awaitServing(client);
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
  private static void damage(Path file, String words) throws IOException {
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
