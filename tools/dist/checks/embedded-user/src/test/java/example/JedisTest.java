package example;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartwood.embedded.Heartwood;
import heartwood.embedded.HeartwoodExtension;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;

class JedisTest {
  static final long START_NANOS = System.nanoTime();

  @RegisterExtension
  static HeartwoodExtension cluster = new HeartwoodExtension(Heartwood.builder().nodes(3));

  @Test
  void aSessionSurvivesAFailoverAndThenExpires(Heartwood heartwood) {
    try (Jedis jedis = new Jedis(heartwood.uri(), 60_000)) {
      jedis.setex("session", 3600, "alice");
      System.out.println("first reply to Jedis: " + (System.nanoTime() - START_NANOS) / 1_000_000);

      heartwood.killLeader();
      assertEquals("alice", jedis.get("session"));

      heartwood.advanceTime(Duration.ofHours(2));
      assertNull(jedis.get("session"));
    }
    assertThrows(ClassNotFoundException.class, () -> Class.forName("ch.qos.logback.core.Appender"));
  }
}
