package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** redis-benchmark, which ends at the first error that it hears. */
@Tag("slow")
@Tag("long")
class RedisBenchmarkTest {
  /** All that it does unless it is told what to do. */
  private static final List<String> NAMES =
      List.of(
          "PING_INLINE",
          "PING_MBULK",
          "SET",
          "GET",
          "INCR",
          "LPUSH",
          "RPUSH",
          "LPOP",
          "RPOP",
          "SADD",
          "HSET",
          "SPOP",
          "ZADD",
          "ZPOPMIN",
          "LRANGE_100 (first 100 elements)",
          "LRANGE_600 (first 600 elements)",
          "MSET (10 keys)");

  /** Without MSET, whose keys lie in several slots. */
  private static final String ONE_KEY_TESTS =
      "ping_inline,ping_mbulk,set,get,incr,lpush,rpush,lpop,rpop,sadd,hset,spop,zadd,zpopmin,lrange";

  /** One full pipeline for each of the 50 clients. */
  private static final int REQUESTS = 800;

  @AutoClose private static LocalCluster cluster;
  private RedisTool benchmark;

  @BeforeAll
  static void start() {
    RedisTool.require("redis-benchmark");
    cluster = LocalCluster.of(3);
  }

  @BeforeEach
  void find() {
    benchmark = RedisTool.require("redis-benchmark");
  }

  @Test
  void runsAgainstTheLeader() {
    requireAllRun(
        benchmark.run(
            "-p",
            cluster.address(cluster.awaitLeader()).redirectPort(),
            "-q",
            "-n",
            REQUESTS,
            "-t",
            ONE_KEY_TESTS),
        NAMES.subList(0, NAMES.size() - 1));
  }

  @Test
  void runsAgainstAFollowersProxy() {
    requireAllRun(
        benchmark.run("-p", cluster.address(cluster.follower()).proxyPort(), "-q", "-n", REQUESTS),
        NAMES);
  }

  @Test
  void runsAgainstTheLeadersProxyWithResp3() {
    requireAllRun(
        benchmark.run(
            "-3", "-p", cluster.address(cluster.awaitLeader()).proxyPort(), "-q", "-n", REQUESTS),
        NAMES);
  }

  /** It wants two primaries or more, whoever the server is; ours are one group, hence one. */
  @Test
  void clusterModeRefusesAClusterOfOneShard() {
    String output =
        benchmark.tryRun(
            "--cluster",
            "-p",
            cluster.address(cluster.follower()).redirectPort(),
            "-q",
            "-n",
            REQUESTS);

    assertThat(output).isEqualTo("Invalid cluster: 1 node(s).\n");
  }

  @Test
  void runsWithPipelines() {
    for (int node : List.of(cluster.awaitLeader(), cluster.follower())) {
      requireAllRun(
          benchmark.run("-p", cluster.address(node).proxyPort(), "-q", "-n", REQUESTS, "-P", 16),
          NAMES);
    }
  }

  @Test
  void runsWithLargeValues() {
    requireAllRun(
        benchmark.run(
            "-p",
            cluster.address(cluster.follower()).proxyPort(),
            "-q",
            "-n",
            200,
            "-d",
            100_000,
            "-t",
            "set,get"),
        List.of("SET", "GET"));
  }

  private static void requireAllRun(String output, List<String> names) {
    for (String name : names) {
      assertThat(output)
          .containsPattern(Pattern.quote(name + ": ") + "([0-9.]+|inf) requests per second");
    }
    assertThat(output).doesNotContainIgnoringCase("error");
  }
}
