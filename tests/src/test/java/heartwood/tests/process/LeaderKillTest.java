package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.config.MemberAddress;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.support.caching.CacheAccessor;
import io.lettuce.core.support.caching.ClientSideCaching;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.UnifiedJedis;
import redis.clients.jedis.csc.CacheConfig;

/**
 * The leader is killed under load. Clients of the other nodes notice nothing, and clients that use
 * ONCE count exactly wherever they are connected. {@code -Dkills=100} for a long run.
 */
@Tag("slow")
@Tag("long")
class LeaderKillTest {
  private static final int KILLS = Integer.getInteger("kills", 1);
  private static final String ELECTION_MILLIS = System.getProperty("election.ms", "1500");
  private static final int PIPELINES_PER_NODE = 5;
  private static final int ROUNDS_AROUND_A_KILL = 5;
  private static final long RETRY_PAUSE_NANOS = 20_000_000;
  private static final Duration BOUND = Duration.ofMinutes(2);

  /** It miscounts if it runs twice, or if another write runs in its middle. */
  private static final String SCRIPT =
      "local n = redis.call('GET', KEYS[1]) + 1 redis.call('SET', KEYS[1], n) return n";

  private final AtomicReference<Throwable> failure = new AtomicReference<>();
  private final AtomicLong replyCount = new AtomicLong();
  private final AtomicLong brokenCount = new AtomicLong();
  private volatile boolean isOver;

  /** A client that checks each reply, in rounds. */
  private interface Script {
    /**
     * @param key a key that no other client uses
     * @param goesOn to be asked before each round
     */
    void run(String key, BooleanSupplier goesOn) throws Exception;
  }

  /** A client's thread. */
  private final class Runner {
    private final Thread thread;
    private final AtomicLong rounds = new AtomicLong();
    private volatile boolean isStopped;

    Runner(String key, Script script) {
      thread =
          new Thread(
              () -> {
                try {
                  script.run(key, () -> rounds.incrementAndGet() > 0 && !isStopped);
                } catch (Exception | AssertionError e) {
                  failure.compareAndSet(null, new AssertionError("client of " + key, e));
                }
              },
              key);
      thread.setDaemon(true);
      thread.start();
    }
  }

  @Test
  void clientsOfOtherNodesGetEveryReplyInItsPlace() throws InterruptedException {
    RedisClient lettuce = RedisClient.create();
    try (LocalCluster cluster =
        ClusterLayout.of(3, "--election-timeout-ms", ELECTION_MILLIS).withOwnElections().start()) {
      for (int kill = 1; kill <= KILLS; kill++) {
        cluster.awaitVersion();
        int leader = cluster.awaitLeader();
        killUnderLoad(cluster, leader, "kill" + kill + "-", lettuce);
        if (kill < KILLS) {
          cluster.start(leader);
        }
      }
    } finally {
      isOver = true;
      lettuce.shutdown(Duration.ZERO, BOUND);
    }
    System.out.printf(
        "kills=%d checkedReplies=%s brokenOnceConnections=%s%n", KILLS, replyCount, brokenCount);
  }

  private void killUnderLoad(LocalCluster cluster, int leader, String prefix, RedisClient lettuce)
      throws InterruptedException {
    List<Runner> lasting = new ArrayList<>();
    List<Runner> atLeader = new ArrayList<>();
    List<MemberAddress> members = cluster.memberAddresses();
    List<Integer> proxyPorts = members.stream().map(MemberAddress::proxyPort).toList();
    List<Integer> redirectPorts = members.stream().map(MemberAddress::redirectPort).toList();
    try {
      for (int node : cluster.members()) {
        int port = cluster.address(node).proxyPort();
        String name = prefix + node + "-";
        List<Runner> here = node == leader ? atLeader : lasting;
        for (int i = 0; i < PIPELINES_PER_NODE; i++) {
          here.add(new Runner(name + i, (key, goesOn) -> pipeline(port, key, goesOn)));
        }
        here.add(new Runner(name + "jedis", (key, goesOn) -> jedis(port, key, goesOn)));
        here.add(new Runner(name + "lettuce", (key, on) -> lettuce(lettuce, port, key, on)));
        lasting.add(new Runner(name + "proxy", (key, on) -> once(proxyPorts, node, key, on)));
        lasting.add(new Runner(name + "moved", (key, on) -> once(redirectPorts, node, key, on)));
      }
      awaitMoreRounds(atLeader);
      stop(atLeader);
      awaitMoreRounds(lasting);
      cluster.kill(leader);
      awaitMoreRounds(lasting);
    } finally {
      stop(atLeader);
      stop(lasting);
    }
    assertThat(failure.get()).doesNotThrowAnyException();
  }

