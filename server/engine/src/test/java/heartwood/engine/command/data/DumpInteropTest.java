package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.Replies;
import heartwood.engine.command.Server;
import heartwood.testsupport.RealServer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Keys of every type and encoding go from a real server to us and back, by DUMP and RESTORE. */
@ParameterizedClass
@EnumSource(names = {"REDIS_7_0", "REDIS_8_8", "VALKEY_9_1"})
class DumpInteropTest extends SteppedServer {
  private static final String FAR = "4000000000000";

  /** The fields of XINFO STREAM FULL that every server has, and that a payload keeps. */
  private static final Set<String> STREAM_FIELDS =
      Set.of(
          "length",
          "last-generated-id",
          "max-deleted-entry-id",
          "entries-added",
          "recorded-first-entry-id",
          "entries",
          "groups",
          "name",
          "last-delivered-id",
          "entries-read",
          "pel-count",
          "pending",
          "consumers",
          "seen-time");

  @AutoClose private final RealRedis redis;

  DumpInteropTest(RealServer other) {
    redis = RealRedis.start(other, "--enable-debug-command", "yes");
  }

  /** The commands that build the key k. "300 times" repeats one, with # for its number. */
  static Stream<String> values() {
    String integers =
        "0 127 128 -1 4095 -4096 32767 -32768 8388607 -8388608 2147483647 -2147483648"
            + " 9223372036854775807 -9223372036854775808";
    return Stream.of(
        "SET k \"\"",
        "SET k -5",
        "SET k 30000",
        "SET k -2000000000",
        "SET k 9000000000",
        "SET k \"\\x00\\xff\\x0d\\x0a\"",
        "SETRANGE k 1500000 end; 200 times APPEND k compressible-#",
        "PFADD k a b c",
        "RPUSH k a \"\" 007 " + integers,
        "2000 times RPUSH k element-#",
        "DEBUG QUICKLIST-PACKED-THRESHOLD 100; RPUSH k a "
            + "x".repeat(200)
            + " b; DEBUG QUICKLIST-PACKED-THRESHOLD 1gb",
        "SADD k 3 1 -2",
        "SADD k 70000 1",
        "SADD k " + integers,
        "SADD k c a b",
        "600 times SADD k member-#",
        "ZADD k 1.5 a -inf b inf c 3 d 1e-300 e 0.1 f 12345678901234567 g",
        "ZADD k -inf low; 300 times ZADD k #.25 member-#",
        "GEOADD k 13.36 38.11 Palermo",
        "HSET k name a 7 8 \"\" \"\"",
        "HSET k " + "f".repeat(1000) + " long; 600 times HSET k field-# value-#",
        "XGROUP CREATE k g $ MKSTREAM",
        "XADD k 5-5 f v; XDEL k 5-5",
        "XADD k 1-18446744073709551615 f v f w; XADD k 18446744073709551615-0 12 -34",
        // The lengths at which a listpack's element changes its encoding.
        IntStream.of(63, 64, 125, 126, 4095, 4096, 16377, 16379)
            .mapToObj(length -> "XADD k * f " + "x".repeat(length))
            .collect(Collectors.joining("; ")),
        "250 times XADD k #-1 a # b x; XADD k 300-0 other field; XGROUP CREATE k g 0;"
            + " XGROUP CREATE k late $; XGROUP CREATECONSUMER k g idle;"
            + " XREADGROUP GROUP g alice COUNT 120 STREAMS k >;"
            + " XREADGROUP GROUP g bob COUNT 5 STREAMS k >; XACK k g 3-1;"
            + " XCLAIM k g bob 0 7-1 RETRYCOUNT 9; XDEL k 9-1 200-1; XTRIM k MINID 5");
  }

  @ParameterizedTest(name = "{index}")
  @MethodSource("values")
  @Tag("long")
  void aValueIsEqualAfterTheWayHereAndBack(String commands) {
    build(commands);

    move(redis, "k", server, "k");
    move(server, "k", redis, "back");

    assertThat(contents(server, "k")).isEqualTo(contents(redis, "k"));
    assertThat(contents(redis, "back")).isEqualTo(contents(redis, "k"));
  }

  @ParameterizedTest
  @ValueSource(ints = {3, 600})
  void fieldExpiriesAreKept(int fieldCount) {
    assumeTrue(!redis.send("HTTL").contains("unknown"), "Redis 7.0 has no field expiry");
    build(fieldCount + " times HSET k f# v#; HPEXPIREAT k " + FAR + " FIELDS 1 f1");
    build("HPEXPIREAT k 4000000000777 FIELDS 1 f2");
    String expiries = " FIELDS 3 f1 f2 f3";

    move(redis, "k", server, "k");

    assertThat(contents(server, "k")).isEqualTo(contents(redis, "k"));
    assertThat(call("HPEXPIRETIME k" + expiries)).isEqualTo("[" + FAR + ", 4000000000777, -1]");
    if (redis.send("INFO", "server").contains("valkey_version")) {
      assertThat(restore(server, "k", redis, "back")).contains("payload version");
    } else {
      move(server, "k", redis, "back");
      assertThat(contents(redis, "back")).isEqualTo(contents(redis, "k"));
      assertThat(ask(redis, "HPEXPIRETIME back" + expiries))
          .isEqualTo(ask(redis, "HPEXPIRETIME k" + expiries));
    }
  }

