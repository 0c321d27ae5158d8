package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Await;
import io.github.bucket4j.Bucket;
import io.github.bucket4j.BucketConfiguration;
import io.github.bucket4j.redis.lettuce.Bucket4jLettuce;
import io.lettuce.core.RedisClient;
import io.lettuce.core.RedisException;
import io.lettuce.core.RedisURI;
import io.lettuce.core.codec.ByteArrayCodec;
import io.lettuce.core.codec.RedisCodec;
import io.lettuce.core.codec.StringCodec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Bucket4j, which keeps its buckets by scripts, gives each token once while the leader dies. */
@Tag("slow")
@Tag("long")
class TokenBucketTest {
  private static final int TOKENS = 100;
  private static final int CLIENTS = 2;

  @AutoClose private final LocalCluster cluster = ClusterLayout.of(3).withOwnElections().start();

  private final AtomicInteger granted = new AtomicInteger();

  /** The application got an error: a token may be gone, or not. */
  private final AtomicInteger uncertain = new AtomicInteger();

  @Test
  void eachTokenIsGivenOnce() throws InterruptedException {
    cluster.awaitVersion();
    int leader = cluster.awaitLeader();
    long term = cluster.term(leader);
    List<Thread> clients = new ArrayList<>();
    for (int i = 1; i <= CLIENTS; i++) {
      int port = cluster.address((leader + i - 1) % cluster.size() + 1).proxyPort();
      Thread client = new Thread(() -> takeAll(port), "bucket-" + i);
      client.setDaemon(true);
      client.start();
      clients.add(client);
    }

    Await.until("some tokens are taken", () -> granted.get() >= TOKENS / 3);
    cluster.kill(leader);
    cluster.awaitLeaderAfter(term);
    for (Thread client : clients) {
      client.join(BOUND.toMillis());
      assertThat(client.isAlive()).isFalse();
    }

    System.out.println("tokens granted " + granted + " uncertain " + uncertain);
    assertThat(granted.get()).isBetween(TOKENS - uncertain.get(), TOKENS);
  }

  private void takeAll(int port) {
    RedisURI node = RedisURI.create("127.0.0.1", port);
    node.setTimeout(BOUND);
    RedisClient client = RedisClient.create(node);
    try (var connection =
        client.connect(RedisCodec.of(StringCodec.UTF8, ByteArrayCodec.INSTANCE))) {
      Bucket bucket =
          Bucket4jLettuce.casBasedBuilder(connection)
              .build()
              .builder()
              .build("bucket", TokenBucketTest::configuration);
      boolean isEmpty = false;
      while (!isEmpty) {
        try {
          isEmpty = !bucket.tryConsume(1);
          granted.addAndGet(isEmpty ? 0 : 1);
        } catch (RedisException e) {
          uncertain.incrementAndGet();
        }
      }
    } finally {
      client.shutdown(Duration.ZERO, BOUND);
    }
  }

  /** No token comes back while the test runs. */
  private static BucketConfiguration configuration() {
    return BucketConfiguration.builder()
        .addLimit(limit -> limit.capacity(TOKENS).refillIntervally(1, Duration.ofDays(1)))
        .build();
  }
}
