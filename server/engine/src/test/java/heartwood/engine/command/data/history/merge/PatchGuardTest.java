package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens between a plan and its patch. */
@NullMarked
class PatchGuardTest {
  private static final int SLICE_BYTES = 256 << 10;

  private final UndoCase shop = new UndoCase(13);
  private int patchCount;

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          # before       | bad             | between             | read          | result
          HSET k a 1 b 1 | HSET k a 2 b 2  | HSET k a 3          | HVALS k       | [3, 1]
          HSET k a 1 b 1 | HSET k a 2      | HSET k b 3          | HVALS k       | [1, 3]
          HSET k a 1 b 1 | HSET k a 2      | DEL k               | HVALS k       | []
          SADD k a; SET o 1 | DEL k        | FLUSHDB             | SMEMBERS k    | []
          HSET k a 1 b 1 | DEL k           | HSET k c 3          | HMGET k a c   | [1, 3]
          SET k 100      | DECRBY k 30     | INCR k              | GET k         | 101
          SET k 100      | DECRBY k 30     | SET k 7             | GET k         | 7
          SET k 100      | EXPIRE k 500    | EXPIRE k 900        | TTL k         | 900
          RPUSH k a      | RPUSH k bad     | RPUSH k b           | LRANGE k 0 -1 | [a, b]
          RPUSH k a b    | RPUSH k bad     | LPOP k              | LRANGE k 0 -1 | [b]
          """)
  void writeAfterThePlanStays(
      String before, String bad, String between, String read, String result) {
    shop.given(before).bad(bad);

    assertThat(undo("BAD ONCONFLICT SUBTRACT", beforeFirstPatch(() -> shop.good(between))))
        .isEmpty();

    assertThat(shop.read(read)).isEqualTo(result);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 200})
  void memberThatComesAndGoesAfterThePlanStaysAway(int otherCount) {
    shop.given("SADD k a b" + UndoCase.many(otherCount, " m%d")).bad("SREM k a").good("SADD k c");

    undo("BAD", beforeFirstPatch(() -> shop.good("SADD k a", "SREM k a")));

    assertThat(shop.read("SISMEMBER k a")).isEqualTo("0");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void busySetThatExceedsTheBudgetIsMergedInSeveralPlans(boolean isFlushed) {
    int count = 40_000;
    shop.server.data.setBudget(8 << 20);
    for (int from = 0; from < count; from += 1000) {
      shop.given("SADD k" + members(from));
    }
    for (int from = 0; from < count - 1000; from += isFlushed ? count : 1000) {
      shop.bad(isFlushed ? "FLUSHDB" : "SREM k" + members(from));
    }
    shop.good("SADD k new");

    // Each round removes one old member for good, wherever the patches are.
    Map<String, String> named =
        undo("BAD", patch -> shop.good("SADD k m" + patch * 997, "SREM k m" + patch * 997));

    assertThat(named).isEmpty();
    assertThat(shop.read("SCARD k")).isEqualTo("" + (count + 1 - patchCount));
    assertThat(undo("BAD", patch -> {})).as("the repeat").isEmpty();
    assertThat(shop.read("SISMEMBER k m997")).isEqualTo("0");
  }

  private static String members(int first) {
    return String.join("", IntStream.range(first, first + 1000).mapToObj(i -> " m" + i).toList());
  }

  @Test
  void counterThatNeverRestsIsRepairedExactly() {
    shop.given("SET n 0").bad("INCRBY n 1000000").good("INCR n");

    assertThat(undo("BAD ONCONFLICT SUBTRACT", patch -> shop.good("INCR n", "INCR n"))).isEmpty();

    assertThat(shop.read("GET n")).isEqualTo("" + (1 + 2 * patchCount));
  }

  @Test
  void counterWithMoreVersionsThanAGuardReadsIsRepairedExactly() {
    shop.given("SET n 0").bad("INCRBY n 1000000").good("INCR n");

    Map<String, String> named =
        undo(
            "BAD ONCONFLICT SUBTRACT",
            beforeFirstPatch(() -> IntStream.range(0, 10_500).forEach(i -> shop.good("INCR n"))));

    assertThat(named).isEmpty();
    assertThat(shop.read("GET n")).isEqualTo("10501");
    assertThat(patchCount).isEqualTo(2);
  }

  @Test
  void keyIsNamedAfterFivePlans() {
    shop.given("JSON.SET k $ {\"a\":1,\"b\":1,\"c\":1,\"d\":1,\"e\":1,\"f\":1}", "SET other 1")
        .bad("JSON.SET k $ {}; SET other 2");

    Map<String, String> named =
        undo(
            "BAD",
            patch ->
                shop.good(
                    patch < 5 ? "JSON.SET k $." + (char) ('a' + patch) + " 3" : "SET last 1"));

    assertThat(named).isEqualTo(Map.of("k", "busy"));
    assertThat(shop.read("GET other")).isEqualTo("1");
    assertThat(undo("BAD", patch -> {})).isEmpty();
    assertThat(shop.read("JSON.GET k")).isEqualTo("{a:3,b:3,c:3,d:3,e:3,f:1}");
  }

  @Test
  void sameUndoAtTheSameTimeSubtractsOnce() {
    shop.given("SET n 100").bad("INCRBY n 50").good("INCR n");

    undo("BAD ONCONFLICT SUBTRACT", beforeFirstPatch(() -> shop.undo("BAD ONCONFLICT SUBTRACT")));

    assertThat(shop.read("GET n")).isEqualTo("101");
  }

  @Test
  void purgedValueDoesNotReturn() {
    shop.given("HSET k secret 1").bad("HSET k secret 2");

    Map<String, String> named = undo("BAD", beforeFirstPatch(() -> shop.server.purge("k")));

    assertThat(named).isEqualTo(Map.of("k", "purged"));
    assertThat(shop.read("HGET k secret")).isEqualTo("2");
  }

  @Test
  void largeKeyThatWasPatchedInPartIsFinishedByARepeat() {
    int count = 25_000;
    shop.given("HSET k hot 0" + UndoCase.many(count, " f%d 1"));
    for (int from = 0; from < count; from += 5000) {
      int first = from;
      shop.bad(
          "HSET k"
              + String.join(
                  "",
                  IntStream.range(first, first + 5000).mapToObj(i -> " f" + i + " 2").toList()));
    }
    shop.bad("HINCRBY k hot 50").good("HINCRBY k hot 1");
    String options = shop.withInterval("BAD ONCONFLICT SUBTRACT");

    shop.server.plannedUndo("*", options, SLICE_BYTES, () -> ++patchCount < 2);
    assertThat(shop.read("HVALS k")).as("after the first step").contains(" 1,", " 2,");
    assertThat(undo("BAD ONCONFLICT SUBTRACT", patch -> {})).isEmpty();

    assertThat(shop.read("HVALS k").replaceAll("[\\[\\], ]", "")).isEqualTo("1".repeat(count + 1));
  }

  private static IntConsumer beforeFirstPatch(Runnable step) {
    return patch -> {
      if (patch == 0) {
        step.run();
      }
    };
  }

  /** Returns the reason of each key to check. */
  private Map<String, String> undo(String options, IntConsumer beforePatch) {
    patchCount = 0;
    return shop.server.plannedUndo(
        "*",
        shop.withInterval(options),
        SLICE_BYTES,
        () -> {
          beforePatch.accept(patchCount++);
          return true;
        });
  }
}
