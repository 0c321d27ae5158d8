package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What the admin port, INFO and {@code heartwood status} say about a cache. */
@Tag("slow")
class CacheReportsTest {
  @Test
  void eachNodeCountsItsOwnReadsAndAllEvictions() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(3, "--follower-reads", "read-index")) {
      cluster.awaitVersion();
      int leader = cluster.awaitLeader();
      int follower = cluster.follower();
      assertThat(get(cluster, leader, "/v1/status")).contains("\"cache\":null");
      assertThat(status(cluster, leader) + status(cluster, leader, "--json"))
          .contains("healthy")
          .doesNotContain("Cache", "cache");

      cluster.call(leader, "CONFIG", "SET", "cache-keys", "c:*");
      cluster.call(leader, "CONFIG", "SET", "cache-max-bytes", "20kb");
      cluster.call(leader, "SET", "c:large", "v".repeat(30_000));
      cluster.awaitInfo(follower, "cache", "cache_evicted_keys", 1);
      cluster.call(leader, "SET", "c:small", "v");
      cluster.call(leader, "GET", "c:small");
      cluster.call(follower, "MGET", "c:small", "c:large", "c:small", "other");

      assertThat(get(cluster, follower, "/metrics").lines())
          .contains(
              "heartwood_cache_keys 1.0",
              "heartwood_cache_max_bytes 20480.0",
              "heartwood_cache_hits_total 2.0",
              "heartwood_cache_misses_total 1.0",
              "heartwood_cache_evicted_keys_total 1.0");
      assertThat(get(cluster, leader, "/v1/status"))
          .contains("\"keys\":1,\"isCounted\":true,\"hits\":1,\"misses\":0,\"evictedKeys\":1}");
      assertThat(status(cluster, leader))
          .contains("of 20.0 KB, 1 key, hit rate 75.0 %, 1 evicted.");
      assertThat(status(cluster, leader, "--json")).contains("\"hits\":3,\"misses\":1,");
    }
  }

  @Test
  @Tag("long")
  void aQueueIsReportedUntilTheSettingsLeaveItOut() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1);
        RawConnection worker = cluster.connect(1);
        RawConnection stranger = cluster.connect(1)) {
      cluster.awaitVersion();
      cluster.call(1, "ACL", "SETUSER", "app", "on", ">x", "~app:*", "+info");
      stranger.call("AUTH", "app", "x");
      worker.send("BLPOP", "other", "c:jobs", "0");
      worker.flush();
      cluster.awaitInfo(1, "clients", "total_blocking_keys", 2);

      cluster.call(1, "CONFIG", "SET", "cache-keys", "c:*");
      awaitText(cluster, "/metrics", "\nheartwood_cache_has_queue 1.0\n");
      assertThat(status(cluster, 1)).contains("probably a queue", "c:jobs in database 0");
      assertThat(Replied.text(stranger.call("INFO")) + get(cluster, 1, "/v1/status"))
          .contains("CacheHasQueue", "cache_enabled:1")
          .doesNotContain("c:jobs");

      cluster.call(1, "CONFIG", "SET", "cache-keys", "page:*");
      awaitText(cluster, "/metrics", "\nheartwood_cache_has_queue 0.0\n");

      cluster.call(1, "RPUSH", "page:backlog", "job");
      cluster.call(1, "BLPOP", "page:backlog", "0");
      assertThat(cluster.info(1, "cache"))
          .containsEntry("cache_blocked_key", "db=0,key=page:backlog");
    }
  }

  @Test
  @Tag("long")
  void aQueueThatPollsAndEvictedTagsAreReported() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1);
        RawConnection stranger = cluster.connect(1)) {
      cluster.awaitVersion();
      cluster.call(1, "ACL", "SETUSER", "app", "on", ">x", "~app:*", "+info");
      stranger.call("AUTH", "app", "x");
      cluster.call(1, "CONFIG", "SET", "cache-keys", "c:*");
      cluster.call(1, "CONFIG", "SET", "cache-max-bytes", "10k");
      cluster.call(1, "LPOP", "jobs");
      cluster.call(1, "LPUSH", "c:latest", "a", "b");
      cluster.call(1, "LTRIM", "c:latest", "0", "0");
      cluster.call(
          1,
          "EVAL",
          "redis.call('sadd', KEYS[1], ARGV[1]) redis.call('expire', KEYS[1], 999)",
          "1",
          "c:brief",
          "v".repeat(20_000));
      cluster.awaitInfo(1, "cache", "cache_evicted_keys", 1);
      assertThat(cluster.info(1, "cache"))
          .doesNotContainKeys("cache_popped_key", "cache_evicted_set");

      cluster.call(1, "EVAL", "return redis.call('lpop', KEYS[1])", "1", "c:jobs");
      cluster.call(1, "SADD", "c:tag", "v".repeat(20_000));

      awaitText(cluster, "/v1/status", "CacheEvictsSets");
      assertThat(status(cluster, 1))
          .contains("probably a queue", "popped from: c:jobs in database 0")
          .contains("CONFIG SET cache-evicts expiring", "evicted: c:tag in database 0");
      assertThat(Replied.text(stranger.call("INFO")) + get(cluster, 1, "/v1/status"))
          .doesNotContain("c:jobs", "c:tag");

      cluster.call(1, "CONFIG", "SET", "cache-evicts", "expiring");
      assertThat(cluster.info(1, "cache")).doesNotContainKey("cache_evicted_set");
    }
  }

  @Test
  @Tag("long")
  void patternsThatMatchNothingAreReportedUntilTheyAreCorrected() {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1)) {
      cluster.awaitVersion();
      cluster.call(1, "CONFIG", "SET", "cache-keys", "a:*,b:*");
      awaitText(cluster, "/v1/status", "PatternDoubtful");
      cluster.call(1, "EVAL", "for i = 1, 200 do redis.call('set', 'a:' .. i, i) end", "0");

      awaitText(cluster, "/v1/status", "CacheMatchesNothing");
      assertThat(status(cluster, 1)).contains("'a:* b:*'", "'a:*\\,b:*'", "no key matches");
      assertThat(get(cluster, 1, "/v1/status")).doesNotContain("b:*");

      cluster.call(1, "CONFIG", "SET", "cache-keys", "a:* b:*");
      Await.until(
          "no warning",
          () -> !get(cluster, 1, "/v1/status").matches("(?s).*(PatternDoubt|MatchesNothing).*"));
    }
  }

  @Test
  @Tag("long")
  void aCacheThatCannotShrinkOrCannotFitIsReported() {
    try (LocalCluster cluster =
        LocalCluster.withAdminPorts(
            1,
            "--cache-databases",
            "0",
            "--cache-evicts",
            "expiring",
            "--cache-max-bytes",
            "20kb")) {
      cluster.awaitInfo(1, "cache", "cache_max_bytes", 20_480);

      cluster.call(1, "SET", "lasting", "v".repeat(30_000));
      awaitText(cluster, "/metrics", "\nheartwood_cache_over_limit 1.0\n");

      cluster.call(1, "CONFIG", "SET", "max-data-bytes", "20mb");
      cluster.call(1, "CONFIG", "SET", "cache-max-bytes", "21mb");
      String page = "v".repeat(100_000);
      AtomicInteger pages = new AtomicInteger();
      Await.until(
          "the notice about the quota",
          Await.BOUND,
          () -> {
            // A burst could fill so small a quota between two measurements of the space.
            if (Long.parseLong(cluster.info(1, "cache").get("cache_used_bytes")) < 16_000_000) {
              writeToCache(cluster, "page:" + pages.incrementAndGet(), page);
            }
            return get(cluster, 1, "/v1/status").contains("max-data-bytes keeps the cache below");
          });
      assertThat(get(cluster, 1, "/v1/status")).doesNotContain("CacheOverLimit");
    }
  }

  /** The node may refuse this write while eviction lags. */
  private static void writeToCache(LocalCluster cluster, String key, String value) {
    int port = cluster.address(1).proxyPort();
    assertThat(RawConnection.askAt(port, "SET", key, value, "EX", "1000").toString())
        .containsAnyOf("OK", "OOM command not allowed");
  }

  private static void awaitText(LocalCluster cluster, String path, String text) {
    Await.until(text, Await.BOUND, () -> get(cluster, 1, path).contains(text));
  }

  private static String get(LocalCluster cluster, int node, String path) {
    return HttpCall.to(cluster.address(node).adminPort(), path).get().body();
  }

  private static String status(LocalCluster cluster, int node, String... more) {
    Stream<Object> words =
        Stream.of("status", "-p", cluster.address(node).proxyPort(), "--timeout", "1m");
    return new ToolRun(Stream.concat(words, Stream.of(more)).toArray()).expect(0);
  }
}