  @Test
  void aStreamWithTheFeaturesOfRedis8KeepsItsEntriesAndPendingEntries() {
    assumeTrue(!redis.send("XNACK").contains("unknown"), "only Redis 8.8 has XNACK");
    build(
        "3 times XADD k #-0 f v; XADD k IDMP producer id * f v; XGROUP CREATE k g 0;"
            + " XREADGROUP GROUP g c STREAMS k >; XNACK k g FAIL IDS 1 2-0");

    move(redis, "k", server, "k");
    move(server, "k", redis, "back");

    assertThat(ask(server, "XRANGE k - +")).isEqualTo(ask(redis, "XRANGE k - +"));
    assertThat(call("XAUTOCLAIM k g other 100000000000 0 JUSTID")).contains("[\"2-0\"]");
    assertThat(ask(redis, "XPENDING back g").toString()).startsWith("[4, ");
  }

  @Test
  void anEntryOnWhoseFormatServersDisagreeGoesOnlyToServersThatReadIt() {
    build("XADD k 1-1 f " + "x".repeat(16_378));

    move(redis, "k", server, "k");

    assertThat(contents(server, "k")).isEqualTo(contents(redis, "k"));
    move(server, "k", server, "copy");
    assertThat(contents(server, "copy")).isEqualTo(contents(redis, "k"));
    if (redis.has("XNACK")) { // Redis 8.8
      move(server, "k", redis, "back");
      assertThat(contents(redis, "back")).isEqualTo(contents(redis, "k"));
    } else {
      assertThat(restore(server, "k", redis, "back")).contains("payload version");
    }
  }

  private void build(String commands) {
    for (String command : commands.split("; ", -1)) {
      String[] parts = command.split(" times ", -1);
      for (int i = 1; i <= (parts.length == 1 ? 1 : Integer.parseInt(parts[0])); i++) {
        ask(redis, parts[parts.length - 1].replace("#", Integer.toString(i)));
      }
    }
  }

  private static void move(Server from, String key, Server to, String newKey) {
    assertThat(restore(from, key, to, newKey)).isEqualTo("OK");
  }

  private static String restore(Server from, String key, Server to, String newKey) {
    String payload = ask(from, "DUMP " + key).toString();
    return to.ask("RESTORE " + newKey + " 0 " + payload).toString();
  }

  private static Object ask(Server any, String line) {
    Object reply = any.ask(line);
    assertThat(reply.toString()).as(line).doesNotStartWith("-");
    return reply;
  }

  /** A value in a form that is equal on all servers. */
  private static Object contents(Server any, String key) {
    String type = ask(any, "TYPE " + key).toString();
    return switch (type) {
      case "string" -> // A long string is zeros up to its last bytes.
          List.of(
              ask(any, "STRLEN " + key),
              ask(any, "BITCOUNT " + key),
              ask(any, "GETRANGE " + key + " -5000 -1"));
      case "list" -> ask(any, "LRANGE " + key + " 0 -1");
      case "set" -> Set.copyOf((List<?>) ask(any, "SMEMBERS " + key));
      case "hash" -> pairs(ask(any, "HGETALL " + key));
      case "zset" ->
          pairs(ask(any, "ZRANGE " + key + " 0 -1 WITHSCORES")).entrySet().stream()
              .map(each -> each.getKey() + " " + score(each.getValue()))
              .toList();
      case "stream" -> streamFields(ask(any, "XINFO STREAM " + key + " FULL COUNT 0"));
      default -> throw new AssertionError("type of " + key + ": " + type);
    };
  }

  private static double score(Object quoted) {
    return Double.parseDouble(quoted.toString().replace("\"", "").replace("inf", "Infinity"));
  }

  private static Map<String, Object> streamFields(Object reply) {
    Map<String, Object> fields = pairs(reply);
    fields.keySet().retainAll(STREAM_FIELDS);
    for (String nested : List.of("groups", "consumers")) {
      fields.computeIfPresent(
          nested,
          (name, list) -> ((List<?>) list).stream().map(DumpInteropTest::streamFields).toList());
    }
    return fields;
  }

  private static Map<String, Object> pairs(Object reply) {
    Map<String, Object> pairs = new LinkedHashMap<>();
    Replies.map(reply).forEach((name, value) -> pairs.put(name.replace("\"", ""), value));
    return pairs;
  }
}
