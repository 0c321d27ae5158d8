package heartwood.tests.migration;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.RealServer;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Reading a source must not change which keys it evicts. */
@Tag("slow")
@Tag("long")
class UntouchedSourceTest extends MigrationRig {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(1);

  /** The idle time or the LFU counter that each key begins with. */
  private static final int USE = 200;

  /** The last key is large, so it is read in pages. */
  private static final String FILL =
      """
      for i = 1, 1000 do
        redis.call('SET', 'k' .. i, string.rep('v', i == 1000 and 2000000 or 100))
        redis.call('RESTORE', 'k' .. i, 0, redis.call('DUMP', 'k' .. i), 'REPLACE', ARGV[1], ARGV[2])
      end""";

  private static final String READ_USES =
      """
      local uses = {}
      for i = 1, 1000 do uses[i] = redis.call('OBJECT', ARGV[1], 'k' .. i) end
      return uses""";

  @Override
  LocalCluster cluster() {
    return CLUSTER;
  }

  @ParameterizedTest
  @CsvSource({"REDIS_8_8, IDLETIME", "REDIS_8_8, FREQ", "VALKEY_9_1, IDLETIME", "VALKEY_9_1, FREQ"})
  void noCheckScanOrComparisonTouchesAKey(RealServer server, String use) throws IOException {
    try (Redis redis = cache(server, use)) {
      assertThat(new ToolRun("import", "--check", redis.url()).expect(1))
          .contains("Checked 1,000 keys")
          .doesNotContain("Could not check");
      assertThat(touchedCount(redis, use)).isZero();

      importing(redis.url(), "--check").expect(0);
      assertThat(importing(redis.url(), "--scan").expect(0)).contains("Compared 1,000 keys");
      assertThat(touchedCount(redis, use)).isZero();

      heartwood.run("FLUSHALL");
      assertThat(importing(redis.url()).expect(0)).contains("Compared 1,000 keys");
      assertThat(touchedCount(redis, use)).isZero();
    }
  }

  @ParameterizedTest
  @CsvSource({
    "REDIS_7_0, IDLETIME, lacks CLIENT NO-TOUCH",
    "REDIS_7_0, FREQ, lacks CLIENT NO-TOUCH",
    "REDIS_8_8, FREQ, the user lacks +client|no-touch"
  })
  void withoutNoTouchOnlyAScanOrAComparisonReadsValuesAndItWarns(
      RealServer server, String use, String reason) throws IOException {
    try (Redis redis = cache(server, use)) {
      redis.client.run("ACL SETUSER default -client");

      assertThat(new ToolRun("import", "--check", redis.url()).expect(1))
          .contains("Checked 1,000 keys", "Could not check: the values", reason);
      assertThat(importing(redis.url(), "--check").expect(0))
          .contains("Could not check: the values");
      assertThat(importing(redis.url(), "--no-compare").expect(0)).doesNotContain("idle time");
      assertThat(touchedCount(redis, use)).isZero();

      heartwood.run("FLUSHALL");
      assertThat(importing(redis.url(), "--scan").expect(0))
          .contains("resets the idle time", reason, "may then evict keys that are in use");
      assertThat(touchedCount(redis, use)).isEqualTo(1000);
    }
  }

  @Test
  void anImportIsCompleteOnlyAfterItsComparison() throws IOException {
    try (Redis redis = cache(RealServer.REDIS_7_0, "IDLETIME")) {
      assertThat(importing(redis.url()).expect(0))
          .contains("--no-compare, the comparison resets the idle time", "Compared 1,000 keys");
    }
  }

  @Test
  void aNewConnectionTouchesNothingAndKeepsItsDatabase() throws IOException {
    try (Redis redis = cache(RealServer.REDIS_8_8, "FREQ");
        RetryingClient source = connect(redis)) {
      redis.client.run("SWAPDB 0 3", "SELECT 3");
      source.callIn(3, "GET", "k1");

      redis.client.run("CLIENT KILL TYPE normal");
      assertThat(source.callIn(3, "STRLEN", "k2")).isEqualTo(new Reply.IntegerReply(100));

      redis.client.run("CONFIG SET timeout 1");
      Await.until(
          "Redis closes the idle connection",
          Client.BOUND,
          () -> redis.client.info("clients").contains("connected_clients:1\r"));
      redis.client.run("CONFIG SET timeout 0");
      assertThat(source.callIn(3, "STRLEN", "k3")).isEqualTo(new Reply.IntegerReply(100));

      assertThat(touchedCount(redis, "FREQ")).isZero();
    }
  }

  @Test
  void readingStopsIfANewConnectionLosesNoTouch() throws IOException {
    try (Redis redis = cache(RealServer.REDIS_8_8, "FREQ");
        RetryingClient source = connect(redis)) {
      source.call("GET", "k1");

      redis.client.run("ACL SETUSER default -client|no-touch", "CLIENT KILL TYPE normal");

      assertThatThrownBy(() -> source.call("GET", "k2")).hasMessageContaining("no longer takes");
      assertThat(touchedCount(redis, "FREQ")).isZero();
    }
  }

  @Test
  void aServerWithTooManyClientsIsReportedAtOnce() throws IOException {
    try (Redis redis = new Redis(directory)) {
      redis.client.run("CONFIG SET maxclients 1");

      try (RetryingClient source = connect(redis)) {
        assertThatThrownBy(() -> source.call("PING")).hasMessageContaining("max number of clients");
      }
    }
  }

  private static RetryingClient connect(Redis redis) {
    return RetryingClient.connectToSource(ClientOptions.of("127.0.0.1", redis.client.port));
  }

  /** Each access raises an LFU counter, and time does not lower it. */
  private Redis cache(RealServer server, String use) throws IOException {
    Redis redis = new Redis(server, directory, "--lfu-log-factor", "0", "--lfu-decay-time", "0");
    String policy = use.equals("FREQ") ? "allkeys-lfu" : "allkeys-lru";
    redis.client.run("CONFIG SET maxmemory 1gb maxmemory-policy " + policy);
    redis.client.call("EVAL", FILL, "0", use, "" + USE);
    return redis;
  }

  private static long touchedCount(Redis redis, String use) {
    List<Reply> uses = Replied.elements(redis.client.call("EVAL", READ_USES, "0", use));
    assertThat(uses).hasSize(1000);
    return uses.stream()
        .mapToLong(Words::number)
        .filter(each -> use.equals("FREQ") ? each != USE : each < USE - 1)
        .count();
  }
}
