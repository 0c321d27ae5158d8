package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.IOException;
import java.time.Duration;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A node notices when clients delete much of a database, and nothing else. */
@Tag("slow")
@NullMarked
class MassDeletionTest {
  private static final String GAUGE = "\nheartwood_mass_deletion_timestamp_seconds ";

  @Test
  @Tag("long")
  void statusEventAndMetricReportItUntilThePrintedUndoHasRun() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1);
        RawConnection cleanup = connect(cluster, 1)) {
      fill(cleanup, 0, 2020);
      for (int first = 0; first < 2000; first += 100) {
        cleanup.call(onKeys("UNLINK", first, first + 100));
        cluster.call(1, "INCR", "orders");
      }
      cluster.call(1, "SET", "k:7", "newer");

      assertThat(status(cluster, 1))
          .containsOnlyOnce("One connection from 127.0.0.1 deleted 2,000 keys in database 0")
          .contains("--match 'k:*'", "--command unlink --deleted")
          .doesNotContain("flush", "--requeue");
      awaitText(cluster, "/v1/status", text -> text.contains("deleted 2,000 keys in database 0"));
      assertThat(status(cluster, 1, "--json"))
          .contains("\"deletions\"", "\"--deleted\"")
          .doesNotContain("flushes");
      assertThat(get(cluster, "/metrics")).contains(GAUGE).doesNotContain(GAUGE + "0.0\n");
      assertThat(cluster.info(1, "history").get("history_deletion0")).doesNotContain("127.0.0.1");

      undo(cluster, 1, "--exclude", "k:1234");
      assertThat(hasNotice(cluster, 1)).isTrue();
      undo(cluster, 1);

      assertThat(cluster.integer(1, "DBSIZE")).isEqualTo(2021);
      assertThat(cluster.integer(1, "INCR", "orders")).isEqualTo(21);
      assertThat(cluster.integer(1, "STRLEN", "k:7")).isEqualTo("newer".length());
      assertThat(status(cluster, 1)).doesNotContain("deleted");
      assertThat(get(cluster, "/metrics")).contains(GAUGE + "0.0\n");
      awaitText(cluster, "/v1/status", text -> text.contains("\"isUndone\":true"));
    }
  }

  @Test
  @Tag("long")
  void undoLeavesTheOtherWritesOfAPooledConnection() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection pooled = connect(cluster, 1)) {
      fill(pooled, 0, 1501);
      pooled.call("DEL", "k:1500");
      pooled.call("INCR", "orders");
      pooled.call("EVAL", "for i = 0, 699 do redis.call('DEL', 'k:' .. i) end", "0");
      pooled.call("INCR", "orders");
      pooled.call(onKeys("UNLINK", 700, 1500));

      undo(cluster, 1);

      assertThat(cluster.integer(1, "DBSIZE")).isEqualTo(1501);
      assertThat(cluster.integer(1, "EXISTS", "k:1500")).isZero();
      assertThat(cluster.integer(1, "INCR", "orders")).isEqualTo(3);
    }
  }

  @Test
  @Tag("long")
  void undoBringsBackNoJobThatTheSameConnectionHasPopped() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection shared = connect(cluster, 1)) {
      fill(shared, 0, 1501);
      shared.call("RPUSH", "jobs", "send-mail");
      shared.call(onKeys("UNLINK", 0, 700));
      shared.call("LPOP", "jobs");
      shared.call("DEL", "k:1500");
      shared.call(onKeys("UNLINK", 700, 1500));

      undo(cluster, 1);

      assertThat(cluster.integer(1, "EXISTS", "jobs", "k:1500")).isZero();
      assertThat(cluster.integer(1, "DBSIZE")).isEqualTo(1500);
      assertThat(hasNotice(cluster, 1)).isFalse();
    }
  }

  @Test
  @Tag("long")
  void noticeEndsWhenTheKeysArePurged() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection cleanup = connect(cluster, 1)) {
      fill(cleanup, 0, 1000);
      cleanup.call(onKeys("DEL", 0, 1000));
      assertThat(hasNotice(cluster, 1)).isTrue();

      int port = cluster.address(1).proxyPort();
      new ToolRun("erase", "-p", port, "--match", "k:*", "--yes").expect(0);

      assertThat(hasNotice(cluster, 1)).isFalse();
    }
  }

  @Test
  void eachConditionIsNeeded() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection client = connect(cluster, 1);
        RawConnection other = connect(cluster, 1)) {
      fill(client, 0, 999);
      client.call(onKeys("DEL", 0, 2000));
      assertThat(hasNotice(cluster, 1)).as("999 keys").isFalse();

      fill(other, 0, 1200);
      cluster.clock(1).advance(Duration.ofSeconds(61));
      for (int first = 0; first < 1200; first += 400) {
        client.call(onKeys("DEL", first, first + 400));
        cluster.clock(1).advance(Duration.ofSeconds(40));
      }
      assertThat(hasNotice(cluster, 1)).as("in over a minute").isFalse();

      fill(client, 0, 1200);
      client.call("EVAL", "for i = 0, 1199 do redis.call('RENAME', 'k:' .. i, 'n:' .. i) end", "0");
      assertThat(hasNotice(cluster, 1)).as("beside other writes").isFalse();

      for (int first = 0; first < 2000; first += 200) {
        fill(other, first, first + 200);
        client.call(onKeys("DEL", first, first + 200));
      }
      assertThat(hasNotice(cluster, 1)).as("as fast as they are created").isFalse();

      fill(client, 0, 9000);
      client.call(onKeys("DEL", 0, 1000));
      assertThat(hasNotice(cluster, 1)).as("under a tenth").isFalse();
      client.call(onKeys("DEL", 1000, 1020));
      assertThat(hasNotice(cluster, 1)).as("a tenth").isTrue();
    }
  }

  @Test
  @Tag("long")
  void keysWithoutHistoryAndRewindsAreNoMassDeletion() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection client = connect(cluster, 1)) {
      fill(client, 0, 1200);
      new ToolRun("rewind", "-p", cluster.address(1).proxyPort(), "--all", "--to", "@0", "--yes")
          .expect(0);
      assertThat(cluster.integer(1, "DBSIZE")).isZero();

      client.call("CONFIG", "SET", "history-exclude-pattern", "k:*");
      fill(client, 0, 1200);
      client.call(onKeys("DEL", 0, 1200));

      assertThat(hasNotice(cluster, 1)).isFalse();
    }
  }

  @Test
  @Tag("long")
  void shortConnectionsAreOneDeletionWithoutTheLogoutsOfTheirHost() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection app = connect(cluster, 1)) {
      fill(app, 0, 1500);
      for (int first = 0; first < 1200; first += 10) {
        try (RawConnection shell = cluster.connect(1)) {
          shell.call(onKeys("DEL", first, first + 10));
        }
        app.call("DEL", "k:" + (1200 + first / 10));
      }
      assertThat(status(cluster, 1)).contains("120 connections from 127.0.0.1 deleted 1,200 keys");

      undo(cluster, 1);

      assertThat(cluster.integer(1, "DBSIZE")).isEqualTo(1500 - 120);
      assertThat(hasNotice(cluster, 1)).isFalse();
    }
  }

  @Test
  void undoOfAFlushRequeuesItsLists() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection app = connect(cluster, 1)) {
      app.call("LPUSH", "jobs", "first", "second");
      app.call("FLUSHALL");
      app.call("LPUSH", "jobs", "third");

      undo(cluster, 1);

      assertThat(cluster.integer(1, "LLEN", "jobs")).isEqualTo(3);
      assertThat(status(cluster, 1)).doesNotContain("flush");
    }
  }

  @Test
  void userWhoMayNotReadTheKeysSeesNoPattern() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection cleanup = connect(cluster, 1)) {
      fill(cleanup, 0, 1000);
      cleanup.call(onKeys("DEL", 0, 1000));
      cleanup.call("ACL", "SETUSER", "default", "resetkeys", "~other:*");

      assertThat(status(cluster, 1))
          .contains("Clients deleted 1,000 keys", "heartwood writers")
          .doesNotContain("k:*");
      assertThat(status(cluster, 1, "--json")).contains("\"deletions\"").doesNotContain("k:*");
    }
  }

  @Test
  void userWithoutTheRightForClientListSeesNoAddress() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1);
        RawConnection cleanup = connect(cluster, 1)) {
      fill(cleanup, 0, 1000);
      cleanup.call(onKeys("DEL", 0, 1000));
      cleanup.call("ACL", "SETUSER", "default", "-client|list");

      assertThat(status(cluster, 1))
          .contains("One connection deleted 1,000 keys", "--connection")
          .doesNotContain("--address");
    }
  }

  @Test
  @Tag("long")
  void deletionThroughAFollowerIsUndoneAfterAFailover() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      int leader = cluster.awaitLeader();
      int follower = cluster.follower();
      try (RawConnection cleanup = connect(cluster, follower)) {
        fill(cleanup, 0, 1000);
        cleanup.call(onKeys("UNLINK", 0, 1000));
      }
      cluster.allowElections();
      cluster.stop(leader);
      cluster.awaitLeader();
      cluster.start(leader);
      Await.until("the notice", () -> hasNotice(cluster, follower));
      int port = cluster.address(follower).proxyPort();
      Await.until(
          "the old leader to catch up",
          () -> new ToolRun("status", "-p", port, "--timeout", "1m").awaitExitCode() == 0);

      undo(cluster, follower);

      assertThat(cluster.integer(follower, "DBSIZE")).isEqualTo(1000);
      for (int node = 1; node <= 3; node++) {
        int asked = node;
        Await.until("the end of the notice", () -> !hasNotice(cluster, asked));
      }
    }
  }

  private static RawConnection connect(LocalCluster cluster, int node) throws IOException {
    cluster.awaitVersion();
    return RawConnection.open(cluster.address(node).proxyPort());
  }

  private static void fill(RawConnection client, int from, int to) throws IOException {
    String script = "for i = %d, %d do redis.call('SET', 'k:' .. i, 'v') end";
    client.call("EVAL", script.formatted(from, to - 1), "0");
  }

  private static String[] onKeys(String command, int from, int to) {
    return Stream.concat(Stream.of(command), IntStream.range(from, to).mapToObj(i -> "k:" + i))
        .toArray(String[]::new);
  }

  private static boolean hasNotice(LocalCluster cluster, int node) {
    return cluster.info(node, "history").containsKey("history_deletion0");
  }

  /** Runs the first command that the status prints. */
  private static void undo(LocalCluster cluster, int node, String... flags) {
    String status = status(cluster, node);
    assertThat(status).contains("rewind -p");
    String command = status.substring(status.indexOf("rewind -p")).lines().toList().get(0);
    Stream<String> words = Stream.of((command.replace("'", "") + " --yes").split(" ", -1));
    new ToolRun(Stream.concat(words, Stream.of(flags)).toArray()).expect(0);
  }

  private static String status(LocalCluster cluster, int node, String... flags) {
    Stream<Object> words =
        Stream.of("status", "-p", cluster.address(node).proxyPort(), "--timeout", "1m");
    return new ToolRun(Stream.concat(words, Stream.of(flags)).toArray()).expect(0);
  }

  private static void awaitText(LocalCluster cluster, String path, Predicate<String> isWanted) {
    Await.until(path, () -> isWanted.test(get(cluster, path)));
  }

  private static String get(LocalCluster cluster, String path) {
    return HttpCall.to(cluster.address(1).adminPort(), path).get().body();
  }
}
