package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each node reports a flush for as long as it can be undone. */
@Tag("slow")
@NullMarked
class FlushNoticeTest {
  @Test
  void statusPrintsTheUndoAcrossRestartsUntilItHasRun() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      flush(cluster, 1);
      assertThat(status(cluster)).contains("A flush deleted 2 keys in database 0");
      restart(cluster);

      assertThat(status(cluster)).containsOnlyOnce("A flush deleted 2 keys in database 0");
      undo(cluster, " --yes");

      assertThat(cluster.integer(1, "EXISTS", "a", "b")).isEqualTo(2);
      assertThat(status(cluster)).contains("healthy").doesNotContain("flush");
      restart(cluster);
      assertThat(hasFlush(cluster, 1)).isFalse();
    }
  }

  @Test
  void routineFlushesDoNotHideThatOfAnotherDatabase() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1)) {
      flush(cluster, 1);
      try (RawConnection client = cluster.connect(1)) {
        client.call("SELECT", "1");
        for (int i = 0; i < 25; i++) {
          client.call("SET", "page", "cached");
          client.call("FLUSHDB");
        }
      }

      assertThat(status(cluster)).contains("2 keys in database 0", "1 key in database 1");
      restart(cluster);
      assertThat(status(cluster)).contains("2 keys in database 0", "1 key in database 1");
    }
  }

  @Test
  @Tag("long")
  void noticeStaysAfterAnIncompleteUndo() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      cluster.call(1, "SET", "log", "first");
      flush(cluster, 1);
      cluster.call(1, "APPEND", "log", "second");

      assertThat(undo(cluster, " --yes")).contains("to check           1 key");
      assertThat(status(cluster)).contains("A flush deleted 3 keys");

      assertThat(undo(cluster, " --yes --on-conflict restore"))
          .contains("to check           0 keys");
      assertThat(status(cluster)).doesNotContain("flush");
    }
  }

  @Test
  @Tag("long")
  void noticeSaysThatTheUndoTakesBackTheRestOfATransaction() throws IOException {
    String sentence = "The undo also takes back the other writes of its transaction or script.";
    try (LocalCluster cluster = LocalCluster.of(1)) {
      flush(cluster, 1);
      cluster.call(1, "SET", "a", "1");
      try (RawConnection client = RawConnection.open(cluster.address(1).proxyPort())) {
        List.of("MULTI", "FLUSHDB", "SET fresh 1", "EXEC")
            .forEach(command -> client.ask(command.split(" ", -1)));
      }

      assertThat(status(cluster)).containsOnlyOnce(sentence);
      restart(cluster);
      assertThat(status(cluster)).containsOnlyOnce(sentence);
      assertThat(cluster.info(1, "history").get("history_flush0")).endsWith(",other_writes=1");
      undo(cluster, " --yes");
      assertThat(cluster.integer(1, "EXISTS", "fresh")).isZero();
    }
  }

  @Test
  @Tag("long")
  void undoByWriterEndsTheNoticeAndSoDoesTheEndOfHistory() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      flush(cluster, 1);
      String flush = String.valueOf(cluster.info(1, "history").get("history_flush0"));
      long to = Long.parseLong(flush.split("[=,]", -1)[1]) - 1;
      int port = cluster.address(1).proxyPort();
      new ToolRun("rewind", "-p", port, "--by", "default", "--to", "@" + to, "--yes").expect(0);
      assertThat(hasFlush(cluster, 1)).isFalse();

      flush(cluster, 1);
      restart(cluster);
      Await.until("the flush", () -> hasFlush(cluster, 1));
      assertThat(cluster.info(1, "history")).doesNotContainKey("history_flush1");
      cluster.clock(1).advance(Duration.ofHours(25));
      cluster.call(1, "SET", "later", "1");

      Await.until("the end of the notice", () -> !hasFlush(cluster, 1));
    }
  }

  @Test
  @Tag("long")
  void nodeThatGotASnapshotReportsTheSameFlush() {
    try (LocalCluster cluster = LocalCluster.of(3, "--log-max-bytes", "1mb")) {
      int leader = cluster.awaitLeader();
      int away = cluster.follower();
      cluster.awaitVersion();
      cluster.stop(away);
      flush(cluster, leader);
      long flushIndex = cluster.lastLogIndex(leader);
      Await.until(
          "the log has dropped the flush",
          () -> {
            cluster.call(leader, "SET", "filler", "x".repeat(200_000));
            return cluster.raft(leader, "first_log_index") > flushIndex;
          });
      cluster.start(away);
      cluster.awaitLog(away, "pulling snapshot");

      Map<String, String> info = cluster.info(leader, "history");
      assertThat(info).containsKey("history_flush0");
      cluster.awaitInfo(
          away, "history", "history_flush0", String.valueOf(info.get("history_flush0")));
    }
  }

  private static void flush(LocalCluster cluster, int node) {
    cluster.awaitVersion();
    cluster.call(node, "MSET", "a", "1", "b", "2");
    cluster.call(node, "FLUSHALL");
  }

  /** Runs the first command that the status prints. */
  private static String undo(LocalCluster cluster, String flags) {
    String status = status(cluster);
    String command = status.substring(status.indexOf("rewind -p")).lines().toList().get(0);
    return new ToolRun((Object[]) (command + flags).split(" ", -1)).expectVerdict();
  }

  private static boolean hasFlush(LocalCluster cluster, int node) {
    return cluster.info(node, "history").containsKey("history_flush0");
  }

  /** The write waits until the node has replayed its whole log. */
  private static void restart(LocalCluster cluster) {
    cluster.restart(1);
    cluster.call(1, "SET", "replayed", "1");
  }

  private static String status(LocalCluster cluster) {
    return new ToolRun("status", "-p", cluster.address(1).proxyPort(), "--timeout", "1m").expect(0);
  }
}
