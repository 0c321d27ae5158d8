package heartwood.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.net.socket.LoopbackPorts;
import heartwood.testsupport.TestLog;
import java.net.URI;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.exceptions.JedisConnectionException;
import redis.clients.jedis.exceptions.JedisMovedDataException;
import redis.clients.jedis.params.SetParams;

@Tag("slow")
class HeartwoodTest {
  private static final int TIMEOUT_MILLIS = 120_000;

  @RegisterExtension
  static final HeartwoodExtension THREE_NODES =
      new HeartwoodExtension(Heartwood.builder().nodes(3).memoryPerNode(64 << 20));

  @Test
  void aConnectionAndItsDataSurviveTheLossOfOneLeaderAfterAnother(Heartwood heartwood) {
    try (Jedis jedis = connect(heartwood.uri())) {
      for (int kills = 1; kills <= 3; kills++) {
        long term = Long.parseLong(info(jedis, "raft_term"));
        jedis.incr("kills");

        heartwood.killLeader();

        assertThat(jedis.get("kills")).isEqualTo(String.valueOf(kills));
        assertThat(Long.parseLong(info(jedis, "raft_term"))).isGreaterThan(term);
      }
    }
  }

  @Test
  void theSentinelsNameAnotherMasterAfterEachKill(Heartwood heartwood) {
    for (int kills = 1; kills <= 3; kills++) {
      URI killed = master(heartwood);
      try (Jedis jedis = connect(killed)) {
        jedis.incr("masters");

        heartwood.killMaster();

        assertThatThrownBy(jedis::ping).isInstanceOf(JedisConnectionException.class);
      }
      assertThat(master(heartwood)).isNotEqualTo(killed);
      try (Jedis jedis = connect(master(heartwood))) {
        assertThat(jedis.get("masters")).isEqualTo(String.valueOf(kills));
      }
    }
  }

  @Test
  @Tag("long")
  void aSingleNodeKeepsAGivenSentinelPortAndStaysTheMaster() {
    int port = LoopbackPorts.reserve();
    try (Heartwood single = Heartwood.builder().set("sentinel-port", "" + port).start()) {
      single.killMaster();

      assertThat(single.sentinelUris()).extracting(URI::getPort).containsExactly(port);
      assertThat(master(single)).isEqualTo(single.uri());
    }
  }

  /** The master that all Sentinels name. */
  private static URI master(Heartwood heartwood) {
    Set<String> named = new HashSet<>();
    for (URI sentinel : heartwood.sentinelUris()) {
      try (Jedis jedis = connect(sentinel)) {
        named.add(String.join(":", jedis.sentinelGetMasterAddrByName("mymaster")));
      }
    }
    assertThat(named).hasSize(1);
    return URI.create("redis://" + named.iterator().next());
  }

  @Test
  void advancingTheTimeExpiresOnlyTheKeysThatAreDue(Heartwood heartwood) {
    try (Jedis jedis = connect(heartwood.uri())) {
      jedis.set("hour", "a", SetParams.setParams().ex(3600));
      jedis.set("day", "b", SetParams.setParams().ex(86_400));

      heartwood.advanceTime(Duration.ofSeconds(3601));

      assertThat(jedis.mget("hour", "day")).containsExactly(null, "b");
      assertThat(jedis.ttl("day")).isLessThan(86_400 - 3600);

      heartwood.advanceTime(Duration.ofDays(400));

      assertThat(jedis.get("day")).isNull();
    }
  }

  @Test
  void exactlyOneOfTheClusterAddressesTakesWrites(Heartwood heartwood) {
    assertThat(heartwood.clusterUris())
        .hasSize(3)
        .filteredOn(HeartwoodTest::takesWrites)
        .hasSize(1);
  }

  private static boolean takesWrites(URI uri) {
    try (Jedis jedis = connect(uri)) {
      return jedis.set("redirected", "1").equals("OK");
    } catch (JedisMovedDataException e) {
      return false;
    }
  }

  @Test
  void nodesKeepToTheirMemoryAndDoNotPoll(Heartwood heartwood) {
    try (Jedis jedis = connect(heartwood.uri())) {
      assertThat(jedis.configGet("command-budget", "overlay-max-bytes", "busy-poll-us"))
          .containsEntry("command-budget", String.valueOf(16 << 20))
          .containsEntry("overlay-max-bytes", String.valueOf(8 << 20))
          .containsEntry("busy-poll-us", "0");
    }
  }

  @Test
  void aSingleNodeComesBackWithItsDataAndItsTime() {
    try (Heartwood single = Heartwood.builder().set("requirepass", "two words").start()) {
      single.advanceTime(Duration.ofDays(1));
      try (Jedis jedis = connect(single.uri())) {
        jedis.auth("two words");
        jedis.set("key", "kept", SetParams.setParams().ex(3600));
      }

      single.killLeader();

      try (Jedis jedis = connect(single.uri())) {
        jedis.auth("two words");
        assertThat(jedis.get("key")).isEqualTo("kept");
        assertThat(jedis.ttl("key")).isBetween(1L, 3600L);
      }
    }
  }

  @Test
  void wrongSettingsAreRefusedWithTheirNames(Heartwood heartwood) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Heartwood.builder().nodes(2))
        .withMessage("nodes: 2 (expected: 1, 3, 5 or 7)");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Heartwood.builder().set("PORT", "6379").start())
        .withMessage("port: an embedded cluster sets it itself");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Heartwood.builder().nodes(3).set("sentinel-port", "26379").start())
        .withMessageContaining("sentinelUris()");
    assertThatIllegalArgumentException()
        .isThrownBy(() -> Heartwood.builder().set("maxclients", "many").start())
        .withMessageContaining("maxclients");
    assertThatThrownBy(() -> heartwood.advanceTime(Duration.ofSeconds(-1)))
        .isInstanceOf(IllegalArgumentException.class);
  }

  private static Jedis connect(URI uri) {
    return new Jedis(uri, TIMEOUT_MILLIS);
  }

  private static String info(Jedis jedis, String field) {
    return jedis
        .info("raft")
        .lines()
        .filter(line -> line.startsWith(field + ":"))
        .findFirst()
        .orElseThrow()
        .substring(field.length() + 1);
  }

  @BeforeEach
  void allowKills() {
    TestLog.current().allowErrors("it was killed on request");
  }
}
