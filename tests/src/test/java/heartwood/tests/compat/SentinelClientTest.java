package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisURI;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.JedisClientConfig;
import redis.clients.jedis.RedisSentinelClient;

/** Clients that know Redis Sentinel move to a living node by themselves when theirs dies. */
@Tag("slow")
@Tag("long")
class SentinelClientTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(20);
  private static final String NAME = "mymaster";

  @AutoClose
  private final LocalCluster cluster =
      ClusterLayout.of(3).withSentinelPorts().withOwnElections().start();

  private final List<Integer> sentinelPorts =
      cluster.members().stream().map(cluster.layout()::sentinelPort).toList();

  @Test
  void jedisMovesWhenItsNodeDies() {
    Set<HostAndPort> sentinels =
        sentinelPorts.stream()
            .map(port -> new HostAndPort("127.0.0.1", port))
            .collect(Collectors.toSet());
    JedisClientConfig config =
        DefaultJedisClientConfig.builder().timeoutMillis((int) TIMEOUT.toMillis()).build();
    try (RedisSentinelClient jedis =
        RedisSentinelClient.builder()
            .masterName(NAME)
            .sentinels(sentinels)
            .clientConfig(config)
            .sentinelClientConfig(config)
            .build()) {
      killTheMasterUnder(() -> jedis.incr("counter"), () -> jedis.get("counter"));
    }
  }

  @Test
  void lettuceMovesWhenItsNodeDies() {
    RedisURI.Builder uri = RedisURI.builder().withSentinelMasterId(NAME).withTimeout(TIMEOUT);
    sentinelPorts.forEach(port -> uri.withSentinel("127.0.0.1", port));
    RedisClient client = RedisClient.create(uri.build());
    try (var connection = client.connect()) {
      var commands = connection.sync();
      killTheMasterUnder(() -> commands.incr("counter"), () -> commands.get("counter"));
    } finally {
      client.shutdown(Duration.ZERO, TIMEOUT);
    }
  }

  /** Kills the node that the application uses, and leaves it dead. */
  private void killTheMasterUnder(LongSupplier increment, Supplier<String> read) {
    ApplicationLoop application = new ApplicationLoop(cluster, increment, read);
    try (application) {
      application.awaitProgress();
      cluster.kill(master(1));
      application.awaitProgress();
    }
    application.check();
  }

  @Test
  void subscribersAreNotifiedOfTheNewMaster() throws IOException {
    int first = master(1);
    int other = first % 3 + 1;
    try (RawConnection subscriber = connect(other)) {
      subscriber.call("SUBSCRIBE", "+switch-master");

      cluster.kill(first);

      String payload = Replied.texts(subscriber.receive()).get(2);
      int second = master(other);
      assertThat(second).isNotEqualTo(first);
      assertThat(payload)
          .isEqualTo(String.join(" ", NAME, plainAddress(first), plainAddress(second)));
    }
  }

  private String plainAddress(int node) {
    return "127.0.0.1 " + cluster.address(node).proxyPort();
  }

  private RawConnection connect(int node) throws IOException {
    return RawConnection.open(sentinelPorts.get(node - 1));
  }

  /** The number of the master that a node tells; 0 if it knows none yet. */
  private int master(int node) {
    try (RawConnection sentinel = connect(node)) {
      Reply address = sentinel.call("SENTINEL", "GET-MASTER-ADDR-BY-NAME", NAME);
      return address instanceof Reply.Array array
          ? cluster.members().stream()
              .filter(
                  each -> plainAddress(each).endsWith(" " + Replied.text(array.elements().get(1))))
              .findFirst()
              .orElseThrow()
          : 0;
    } catch (IOException e) {
      return 0;
    }
  }

  @BeforeEach
  void awaitOneMaster() {
    Await.until(
        "all nodes tell one master",
        () -> {
          List<Integer> told = cluster.members().stream().map(this::master).distinct().toList();
          return told.size() == 1 && told.get(0) != 0;
        });
  }
}
