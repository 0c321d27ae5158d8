package heartwood.tests.process.disk;

import static heartwood.tests.process.disk.StoredMarkers.filesWithMarker;
import static heartwood.testsupport.commands.RemovedMarkers.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.NewThread;
import heartwood.testsupport.Printed;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.commands.RemovedMarkers;
import heartwood.tools.Main;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Stdio;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** After {@code heartwood erase}, a marker is in no file of any node, and all else is there. */
@NullMarked
@Tag("slow")
@Tag("long")
class EraseTest {
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private final Printed output = new Printed();

  @Test
  void underLoadAndThroughAKill(@TempDir Path temp) throws IOException {
    try (LocalCluster cluster = LocalCluster.of(3, "--overlay-max-bytes", "2mb")) {
      cluster.allowElections();
      cluster.awaitVersion();
      cluster.call(1, "SET", "other", "old");
      cluster.call(1, "TIMELINE", "PIN", "before", "now");
      cluster.call(1, "SET", "other", "new");
      cluster.call(1, "SET", "person:flushed", MARKER + "x".repeat(3_000_000));
      cluster.call(1, "MOVE", "person:flushed", "1");
      cluster.call(1, "EVAL", "redis.call('SELECT', 1) redis.call('FLUSHDB')", "0");
      cluster.call(1, RemovedMarkers.INDEX.toArray(String[]::new));
      RemovedMarkers.cases().stream()
          .flatMap(example -> example.commands().stream())
          .forEach(command -> cluster.call(1, command.toArray(String[]::new)));
      Await.until("the marker expires", () -> cluster.integer(1, "HLEN", "person:hexpire") == 1);
      for (String name : List.of("log-before-recovery", "log.salvaged", "log.salvaged-aside.new")) {
        Path aside = Files.createDirectory(cluster.directory(2).resolve(name));
        Files.writeString(aside.resolve("data.mdb"), MARKER);
      }
      Path archive = temp.resolve("archive");
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isNotEmpty());

      CompletableFuture<Integer> exitCode =
          NewThread.supply(() -> run(cluster, "erase", "--match", "person:*", "--all", "--yes"));
      int victim = cluster.follower();
      int writer = victim % 3 + 1;
      boolean isKilled = false;
      int written = 0;
      while (!exitCode.isDone()) {
        cluster.call(writer, "SET", "load:" + written++, "x".repeat(3000));
        if (!isKilled && output.toString().matches("(?s).*n" + victim + ": (rewriting|log).*")) {
          cluster.kill(victim);
          cluster.start(victim);
          isKilled = true;
        }
      }

      assertThat(exitCode.join()).as(output.toString()).isEqualTo(ExitCode.OK);
      assertThat(isKilled).isTrue();
      assertThat(output.toString()).contains("the current values of", "\"person:");
      NODES.forEach(cluster::stop);
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isEmpty());
      NODES.forEach(cluster::start);
      assertThat(run(cluster, "backup", "--to", "" + temp.resolve("backup"))).isZero();
      assertThat(run(cluster, "archive", "--once", "--to", "" + archive)).isZero();
      assertThat(filesWithMarker(temp)).isEmpty();
      for (int node : NODES) {
        assertThat(Replied.elements(cluster.call(node, "KEYS", "load:*"))).hasSize(written);
        assertThat(Replied.text(cluster.call(node, "AT", "#before", "GET", "other")))
            .isEqualTo("old");
      }
    }
  }

  @Test
  void aStoppedNodeIsNamedAndARepeatReachesIt() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.allowElections();
      cluster.awaitVersion();
      cluster.call(1, "SET", "k\u00fc", MARKER);
      cluster.call(1, "DEL", "k\u00fc");
      cluster.call(3, "EXISTS", "k\u00fc");
      cluster.stop(3);

      assertThat(run(cluster, "erase", "k\u00fc", "--yes")).isEqualTo(ExitCode.UNHEALTHY);
      assertThat(filesWithMarker(cluster.directory(1))).isNotEmpty();

      assertThat(run(cluster, "erase", "--escaped", "k\\xc3\\xbc", "--yes", "--force"))
          .isEqualTo(ExitCode.FAILED);
      assertThat(output.toString())
          .contains("the files of n3", "The erasure is incomplete")
          .doesNotContain("has no history");
      assertThat(filesWithMarker(cluster.directory(1))).isEmpty();

      cluster.start(3);
      assertThat(run(cluster, "erase", "k\u00fc", "typo", "--yes", "--allow-missing"))
          .as(output.toString())
          .isZero();
      assertThat(output.toString()).containsPattern("database 0 has no history of .*\"typo\"");
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isEmpty());
    }
  }

  @Test
  void leadershipMovesOnlyIfTheLeaderHasALargeLogToCopy() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.allowElections();
      cluster.awaitVersion();
      int leader = cluster.awaitLeader();
      cluster.call(1, "SET", "k", MARKER);

      assertThat(run(cluster, "erase", "typo", "--yes")).isOne();
      assertThat(output.toString()).doesNotContain("are rewritten");
      assertThat(run(cluster, "erase", "k", "--delete", "--yes")).isZero();
      assertThat(cluster.awaitLeader()).isEqualTo(leader);

      cluster.call(leader, "SET", "k", "again");
      String index = "" + cluster.raft(leader, "applied_index");
      for (int i = 0; i < 17; i++) {
        cluster.call(leader, "SET", "large", String.valueOf((char) ('a' + i)).repeat(1 << 20));
      }
      Await.until(
          "the erasure",
          () -> Replied.plain(cluster.call(leader, "RAFT", "ERASE", index)).equals("done"));
      assertThat(cluster.awaitLeader()).isNotEqualTo(leader);
    }
  }

  @Test
  void aRunningArchiveGetsNoGap(@TempDir Path archive) {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      String[] once = {"archive", "--once", "--to", "" + archive};
      assertThat(run(cluster, once)).isZero();
      cluster.call(1, "SET", "k", MARKER);
      cluster.call(1, "DEL", "k");

      CompletableFuture<Integer> exitCode =
          NewThread.supply(() -> run(cluster, "erase", "k", "--yes"));
      Await.until("the log's turn", () -> output.toString().contains("rewriting the log"));
      cluster.awaitTicks(1, 100);
      assertThat(exitCode).isNotDone();
      assertThat(run(cluster, once)).isZero();

      assertThat(exitCode.join()).as(output.toString()).isZero();
      assertThat(filesWithMarker(cluster.directory(1))).isEmpty();
      assertThat(run(cluster, once)).isZero();
      assertThat(output.toString()).doesNotContain("gap");
    }
  }

  @Test
  void erasureWithoutAMatchFails() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      String script = "for db=1,9,8 do redis.call('SELECT', db) redis.call(unpack(ARGV)) end";
      cluster.call(1, "EVAL", script, "0", "SET", "user:42:mail", MARKER);
      cluster.call(1, "EVAL", script, "0", "DEL", "user:42:mail");

      assertThat(run(cluster, "erase", "--match", "user:42:*", "--yes")).isOne();
      assertThat(output.toString())
          .contains("WARNING", "no key in database 0", "keys in databases 1, 9:");
      assertThat(run(cluster, "erase", "--match", "usr:*", "--all", "--dry-run")).isOne();
      assertThat(output.toString()).contains("WARNING", "no key in any database");
      assertThat(run(cluster, "erase", "typo", "--yes")).isOne();
      assertThat(output.toString().lines()).last().asString().contains("no key matched");
      assertThat(run(cluster, "erase", "--match", "user:42:*", "--all", "--yes")).isZero();
      assertThat(output.toString().lines()).last().asString().startsWith("Apart from these");
    }
  }

  @Test
  void orphansOfAnOlderVersionGo() {
    try (LocalCluster cluster = LocalCluster.of(3)) {
      cluster.allowElections();
      cluster.awaitVersion();
      // The keys between the flushes fill more than one page.
      String script =
          "for i=0,1200 do redis.call('SET', i, ARGV[1]) if i % 1200 == 0 then redis.call('FLUSHDB') end end"
              + " redis.call('SET', 'k', ARGV[1]) redis.call('DEL', 'k')";
      cluster.call(1, "EVAL", script, "0", MARKER + "x".repeat(2000));
      NODES.forEach(cluster::stop);
      NODES.forEach(node -> OldLog.relabel(cluster.directory(node), 7));
      NODES.forEach(cluster::start);
      cluster.awaitVersion();

      assertThat(run(cluster, "erase", "--match", "*", "--yes")).as(output.toString()).isZero();
      NODES.forEach(node -> assertThat(filesWithMarker(cluster.directory(node))).isEmpty());
    }
  }

  @Test
  void copyOfVectorsIsDropped() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      String create = "FT.CREATE idx SCHEMA v VECTOR FLAT 6 TYPE FLOAT32 DIM 1 DISTANCE_METRIC L2";
      cluster.call(1, create.split(" ", -1));
      cluster.call(1, "EVAL", "for i = 1000, 6000 do redis.call('HSET', i, 'v', i) end", "0");
      Await.until(
          "a copy",
          () -> {
            cluster.call(
                1, "FT.SEARCH,idx,*=>[KNN 1 @v $b],PARAMS,2,b,1000,DIALECT,2".split(",", -1));
            return !"0".equals(cluster.info(1, "memory").get("vector_copy_bytes"));
          });

      assertThat(run(cluster, "erase", "--delete", "1000", "--yes")).isZero();

      assertThat(cluster.info(1, "memory")).containsEntry("vector_copy_bytes", "0");
    }
  }

  @Test
  void purgingOrphansNeedsAllKeys() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        var connection = cluster.connect(1)) {
      cluster.awaitVersion();
      cluster.call(1, "ACL", "SETUSER", "short", "on", "nopass", "+@all", "+@history", "~?");
      connection.call("AUTH", "short", "any");

      assertThat(Words.error(connection.call("TIMELINE", "PURGE", "*"))).isNull();
      assertThat(Words.error(connection.call("TIMELINE", "PURGE", "*", "ORPHANS")))
          .startsWith("NOPERM");
    }
  }

  /**
   * The sequences of a row share a node. Half as many, on other keys, must keep their history. With
   * a version, they are written by the rules of that one.
   */
  @ParameterizedTest
  @CsvSource({
    ", history-retention 24h",
    ", history-retention 0",
    ", history-retention 1s",
    ", history-max-bytes 1mb",
    ", history-max-versions-per-key 1",
    ", history-max-versions-per-key 3",
    ", history-exclude-pattern *:[ab]",
    ", changing",
    "7, changing",
    "6, changing"
  })
  void randomSequencesLeaveNoMarker(@Nullable Integer version, String setting, @TempDir Path temp)
      throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1, "--overlay-max-bytes", "8mb")) {
      cluster.awaitVersion();
      long seed = Seeds.of("seed") + (version + setting).hashCode();
      MarkerSequences sequences = new MarkerSequences(seed, setting);
      sequences.write(cluster, Integer.getInteger("erase.sequences", 100));
      cluster.stop(1);
      assertThat(StoredMarkers.inStoppedNode(cluster.directory(1))).isNotEmpty();
      if (version != null) {
        OldLog.relabel(cluster.directory(1), version);
      }
      cluster.start(1);
      cluster.awaitVersion();
      Map<String, String> before = sequences.historyOfOthers(cluster);

      // With a retention of 0, no key is left to match, but the files still have the values.
      assertThat(run(cluster, "erase", "--match", "person:*", "--all", "--yes", "--allow-missing"))
          .as(output.toString())
          .isZero();

      Map<String, String> after = sequences.historyOfOthers(cluster);
      if (setting.matches(".* (0|1s|1mb)")) {
        before.keySet().retainAll(after.keySet()); // The horizon moves.
      } else {
        assertThat(before).isNotEmpty();
      }
      assertThat(before.keySet())
          .filteredOn(read -> !Objects.equals(before.get(read), after.get(read)))
          .isEmpty();
      Path backup = temp.resolve("backup");
      Path restored = temp.resolve("restored");
      assertThat(run(cluster, "backup", "--to", "" + backup)).isZero();
      assertThat(run("restore", "" + backup, "--dir", "" + restored))
          .as(output.toString())
          .isZero();
      cluster.stop(1);
      assertThat(StoredMarkers.inStoppedNode(cluster.directory(1)))
          .map(sequences::describe)
          .isEmpty();
      assertThat(StoredMarkers.inStoppedNode(restored)).isEmpty();
      assertThat(filesWithMarker(temp)).isEmpty();
    }
  }

  private int run(LocalCluster cluster, String... words) {
    return run(
        Stream.concat(Stream.of(words), Stream.of("-p", "" + cluster.address(1).proxyPort()))
            .toArray(String[]::new));
  }

  private int run(String... arguments) {
    return Stdio.redirect(output, () -> Main.execute(arguments));
  }
}
