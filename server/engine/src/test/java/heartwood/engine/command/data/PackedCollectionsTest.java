package heartwood.engine.command.data;

import static heartwood.testsupport.Texts.joined;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import heartwood.engine.command.DataServer;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Small hashes, sets and sorted sets in one row: their order, their limits and their history. */
class PackedCollectionsTest extends SteppedServer {
  private static final byte ELEMENTS = 3;
  private static final byte GARBAGE = 0x41;
  private static final String LONG = "x".repeat(65);

  PackedCollectionsTest() {
    server.sweepRows = 0;
  }

  @ParameterizedTest
  @CsvSource({
    "HSET k name a email b age c city d;HSET k email e, HKEYS k, name email age city",
    "HSET k c 1 b 2 a 3;HDEL k c;HSET k c 4, HGETALL k, b 2 a 3 c 4",
    "HSET k c 1 b 2 a 3, HSCAN k 0 COUNT 1 NOVALUES, 0 c b a",
    "HSET k c 1 b 2 a 3, HRANDFIELD k 9, c b a",
    "SADD k 30 4 -100 7 -9, SMEMBERS k, -100 -9 4 7 30",
    "SADD k 30 4 pear 1 apple, SMEMBERS k, 4 30 pear 1 apple",
    "SADD k 9 -0 1;SREM k -0, SSCAN k 0 COUNT 1, 0 9 1",
    "SADD k 9223372036854775808 1, SMEMBERS k, 9223372036854775808 1",
    "SADD k 1 -9223372036854775808, SMEMBERS k, -9223372036854775808 1",
    "SADD a 30 4;SADD b 7 100;SUNIONSTORE k a b, SMEMBERS k, 4 7 30 100",
    "SADD k 30 4;SADD b 7 100, SUNION k b, 4 7 30 100",
    "SADD k d c b a;SADD b c;SDIFFSTORE k k b, SMEMBERS k, d b a",
    "SADD a d c b;SADD b a b c d;SINTERSTORE k b a, SMEMBERS k, d c b",
    "ZADD k 3 a 1 c 2 b, ZSCAN k 0 COUNT 1, 0 c 1 b 2 a 3"
  })
  void orderSurvivesCopyRenameAndRewind(String writes, String read, String order) {
    run(writes.split(";", -1));
    long then = server.revision;
    assertThat(plain(call(read))).isEqualTo(order);

    run("COPY k copy", "DEL k", "RENAME copy k");
    assertThat(plain(call(read))).isEqualTo(order);
    run("DEL k");
    assertThat(plain(at(then, read))).isEqualTo(order);
    run("REWIND k TO @" + then);
    assertThat(plain(call(read))).isEqualTo(order);
  }

  @Test
  void integersAscendUpTo512AlsoInRows() {
    run("SADD k" + many(512, " #"), "SADD few 5 7", "SADD one 9 " + LONG);
    String ascending = many(512, " #").substring(1);

    assertThat(plain(call("SMEMBERS k"))).isEqualTo(ascending);
    assertThat(plain(call("SSCAN k 0"))).isEqualTo("0 " + ascending);
    assertThat(plain(call("SDIFF k few one"))).isEqualTo(ascending.replaceAll(" [579]\\b", ""));
  }

  @ParameterizedTest
  @CsvSource({
    "SADD, ' #LONG', 128, SSCAN",
    "HSET, ' #LONG v', 512, HSCAN",
    "ZADD, ' # #LONG', 128, ZSCAN"
  })
  void whatRedisKeepsInAListpackIsScannedInOnePage(
      String add, String element, int limit, String scan) {
    String elements = element.replace("LONG", "x".repeat(61));
    run(add + " k" + many(limit, elements), add + " more" + many(limit + 1, elements));

    for (String cursor : List.of(" 0", " 4503599627370496")) {
      assertThat(plain(call(scan + " k" + cursor)))
          .startsWith("0 ")
          .contains(many(limit, " #x").trim().split(" ", -1));
    }
    assertThat(plain(call(scan + " more 0"))).doesNotStartWith("0 ");
  }

  @Test
  void smallSortedSetInRowsIsScannedByScore() {
    String tail = "x".repeat(40);
    run("ZADD k" + many(40, " # #" + tail));

    assertThat(plain(call("ZSCAN k 0 NOSCORES"))).isEqualTo("0" + many(40, " #" + tail));
  }

  @Test
  void smallSetInRowsHasPagesBeforeVersion7() {
    SteppedServer stepped = new SteppedServer() {};
    stepped.startAtVersion(6);
    DataServer old = stepped.server;
    old.ask("SADD k" + many(29, " #" + "x".repeat(40)));

    assertThat((List<?>) ((List<?>) old.ask("SSCAN k 0")).get(1)).hasSize(10);
  }

