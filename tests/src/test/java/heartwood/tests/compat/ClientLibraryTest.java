package heartwood.tests.compat;

import static heartwood.tests.chaos.FaultForm.KILL_LEADER;
import static heartwood.tests.chaos.FaultForm.STOP_LEADER;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.chaos.FaultLoop;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TimeoutOptions;
import io.lettuce.core.cluster.ClusterClientOptions;
import io.lettuce.core.cluster.ClusterTopologyRefreshOptions;
import io.lettuce.core.cluster.RedisClusterClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.JedisCluster;
import redis.clients.jedis.UnifiedJedis;

/**
 * The usual Java clients, as applications use them: reading, writing, and going on when the leader
 * changes. What an application may be told then is the certainty rule's business: {@link
 * ApplicationLoop}.
 */
@Tag("slow")
@Tag("long")
@Order(1)
class ClientLibraryTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final int ATTEMPTS = 5;
  private static final Duration RETRIES = Duration.ofSeconds(10);
  private static final JedisClientConfig JEDIS =
      DefaultJedisClientConfig.builder().timeoutMillis((int) TIMEOUT.toMillis()).build();

  @AutoClose private final LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start();

  @Test
  void jedisPooledOnAFollowersProxyFollowsALeaderChange() throws IOException {
    try (UnifiedJedis jedis =
        redis.clients.jedis.RedisClient.builder()
            .hostAndPort(
                new HostAndPort("127.0.0.1", cluster.address(cluster.follower()).proxyPort()))
            .clientConfig(JEDIS)
            .build()) {
      jedis.set("k", "v");
      assertThat(jedis.get("k")).isEqualTo("v");
      jedis.hset("h", Map.of("a", "1", "b", "2"));
      assertThat(jedis.hgetAll("h")).isEqualTo(Map.of("a", "1", "b", "2"));
      assertThat(jedis.mget("k", "none")).containsExactly("v", null);
      assertThat(jedis.expire("k", 1000)).isEqualTo(1);
      assertThat(jedis.ttl("k")).isBetween(1L, 1000L);

      changeLeaderUnder(() -> jedis.incr("counter"), () -> jedis.get("counter"));
    }
  }

  @Test
  @SuppressWarnings("deprecation") // Applications still use this API of the client.
  void jedisClusterFollowsALeaderChange() throws IOException {
    Set<HostAndPort> nodes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> new HostAndPort("127.0.0.1", cluster.address(node).redirectPort()))
            .collect(Collectors.toSet());
    try (JedisCluster jedis = new JedisCluster(nodes, JEDIS, ATTEMPTS, RETRIES)) {
      for (int i = 0; i < 100; i++) {
        jedis.set("k" + i, "v" + i);
      }
      assertThat(jedis.get("k42")).isEqualTo("v42");
      jedis.hset("h", "f", "1");
      assertThat(jedis.hgetAll("h")).isEqualTo(Map.of("f", "1"));

      changeLeaderUnder(() -> jedis.incr("counter"), () -> jedis.get("counter"));
    }
  }

  @Test
  void lettuceOnAFollowersProxyFollowsALeaderChange() throws IOException {
    RedisClient client =
        RedisClient.create(
            RedisURI.builder()
                .withHost("127.0.0.1")
                .withPort(cluster.address(cluster.follower()).proxyPort())
                .withTimeout(TIMEOUT)
                .build());
    try (var connection = client.connect()) {
      var commands = connection.sync();
      assertThat(commands.set("k", "v")).isEqualTo("OK");
      assertThat(commands.get("k")).isEqualTo("v");
      commands.hset("h", Map.of("a", "1", "b", "2"));
      assertThat(commands.hgetall("h")).isEqualTo(Map.of("a", "1", "b", "2"));

      changeLeaderUnder(() -> commands.incr("counter"), () -> commands.get("counter"));
    } finally {
      client.shutdown(Duration.ZERO, TIMEOUT);
    }
  }

  @Test
  void lettuceClusterFollowsALeaderChange() throws IOException {
    List<RedisURI> nodes =
        IntStream.rangeClosed(1, 3)
            .mapToObj(node -> RedisURI.create("127.0.0.1", cluster.address(node).redirectPort()))
            .peek(uri -> uri.setTimeout(TIMEOUT))
            .toList();
    RedisClusterClient client = RedisClusterClient.create(nodes);
    client.setOptions(
        ClusterClientOptions.builder()
            .topologyRefreshOptions(
                ClusterTopologyRefreshOptions.builder()
                    .enablePeriodicRefresh(Duration.ofSeconds(1))
                    .build())
            .timeoutOptions(TimeoutOptions.enabled(TIMEOUT))
            .build());
    try (var connection = client.connect()) {
      var commands = connection.sync();
      for (int i = 0; i < 100; i++) {
        commands.set("k" + i, "v" + i);
      }
      assertThat(commands.get("k42")).isEqualTo("v42");
      commands.hset("h", "f", "1");
      assertThat(commands.hgetall("h")).isEqualTo(Map.of("f", "1"));

      changeLeaderUnder(() -> commands.incr("counter"), () -> commands.get("counter"));
    } finally {
      client.shutdown(Duration.ZERO, TIMEOUT);
    }
  }

  private void changeLeaderUnder(LongSupplier increment, Supplier<String> read) throws IOException {
    FaultLoop.run(List.of(STOP_LEADER, KILL_LEADER), new ApplicationLoop(cluster, increment, read));
  }
}
