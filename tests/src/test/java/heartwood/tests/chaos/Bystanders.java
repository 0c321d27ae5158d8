package heartwood.tests.chaos;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.tests.rig.CachingJedis;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import redis.clients.jedis.UnifiedJedis;

/**
 * Pipelines, and Jedis and Lettuce with their caches, on each node. They notice nothing of the loss
 * of another node, and get every reply in its place.
 */
final class Bystanders extends CheckedLoad {
  private static final int PIPELINES_PER_NODE = 5;

  /** It miscounts if it runs twice, or if another write runs in its middle. */
  private static final String SCRIPT =
      "local n = redis.call('GET', KEYS[1]) + 1 redis.call('SET', KEYS[1], n) return n";

  private final RedisClient lettuce = RedisClient.create();
  private final Map<Integer, List<LoopingClient>> byNode = new HashMap<>();

  Bystanders(LocalCluster cluster) {
    super(cluster, 1);
    cluster.members().forEach(this::afterReturnOf);
  }

  @Override
  protected void beforeLossOf(int node) {
    LoopingClient.stopAll(byNode.getOrDefault(node, List.of()));
  }

  @Override
  protected void afterReturnOf(int node) {
    cluster.awaitVersion();
    int port = cluster.address(node).proxyPort();
    String prefix = UUID.randomUUID() + "-";
    List<LoopingClient> here = new ArrayList<>();
    for (int i = 0; i < PIPELINES_PER_NODE; i++) {
      String key = prefix + i;
      here.add(add(node, true, client -> pipeline(key, client)));
    }
    here.add(add(node, true, client -> jedis(port, prefix + "jedis", client)));
    here.add(add(node, true, client -> lettuce(port, prefix + "lettuce", client)));
    byNode.put(node, here);
  }

  private static void pipeline(String key, LoopingClient client) {
    String[] incr = {"INCR", key};
    String[] get = {"GET", key};
    String[][] commands = {
      incr, get, {"EVAL", SCRIPT, "1", key}, get, incr, {"MULTI"}, incr, get, {"EXEC"}, get, incr
    };
    long n = 5 * client.successes();
    try {
      List<Reply> replies = Replied.pipelined(client.connection(), List.of(commands));
      assertThat(String.join(" ", replies.stream().map(Replied::plain).toList()))
          .isEqualTo(
              "%1$d %1$d %2$d %2$d %3$d OK QUEUED QUEUED [%4$d, %4$d] %4$d %5$d",
              n + 1, n + 2, n + 3, n + 4, n + 5);
    } catch (IOException e) {
      throw new AssertionError("the connection broke", e);
    }
    client.succeed();
  }

  private void jedis(int port, String key, LoopingClient self) {
    try (UnifiedJedis jedis = CachingJedis.at(port)) {
      while (self.goesOn()) {
        long written = jedis.incr(key);

        assertThat(jedis.get(key)).isEqualTo(Long.toString(written));
        self.succeed();
      }
    }
  }

  @SuppressWarnings("deprecation") // Applications still use this API of the client.
  private void lettuce(int port, String key, LoopingClient self) {
    RedisURI uri = RedisURI.Builder.redis("127.0.0.1", port).withTimeout(BOUND).build();
    try (var connection = lettuce.connect(uri)) {
      var cache =
          ClientSideCaching.enable(
              CacheAccessor.forMap(new ConcurrentHashMap<String, String>()),
              connection,
              TrackingArgs.Builder.enabled());
      while (self.goesOn()) {
        long written = connection.sync().incr(key);
        // Lettuce handles the invalidation after the reply, on another thread. The node answers
        // PING itself, so this waits for that thread and not for the log.
        connection.sync().ping();

        assertThat(cache.get(key)).isEqualTo(Long.toString(written));
        self.succeed();
      }
    }
  }

  @Override
  public void close() {
    try {
      super.close();
    } finally {
      lettuce.shutdown(Duration.ZERO, BOUND);
    }
  }
}
