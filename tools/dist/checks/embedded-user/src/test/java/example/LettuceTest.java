package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartwood.embedded.Heartwood;
import heartwood.embedded.HeartwoodExtension;
import io.lettuce.core.RedisClient;
import io.lettuce.core.api.sync.RedisCommands;
import io.netty.util.Version;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class LettuceTest {
  static final long START_NANOS = System.nanoTime();

  @RegisterExtension
  static HeartwoodExtension cluster = new HeartwoodExtension(Heartwood.builder().nodes(3));

  @Test
  void aSessionSurvivesAFailoverAndThenExpires(Heartwood heartwood) {
    try (RedisClient client = RedisClient.create(heartwood.uri().toString())) {
      RedisCommands<String, String> redis = client.connect().sync();
      redis.setex("session", 3600, "alice");
      System.out.println(
          "first reply to Lettuce: " + (System.nanoTime() - START_NANOS) / 1_000_000);

      heartwood.killLeader();
      assertEquals("alice", redis.get("session"));

      heartwood.advanceTime(Duration.ofHours(2));
      assertNull(redis.get("session"));
    }
    // Lettuce has its own Netty 4.1, and the nodes have 4.2.
    Version.identify()
        .values()
        .forEach(jar -> assertTrue(jar.artifactVersion().startsWith("4.1.")));
  }
}
