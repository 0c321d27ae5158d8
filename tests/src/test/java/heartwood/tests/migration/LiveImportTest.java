package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.storage.Directories;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("slow")
@Tag("long")
class LiveImportTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @Test
  void itFollowsTheSourceUntilTheSwitch() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.run("SET counter 1", "RPUSH jobs a b c");
      try (ToolRun follower = importing(redis.url(), "--follow")) {
        follower.awaitOutput("Caught up");
        redis.client.writeEveryType();
        redis.client.run("MULTI", "INCR counter", "LPOP jobs", "EXEC", "PFCOUNT visitors");
        redis.client.run("CLIENT KILL TYPE replica", "INCR counter", "SELECT 4", "SET last 1");

        awaitImporter(redis, follower);
        assertSameAs(redis);
        assertThat(RawConnection.errorOf(heartwood.tryCall("DEL", "jobs"))).startsWith("READONLY");
      }
      redis.client.run("SELECT 4", "INCR last");

      assertThat(importing(redis.url()).expect(0)).contains("Resuming", "Compared 16 keys");

      assertThat(redis.client.info("stats")).contains("sync_full:1\r");
      assertSameAs(redis);
      assertNoImportIsRunning();
      assertThat(directory.resolve("spool")).doesNotExist();
    }
  }

  @Test
  void itResumesWithoutItsSpoolAndKeepsItsCopyAfterAGap() throws IOException {
    try (Redis redis =
        new Redis(directory, "--repl-diskless-sync", "no", "--repl-backlog-size", "1")) {
      redis.client.run("SET deleted 1", "SET n 1");
      followAndStop(redis);
      Directories.delete(directory.resolve("spool"));
      redis.client.run("INCR n");
      followAndStop(redis);
      assertThat(redis.client.info("stats")).contains("sync_full:1\r");

      Await.until(
          "the backlog has moved on",
          Client.BOUND,
          () -> {
            redis.client.run("DEL deleted", "SET pad " + "x".repeat(100_000));
            String info = redis.client.info("replication");
            return info.matches("(?s).*repl_backlog_first_byte_offset:\\d{6}.*");
          });

      assertThat(importing(redis.url()).expect(1)).contains("--restart deletes the imported keys");
      assertThat(heartwood.call("EXISTS", "deleted")).isEqualTo(new Reply.IntegerReply(1));

      importing(redis.url(), "--restart").expect(0);
      assertSameAs(redis);
    }
  }

  @Test
  void itReachesASourceThroughItsUnixSocket() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.writeEveryType();
      redis.client.writeLargeKeys();
      redis.client.run("ACL SETUSER mover on >p@ss ~* +@all");
      String url = "unix://mover:p%40ss@" + redis.socket();

      assertThat(new ToolRun("import", "--check", url).expect(0)).contains("Checked 18 keys");
      assertThat(importing(url + "-absent").expect(1)).contains("cannot connect to /");
      assertThat(importing(url).expect(0)).contains("Compared 18 keys").doesNotContain("mover");

      assertSameAs(redis);
    }
  }

  @Test
  void itUsesScanWherePsyncIsForbidden() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.writeEveryType();
      redis.client.writeLargeKeys();
      redis.client.run(
          "ACL SETUSER guest on >p@ss ~* +info +select +memory|usage +function|list +@read");
      String url = redis.url().replace("//", "//guest:p%40ss@");

      assertThat(importing(url.replace("ss@", "@")).expect(1)).contains("WRONGPASS");
      assertThat(importing(url, "--check").expect(0)).contains("Checked 18 keys");
      assertThat(importing(url, "--follow").expect(1)).contains("refuses PSYNC");
      assertNoImportIsRunning();
      assertThat(importing(url).expect(0))
          .contains("Using SCAN and DUMP", "Compared 18 keys")
          .doesNotContain("guest");

      assertSameAs(redis);
    }
  }

  @Test
  void theComparisonFindsEachKindOfDifference() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.run("RPUSH order a b", "SET ttl 1 PXAT 4000000000000", "SET lost 1", "SET ok 1");
      followAndStop(redis);
      String at = Replied.text(heartwood.call("IMPORT", "STATUS"));
      List<String> damage = new ArrayList<>(List.of("IMPORT", "APPLY", at, at));
      String commands = "3 RPOPLPUSH order order 2 PERSIST ttl 3 RENAME lost extra";
      damage.addAll(List.of(commands.split(" ", -1)));
      heartwood.call(damage.toArray(String[]::new));

      assertThat(importing(redis.url()).expect(1))
          .contains(
              "4 keys differ",
              "\"order\" in database 0: the value differs",
              "\"ttl\" in database 0: the expiry differs",
              "\"lost\" in database 0: missing",
              "\"extra\" in database 0: only in the cluster");

      importing(redis.url(), "--restart").expect(0);
      assertSameAs(redis);
    }
  }

  @Test
  void onlyAKeyWhoseValueDiffersIsCopiedAgain() throws IOException {
    try (Redis redis = new Redis(directory, "--hll-sparse-max-bytes", "15000")) {
      try (ToolRun follower = importing(redis.url(), "--follow")) {
        follower.awaitOutput("Caught up");
        redis.client.call("EVAL", "for i = 1, 3000 do redis.call('PFADD', 'log', i) end", "0");
        redis.client.run("BITFIELD grown OVERFLOW FAIL SET u1 0 5"); // It is not replicated.
      }

      assertThat(importing(redis.url()).expect(0))
          .contains("Copied 1 key again", "\"grown\" in database 0: missing", "Compared 2 keys");

      assertThat(heartwood.call("GET", "grown")).isEqualTo(redis.client.call("GET", "grown"));
    }
  }

  @Test
  @Tag("long")
  void theLibrariesOfAllShardsArriveUnlessTheyConflict() throws IOException {
    List<Integer> busPorts = FreePorts.find(2);
    try (Redis first = shard(busPorts.get(0), "0 8000");
        Redis second = shard(busPorts.get(1), "8001 16383")) {
      join(first, second, busPorts.get(1));
      load(first, "shared", 1);
      load(second, "shared", 2);
      assertThat(importing(first.url(), "--check").expect(1)).contains("on another shard");
      assertThat(importing(first.url()).expect(1)).contains("'shared' already exists");
      load(second, "shared", 1);
      load(second, "early", 1);
      try (ToolRun follower = importing(first.url(), "--follow")) {
        follower.awaitOutput("Caught up");
        first.client.run("FUNCTION FLUSH");
        load(first, "late", 1);
        load(second, "late", 2);
      }
      assertThat(importing(first.url()).expect(1)).contains("library late differs");
      second.client.run("FUNCTION DELETE late");

      assertThat(importing(first.url()).expect(0)).contains("Compared 3 function libraries");

      assertThat(heartwood.contents())
          .containsOnlyKeys("library shared", "library early", "library late");
    }
  }

  private static void load(Redis redis, String name, int result) {
    String body = "redis.register_function('" + name + "', function() return " + result + " end)";
    redis.client.call("FUNCTION", "LOAD", "REPLACE", "#!lua name=" + name + "\n" + body);
  }

  @Test
  @Tag("long")
  void aChangeOfLeaderAppliesNoWriteTwice() throws IOException {
    try (LocalCluster three = LocalCluster.of(3);
        Redis redis = new Redis(directory)) {
      three.awaitVersion();
      int leader = three.awaitLeader();
      int survivor = three.follower();
      Path spool = directory.resolve("spool");
      Object[] words = {
        "import",
        redis.url(),
        "-p",
        three.address(leader).proxyPort(),
        "--follow",
        "--spool",
        spool,
        "--batch-bytes",
        1
      };
      try (ToolRun follower = new ToolRun(words)) {
        follower.awaitOutput("Caught up");
        redis.client.callAll(Collections.nCopies(300, new String[] {"INCR", "n"}));
        Await.until(
            "a write arrives", Client.BOUND, () -> three.integer(leader, "EXISTS", "n") == 1);

        three.stop(leader);
        redis.client.run("INCR n");

        awaitImporter(redis, follower);
        assertThat(Replied.text(three.call(survivor, "GET", "n"))).isEqualTo("301");
      }
    }
  }

  @Test
  @Tag("long")
  void aReplicaCanBeTheSourceAndKeepsItsSelectedDatabase() throws IOException {
    try (Redis master = new Redis(directory);
        Redis replica =
            new Redis(
                Files.createDirectory(directory.resolve("replica")),
                "--replicaof",
                "127.0.0.1",
                "" + master.client.port)) {
      Await.until(
          "the replica is linked",
          Client.BOUND,
          () -> replica.client.info("replication").contains("master_link_status:up"));
      master.client.run("SELECT 5", "INCR n", "WAIT 1 0");
      try (ToolRun follower = importing(replica.url(), "--follow")) {
        follower.awaitOutput("Caught up");
        master.client.run("INCR n", "WAIT 1 0");
      }
      replica.client.run("REPLICAOF NO ONE", "SELECT 5", "INCR n");

      importing(replica.url()).expect(0);

      assertThat(replica.client.info("stats")).contains("sync_full:1\r");
      assertSameAs(replica);
    }
  }

  @Test
  @Tag("long")
  void itFollowsEveryShardOfARedisClusterUntilASlotMoves() throws IOException {
    List<Integer> busPorts = FreePorts.find(2);
    try (Redis first = shard(busPorts.get(0), "0 8000");
        Redis second = shard(busPorts.get(1), "8001 16383")) {
      join(first, second, busPorts.get(1));
      first.client.run("INCR b");
      second.client.run("INCR a");
      try (ToolRun follower = importing(first.url(), "--follow")) {
        follower.awaitOutput("Caught up");
        first.client.run("INCR b");
        second.client.run("INCRBY a 2");

        String target = Replied.text(first.client.call("CLUSTER", "MYID"));
        second.client.run("CLUSTER SETSLOT 9000 MIGRATING " + target);
        assertThat(follower.expect(1)).contains("slots of the Redis Cluster are moving");
      }
      second.client.run("CLUSTER SETSLOT 9000 STABLE");

      assertThat(importing(first.url()).expect(0)).contains("2 shards", "Compared 2 keys");
      assertThat(Replied.texts(heartwood.call("MGET", "a", "b"))).containsExactly("3", "2");
    }
  }

  private static void join(Redis first, Redis second, int secondBusPort) {
    first.client.run("CLUSTER MEET 127.0.0.1 " + second.client.port + " " + secondBusPort);
    for (Redis each : List.of(first, second)) {
      Await.until(
          "the cluster is up",
          Client.BOUND,
          () -> Replied.text(each.client.call("CLUSTER", "INFO")).contains("cluster_state:ok"));
    }
  }

  private Redis shard(int busPort, String slots) throws IOException {
    Path own = Files.createDirectory(directory.resolve("shard" + busPort));
    Redis shard = new Redis(own, "--cluster-enabled", "yes", "--cluster-port", "" + busPort);
    shard.client.tryCall(("CLUSTER ADDSLOTSRANGE " + slots).split(" ", -1));
    return shard;
  }

  private void followAndStop(Redis redis) {
    try (ToolRun follower = importing(redis.url(), "--follow")) {
      follower.awaitOutput("Caught up");
      awaitImporter(redis, follower);
    }
  }

  /** The importer acknowledges a write when the cluster has it. */
  private static void awaitImporter(Redis redis, ToolRun follower) {
    follower.await(
        "the importer has all writes",
        () -> redis.client.call("WAIT", "1", "1000").equals(new Reply.IntegerReply(1)));
  }
}
