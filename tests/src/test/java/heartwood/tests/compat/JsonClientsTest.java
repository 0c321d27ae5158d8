package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.RealServer;
import java.util.List;
import java.util.Map;
import org.json.JSONArray;
import org.json.JSONObject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import redis.clients.jedis.DefaultJedisClientConfig;
import redis.clients.jedis.HostAndPort;
import redis.clients.jedis.RedisClient;
import redis.clients.jedis.RedisProtocol;
import redis.clients.jedis.json.JsonSetParams;
import redis.clients.jedis.json.Path;
import redis.clients.jedis.json.Path2;

/** The JSON APIs of client libraries, at a follower's proxy port. */
@Tag("slow")
@Tag("long")
class JsonClientsTest {
  @AutoClose private static final LocalCluster CLUSTER = LocalCluster.of(3);

  private static final String DOCUMENT =
      "{\"name\":\"Åse\",\"age\":41,\"on\":true,\"tags\":[\"a\"],\"address\":{\"zip\":\"0150\"}}";

  private record Address(String zip) {}

  @BeforeAll
  static void awaitVersion() {
    CLUSTER.awaitVersion();
  }

  @ParameterizedTest
  @EnumSource
  void jedisWithJsonPath(RedisProtocol protocol) {
    String key = "path:" + protocol;
    Path2 tags = Path2.of("tags");
    Path2 zip = Path2.of("$..zip");
    try (RedisClient jedis = jedis(protocol)) {
      assertThat(jedis.jsonSet(key, Path2.ROOT_PATH, DOCUMENT)).isEqualTo("OK");
      assertThat(jedis.jsonSet(key, tags, 1, JsonSetParams.jsonSetParams().nx())).isNull();
      assertThat(jedis.jsonGet(key, Path2.of("name"))).hasToString("[\"Åse\"]");
      assertThat(((JSONObject) jedis.jsonGet(key, tags, zip)).toMap())
          .isEqualTo(Map.of("$.tags", List.of(List.of("a")), "$..zip", List.of("0150")));
      assertThat(jedis.jsonType(key, Path2.of("age"))).containsExactly(int.class);
      assertThat(jedis.jsonNumIncrBy(key, Path2.of("age"), 0.5)).hasToString("[41.5]");
      assertThat(jedis.jsonToggle(key, Path2.of("on"))).containsExactly(false);
      assertThat(jedis.jsonStrAppend(key, zip, "!")).containsExactly(5L);
      assertThat(jedis.jsonStrLen(key, zip)).containsExactly(5L);
      assertThat(jedis.jsonArrAppendWithEscape(key, tags, "c", "d")).containsExactly(3L);
      assertThat(jedis.jsonArrInsertWithEscape(key, tags, 1, "b")).containsExactly(4L);
      assertThat(jedis.jsonArrIndexWithEscape(key, tags, "c")).containsExactly(2L);
      assertThat(jedis.jsonArrPop(key, tags)).containsExactly("d");
      assertThat(jedis.jsonArrTrim(key, tags, 0, 1)).containsExactly(2L);
      assertThat(jedis.jsonArrLen(key, Path2.of("$.*")))
          .containsExactly(null, null, null, 2L, null);
      assertThat(jedis.jsonMerge(key, Path2.of("address"), "{\"zip\":null,\"city\":\"Oslo\"}"))
          .isEqualTo("OK");
      assertThat(jedis.jsonObjKeys(key, Path2.of("address"))).containsExactly(List.of("city"));
      assertThat(jedis.jsonObjLen(key, Path2.ROOT_PATH)).containsExactly(5L);
      List<JSONArray> found = jedis.jsonMGet(tags, key, "absent");
      assertThat(found).hasToString("[[[\"a\",\"b\"]], null]");
      assertThat(jedis.jsonDebugMemory(key, tags).get(0)).isPositive();
      assertThat(jedis.jsonClear(key, tags)).isOne();
      assertThat(jedis.jsonDel(key, Path2.of("$['age','on']"))).isEqualTo(2);
      assertThat(jedis.jsonDel(key)).isOne();
    }
  }

  /** Jedis reads the legacy replies of TYPE and NUMINCRBY only in RESP2, also from Redis. */
  @ParameterizedTest
  @EnumSource
  @SuppressWarnings("deprecation") // Applications still use legacy paths.
  void jedisWithLegacyPaths(RedisProtocol protocol) {
    String key = "legacy:" + protocol;
    Path tags = Path.of(".tags");
    Path zip = Path.of("address.zip");
    try (RedisClient jedis = jedis(protocol)) {
      assertThat(jedis.jsonSetWithPlainString(key, Path.ROOT_PATH, DOCUMENT)).isEqualTo("OK");
      assertThat(jedis.jsonGetAsPlainString(key, Path.ROOT_PATH)).isEqualTo(DOCUMENT);
      assertThat(jedis.jsonSet(key, Path.of("address"), new Address("5003"))).isEqualTo("OK");
      assertThat(jedis.jsonGet(key, Address.class, Path.of("address")))
          .isEqualTo(new Address("5003"));
      if (protocol == RedisProtocol.RESP2) {
        assertThat(jedis.jsonType(key, Path.of("age"))).isEqualTo(int.class);
        assertThat(jedis.jsonNumIncrBy(key, Path.of("age"), 0.5)).isEqualTo(41.5);
      }
      assertThat(jedis.jsonToggle(key, Path.of("on"))).isEqualTo("false");
      assertThat(jedis.jsonStrAppend(key, zip, "!")).isEqualTo(5);
      assertThat(jedis.jsonStrLen(key, zip)).isEqualTo(5);
      assertThat(jedis.jsonArrAppend(key, tags, "c", "d")).isEqualTo(3);
      assertThat(jedis.jsonArrInsert(key, tags, 1, "b")).isEqualTo(4);
      assertThat(jedis.jsonArrIndex(key, tags, "c")).isEqualTo(2);
      assertThat(jedis.jsonArrPop(key, tags)).isEqualTo("d");
      assertThat(jedis.jsonArrTrim(key, tags, 0, 1)).isEqualTo(2);
      assertThat(jedis.jsonArrLen(key, tags)).isEqualTo(2);
      assertThat(jedis.jsonMerge(key, Path.of("address"), Map.of("city", "Oslo"))).isEqualTo("OK");
      assertThat(jedis.jsonObjKeys(key, Path.of("address"))).containsExactly("zip", "city");
      assertThat(jedis.jsonObjLen(key)).isEqualTo(5);
      assertThat(jedis.jsonMGet(zip, String.class, key, "absent")).containsExactly("5003!", null);
      assertThat(jedis.jsonDebugMemory(key)).isPositive();
      assertThat(jedis.jsonClear(key, tags)).isOne();
      assertThat(jedis.jsonDel(key, tags)).isOne();
    }
  }

  @Test
  void redisPy() {
    RedisTool python = RedisTool.require(RealServer.REDIS_PY.program());

    assertThat(python.run("src/test/python/json_client.py", port()))
        .contains("RESP2 ok", "RESP3 ok");
  }

  @Test
  void nodeRedis() {
    assertThat(NodeScript.run("json.js", port())).contains("RESP2 ok", "RESP3 ok");
  }

  private static RedisClient jedis(RedisProtocol protocol) {
    return RedisClient.builder()
        .hostAndPort(new HostAndPort("127.0.0.1", port()))
        .clientConfig(
            DefaultJedisClientConfig.builder().protocol(protocol).timeoutMillis(60_000).build())
        .build();
  }

  private static int port() {
    return CLUSTER.address(CLUSTER.follower()).proxyPort();
  }
}