  private void awaitMoreRounds(List<Runner> runners) {
    for (Runner runner : runners) {
      long wanted = runner.rounds.get() + ROUNDS_AROUND_A_KILL;
      Await.until(
          runner.thread.getName() + " goes on",
          BOUND,
          () -> runner.rounds.get() >= wanted || failure.get() != null);
    }
  }

  private static void stop(List<Runner> runners) throws InterruptedException {
    runners.forEach(runner -> runner.isStopped = true);
    for (Runner runner : runners) {
      runner.thread.join(BOUND.toMillis());
      assertThat(runner.thread.isAlive()).as(runner.thread.getName() + " still waits").isFalse();
    }
  }

  private void pipeline(int port, String key, BooleanSupplier goesOn) throws IOException {
    List<String[]> commands =
        List.of(
            new String[] {"INCR", key},
            new String[] {"GET", key},
            new String[] {"EVAL", SCRIPT, "1", key},
            new String[] {"GET", key},
            new String[] {"INCR", key},
            new String[] {"MULTI"},
            new String[] {"INCR", key},
            new String[] {"GET", key},
            new String[] {"EXEC"},
            new String[] {"GET", key},
            new String[] {"INCR", key});
    try (RawConnection connection = RawConnection.open(port, BOUND)) {
      for (long n = 0; goesOn.getAsBoolean(); n += 5) {
        List<Reply> replies = Replied.pipelined(connection, commands);

        assertThat(String.join(" ", replies.stream().map(LeaderKillTest::shown).toList()))
            .isEqualTo(
                "%1$d %1$d %2$d %2$d %3$d OK QUEUED QUEUED [%4$d, %4$d] %4$d %5$d",
                n + 1, n + 2, n + 3, n + 4, n + 5);
        replyCount.addAndGet(replies.size());
      }
    }
  }

  private static String shown(Reply reply) {
    if (reply instanceof Reply.IntegerReply integer) {
      return Long.toString(integer.value());
    } else if (reply instanceof Reply.SimpleString simple) {
      return simple.text();
    } else if (reply instanceof Reply.Array) {
      return Replied.elements(reply).stream().map(LeaderKillTest::shown).toList().toString();
    }
    String error = RawConnection.errorOf(reply);
    return error != null ? error : Replied.text(reply);
  }

  private void jedis(int port, String key, BooleanSupplier goesOn) {
    try (UnifiedJedis jedis =
        redis.clients.jedis.RedisClient.builder()
            .hostAndPort(new HostAndPort("127.0.0.1", port))
            .clientConfig(
                DefaultJedisClientConfig.builder()
                    .protocol(RedisProtocol.RESP3)
                    .timeoutMillis((int) BOUND.toMillis())
                    .build())
            .cacheConfig(CacheConfig.builder().maxSize(100).build())
            .build()) {
      while (goesOn.getAsBoolean()) {
        long written = jedis.incr(key);

        assertThat(jedis.get(key)).isEqualTo(Long.toString(written));
        replyCount.addAndGet(2);
      }
    }
  }

  @SuppressWarnings("deprecation") // Applications still use this API of the client.
  private void lettuce(RedisClient client, int port, String key, BooleanSupplier goesOn) {
    RedisURI uri = RedisURI.Builder.redis("127.0.0.1", port).withTimeout(BOUND).build();
    try (var connection = client.connect(uri)) {
      var cache =
          ClientSideCaching.enable(
              CacheAccessor.forMap(new ConcurrentHashMap<String, String>()),
              connection,
              TrackingArgs.Builder.enabled());
      while (goesOn.getAsBoolean()) {
        long written = connection.sync().incr(key);
        // Lettuce handles the invalidation after the reply, on another thread. The node answers
        // PING itself, so this waits for that thread and not for the log.
        connection.sync().ping();

        assertThat(cache.get(key)).isEqualTo(Long.toString(written));
        replyCount.addAndGet(2);
      }
    }
  }

  /** Sends each line until it has a result, and tries the next node after each failure. */
  private void once(List<Integer> ports, int firstNode, String key, BooleanSupplier goesOn) {
    long count = 0;
    String token = null;
    for (int position = firstNode - 1; !isOver; position = (position + 1) % ports.size()) {
      try (RawConnection connection = RawConnection.open(ports.get(position), BOUND)) {
        while (token != null || goesOn.getAsBoolean()) {
          token = token != null ? token : System.currentTimeMillis() + "-" + key + "." + count;
          String reply = shown(connection.call("ONCE", token, "INCR", key));
          if (reply.matches("(MOVED|CLUSTERDOWN|UNCERTAIN) .*")) {
            break;
          }
          assertThat(reply).isEqualTo(Long.toString(++count));
          replyCount.incrementAndGet();
          token = null;
        }
        if (token == null) {
          return;
        }
      } catch (IOException nodeIsDead) {
        brokenCount.incrementAndGet();
      }
      LockSupport.parkNanos(RETRY_PAUSE_NANOS);
    }
  }
}
