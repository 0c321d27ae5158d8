package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Printed;
import heartwood.tools.bench.BenchCommand;
import heartwood.tools.console.Stdio;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** {@code heartwood bench}, on a running server and beside a redis-server. */
@Tag("slow")
@Tag("long")
class BenchCommandTest {
  private static final String ALL_LOADS =
      "ping,set,get,incr,mset,hset,hget,lpush,rpush,lpop,rpop,lrange,sadd,zadd,zrange,xadd,"
          + "ycsb-a,ycsb-b,ycsb-c,ycsb-d,ycsb-e,ycsb-f,overwrite,hgetall,update-hash,create-hash,"
          + "update-zset,create-zset,update-large-hash,update-large-zset,"
          + "session-set,session-hash,jobs,mixed,shared";

  private final Printed table = new Printed();
  private final Printed progress = new Printed();

  @Test
  void everyWorkloadRunsWithoutErrorsOnHeartwoodAndRedis(@TempDir Path out) throws Exception {
    RedisTool.require("redis-server");
    try (LocalCluster cluster = LocalCluster.of(1)) {
      int port = cluster.address(cluster.awaitLeader()).proxyPort();
      run(
          "--port=" + port,
          "--against=redis",
          "--loads=" + ALL_LOADS,
          "--clients=3x4",
          "--keys=200",
          "--warm-up=1ms",
          "--for=100ms",
          "--rounds=1",
          "--out=" + out);
    }
    List<String> lines = table.toString().lines().toList();
    assertThat(lines).hasSize(1 + 2 * ALL_LOADS.split(",").length);
    assertThat(lines.get(0)).contains("replies/s", "p99 ms");
    assertThat(lines.get(0)).as("a column for errors:%n%s", progress).doesNotContain("errors");
    assertThat(Files.readString(out.resolve("get-3x4.svg"))).contains("heartwood", "redis");
    assertThat(Files.readString(out.resolve("redis-get-3x4.hlog"))).contains("Tag=round1");
  }

  @Test
  void redisIsMeasuredOnceItsReplicasAreConnected() throws Exception {
    RedisTool.require("redis-server");
    try (LocalCluster cluster = LocalCluster.of(1)) {
      int port = cluster.address(cluster.awaitLeader()).proxyPort();
      run("--port=" + port, "--against=replicas", "--loads=set", "--warm-up=1ms", "--for=100ms");
    }

    assertThat(table.toString()).as("%s", progress).contains("redis+2").doesNotContain("errors");
  }

  @Test
  void etcdIsMeasuredWithTheSameLoads() throws Exception {
    RedisTool.require("etcd");
    try (LocalCluster cluster = LocalCluster.of(1)) {
      int port = cluster.address(cluster.awaitLeader()).proxyPort();
      run(
          "--port=" + port,
          "--nodes=1",
          "--against=etcd",
          "--loads=overwrite,get",
          "--jit-warm-up=10ms",
          "--settle=1ms",
          "--clients=3x4",
          "--keys=200",
          "--warm-up=1ms",
          "--for=100ms",
          "--rounds=1");
    }
    assertThat(table.toString()).contains("etcd").hasLineCount(5);
    assertThat(table.toString()).as("%s", progress).doesNotContain("errors");
    assertThat(progress.toString()).contains("warming up heartwood").doesNotContain("up etcd");
    assertThat(run("--against=etcd", "--loads=set,incr")).isNotZero();
  }

  @Test
  void followersOfBothServersAreMeasuredBehindADelay() {
    RedisTool.require("etcd");

    run(
        "--round-trip-ms=50",
        "--follower",
        "--against=etcd",
        "--loads=set",
        "--clients=1",
        "--warm-up=1ms",
        "--for=1s",
        "--rounds=1");

    // A write takes two round trips, so no machine reaches more than ten a second.
    assertThat(progress.toString())
        .containsPattern("heartwood (10|\\d)/s")
        .containsPattern("etcd (10|\\d)/s");
  }

  @Test
  void severalSizesMakeACurveAndNothingIsLeftBehind(@TempDir Path out, @TempDir Path data) {
    run(
        "--nodes=1",
        "--dir=" + data,
        "--loads=set",
        "--clients=2",
        "--size=10,1000",
        "--keys=50",
        "--warm-up=1ms",
        "--for=100ms",
        "--rounds=1",
        "--markdown",
        "--out=" + out);

    assertThat(table.toString())
        .contains("| set | 2 | 10 | heartwood |", "| set | 2 | 1000 | heartwood |");
    assertThat(out.resolve("set.svg"))
        .content()
        .contains("2 / 1000", "<polyline")
        .doesNotContain("NaN");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void growingSizesLoadOnlyTheDifferenceAndHistoricalLoadsRewriteAllKeys() throws Exception {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      cluster.awaitVersion();
      int port = cluster.address(cluster.awaitLeader()).proxyPort();
      run(
          "--port=" + port,
          "--loads=get,get-at,hgetall-at",
          "--clients=2",
          "--keys=30,70",
          "--warm-up=1ms",
          "--for=100ms",
          "--rounds=1");

      try (RawConnection client = RawConnection.open(port)) {
        assertThat(client.call("DBSIZE")).isEqualTo(new Reply.IntegerReply(2 * 70));
      }
    }
    assertThat(progress.toString().lines().filter(line -> line.startsWith("writing")))
        .filteredOn(line -> line.contains(" for get"))
        .containsExactly(
            "writing keys 1 to 30 for get: heartwood…",
            "writing keys 1 to 30 for get-at: heartwood…",
            "writing keys 31 to 70 for get: heartwood…",
            "writing keys 1 to 70 for get-at: heartwood…");
    assertThat(table.toString()).as("%s", progress).hasLineCount(7).doesNotContain("errors");
  }

  @Test
  void restartsReportStoredBytesAndTheTimeToServeAgain(@TempDir Path data) {
    run(
        "--nodes=1",
        "--dir=" + data,
        "--loads=overwrite",
        "--clients=2",
        "--keys=50",
        "--warm-up=1ms",
        "--for=1s",
        "--rounds=1",
        "--config=history-retention=1h",
        "--checkpoint",
        "--kill",
        "--defrag");

    assertThat(table.toString())
        .as("%s", progress)
        .contains("files MB", "bytes/key", "history", "restart s")
        .containsPattern("heartwood after a defrag: files [1-9]")
        .doesNotContain("errors");
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void invalidOptionsAreRefusedInOneLine() {
    assertThat(run("--loads=get,fly")).isNotZero();
    assertThat(run("--clients=0")).isNotZero();
    assertThat(run("--defrag")).isNotZero();
    assertThat(run("--size=-1")).isNotZero();
    assertThat(run("--ttl=1500ms")).isNotZero();
    assertThat(run("--against=waitaof", "--round-trip-ms=8")).isNotZero();
    assertThat(run("--jit-warm-up=1s", "--cold")).isNotZero();
  }

  private int run(String... arguments) {
    return Stdio.redirect(
        InputStream.nullInputStream(),
        table,
        progress,
        () -> new CommandLine(new BenchCommand()).execute(arguments));
  }
}