  /** A command that reaches a limit, one that passes it, and the size that results. */
  static Stream<Arguments> limits() {
    String longest = "x".repeat(64);
    return Stream.of(
        arguments("HSET k" + many(128, " # v"), "HSET k new v", "HLEN k", 129),
        arguments("HSET k f " + longest, "HSET k f " + LONG, "HLEN k", 1),
        arguments(
            "HSET k" + many(8, " #" + "x".repeat(63) + " " + longest),
            "HSET k n \"\"",
            "HLEN k",
            9),
        arguments("HSET k f v g v", "HEXPIRE k 100 FIELDS 1 f", "HLEN k", 2),
        arguments("SADD k" + many(128, " m#"), "SADD k new", "SCARD k", 129),
        arguments("SADD k " + longest, "SADD k " + LONG, "SCARD k", 2),
        arguments(
            "ZADD k" + many(8, " 1 a#P 2 b#P").replace("P", "x".repeat(54)),
            "ZADD k 1 n",
            "ZCARD k",
            17));
  }

  @ParameterizedTest
  @MethodSource("limits")
  void aCollectionIsOneRowUpToItsLimits(String fill, String growth, String length, int size) {
    run(fill);
    assertThat(rowsOf(ELEMENTS)).isZero();

    run(growth);

    assertThat(rowsOf(ELEMENTS)).isGreaterThanOrEqualTo(size);
    assertThat(call(length)).isEqualTo("" + size);
  }

  @Test
  void onlyACollectionWithRowsIsQueuedAsGarbage() {
    run("HSET h f v", "SADD s m", "ZADD z 1 m", "DEL h s", "SET z text");
    assertThat(rowsOf(GARBAGE)).isZero();

    run("HSET h f v", "HSET h g " + LONG, "DEL h");
    assertThat(rowsOf(GARBAGE)).isEqualTo(1);
  }

  @ParameterizedTest
  @CsvSource({
    "HSET k f 1, HSET k g 1, HSET k LONG 1, HDEL k f, hdel hset",
    "HSET k f 1, HSET k f 1, HEXPIRE k 100 FIELDS 1 f, HSET k g 1, hexpire hset hset",
    "HSET k f 1 g 1, HEXPIRE k 100 FIELDS 1 g, HSET k f 1, HSET k g 1, hset hset",
    "HSET k f 1, EXPIRE k 100, HSET k LONG 1 f 2, DEL k, del hset hset",
    "HSET k f 1, HSET k g 1, HSET k f 1 LONG 1, HSET k g 2, hset hset",
    "SADD k f g, SREM k f, SADD k LONG f, SADD k h, sadd srem sadd",
    "ZADD k 1 f, ZINCRBY k 1 f, ZADD k 1 LONG, ZPOPMAX k, zpopmax zincrby zadd"
  })
  void conversionIsNoEventOfAField(String a, String b, String c, String d, String commands) {
    run(String.join(";", a, b, c, d).replace("LONG", LONG).split(";", -1));

    List<?> events = (List<?>) server.ask("HISTORY k FIELD f NOVALUES");

    assertThat(events.stream().map(each -> plain(((List<?>) each).get(2).toString())))
        .containsExactly(commands.split(" ", -1));
  }

  @ParameterizedTest
  @CsvSource({
    "ZADD k 1 a 2 b, ZADD k 1 LONG;ZREM k LONG, unchanged",
    "ZADD k 1 a 2 b, ZADD k 1 LONG 3 b;ZREM k LONG, restored",
    "HSET k a 1;HSET k LONG 1, HSET k a 1, unchanged",
    "SADD k a, SADD k LONG;SREM k LONG, unchanged",
    "HSET k a 1 b 2, HSET k a 1, unchanged",
    "HSET k a 1 b 2, HDEL k a;HSET k a 1, restored",
    "HSET k a 1, HEXPIRE k 100 FIELDS 1 a, restored",
    "HSET k a 1 b 2 c 3 d 4 e 5 f 6, HSET k LONG 1;HDEL k LONG, restored",
    "HSET k a 1 b 2 c 3 d 4 LONG 1;HDEL k LONG, DEL k;HSET k a 1 b 2 c 3 d 4, unchanged"
  })
  void rewindRestoresWhatIsListedDifferently(String writes, String changes, String outcome) {
    run(writes.replace("LONG", LONG).split(";", -1));
    long then = server.revision;
    run(changes.replace("LONG", LONG).split(";", -1));

    assertThat(call("REWIND k TO @" + then)).contains(outcome);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "RENAME first second;RENAME second k",
        "HSET first f LONG;RENAME first second;RENAME second k",
        "RENAME first k;HSET k f 1;RENAME k second;HSET second f secret;RENAME second k"
      })
  void purgeFollowsAPackedHashThroughItsFormerNames(String renames) {
    run("HSET first f secret");
    run(renames.replace("LONG", LONG).split(";", -1));
    long reused = run("HSET first other value");
    server.sweepRows = 100;

    run("HSET k f new", "TIMELINE PURGE k");
    quiet();

    assertThat(isOnDisk("secret")).isFalse();
    assertThat(at(reused, "HGET first other")).isEqualTo("\"value\"");
  }

  private static String many(int count, String template) {
    return joined(count, "", i -> template.replace("#", "" + i));
  }

  private static String plain(String reply) {
    return reply.replaceAll("[\\[\\]\",]", "");
  }
}
