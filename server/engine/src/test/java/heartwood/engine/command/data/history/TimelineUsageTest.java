package heartwood.engine.command.data.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Random;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** TIMELINE USAGE counts each byte once. */
@NullMarked
class TimelineUsageTest extends SteppedServer {
  private static final int LARGE = 100_000;

  @ParameterizedTest
  @CsvSource({
    "SET a V, 1, 1, 0, 0",
    "SET a V|SET a V, 1, 1, 0, 1",
    "SET a V|DEL a, 0, 0, 1, 1",
    "SET a V|DEL a|TIMELINE PURGE a, 0, 0, 0, 0",
    "SET a V|SET a V|TIMELINE PURGE a, 1, 1, 0, 0",
    "HSET a f V|HSET a f V|HSET a g V, 1, 2, 0, 1",
    "HSET a f V|HDEL a f, 0, 0, 1, 1",
    "HSET a f V|RENAME a b|RENAME b a, 1, 1, 1, 0",
    "HSET a f V|RENAME a b|DEL b, 0, 0, 2, 1",
    "RPUSH a V V|COPY a b, 2, 4, 0, 0",
    "XADD a * f V|FLUSHDB, 0, 0, 1, 1",
    "HSET a f V|SWAPDB 0 1, 0, 0, 0, 0",
    "HSET a f V|SWAPDB 0 1|SWAPDB 0 1, 1, 1, 0, 0",
    "TIMELINE SET history-exclude-pattern a|SET a V|SET a V, 1, 1, 0, 0"
  })
  void valuesAreCurrentOrHistory(String commands, long keys, long values, long deleted, long old) {
    run(commands.replace(" V", " " + "v".repeat(LARGE)).split("\\|"));

    long[] sums = sums(1000);

    assertThat(List.of(sums[0], sums[1] / LARGE, sums[2], sums[3] / LARGE))
        .containsExactly(keys, values, deleted, old);
  }

  @ParameterizedTest
  @CsvSource({"%d, 0, 200", "%03d, 0, 200", "%07d, 0, 20", "%07d, 0, 100", "%d, 1799999950, 100"})
  void aPrefixEndsWhereANumberBegins(String format, int first, int count) {
    for (int number = first; number < first + count; number++) {
      run("SET tmp" + String.format(Locale.ROOT, format, number) + " v");
    }

    assertThat(call("TIMELINE USAGE *")).contains("[\"tmp\", ");
  }

  @Test
  void theSizeOfThePagesChangesNoSum() {
    Random random = new Random(1);
    String[] writes =
        "SET K M|HSET K M M M M|SADD K M M|ZADD K 1 M|RPUSH K M|XADD K * M M|HDEL K M|SPOP K|DEL K|RENAME K K"
            .split("\\|", -1);
    for (int i = 1; i <= 900; i++) {
      StringBuilder line = new StringBuilder();
      for (String word : writes[random.nextInt(writes.length)].split(" ", -1)) {
        String key = "k".repeat(random.nextBoolean() ? 1 : 500) + random.nextInt(9);
        String member = "m".repeat(70) + random.nextInt(4);
        line.append(word.equals("K") ? key : word.equals("M") ? member : word).append(' ');
      }
      call(i == 500 ? "FLUSHDB" : line.toString().strip());
      if (i % 400 == 0) {
        quiet();
      }
    }

    assertThat(sums(10_000)).containsExactly(sums(1)).containsExactly(sums(7)).doesNotContain(0);
    assertThat("" + sums(1)[0]).isEqualTo(call("DBSIZE"));
  }

  @Test
  void historyCountsAsItIsCompressed() {
    quiet(); // Compression begins when the format is durable.
    for (int i = 0; i < 100; i++) {
      run("SET k " + "v".repeat(500) + i);
    }
    quiet();

    assertThat(sums(1000)[3]).isBetween(500L, 10_000L);
  }

  @Test
  void aMadeUpCursorIsRefusedOrHarmless() {
    run("SET k 1");

    assertThat(call("TIMELINE USAGE * CURSOR 02")).isEqualTo("-ERR invalid cursor");
    assertThat(call("TIMELINE USAGE * CURSOR " + "ff".repeat(400))).isEqualTo("[\"0\", []]");
  }

  /** The keys, their bytes, the deleted keys, and the bytes of history. */
  private long[] sums(int count) {
    long[] sums = new long[4];
    String cursor = "0";
    do {
      List<?> page = (List<?>) server.ask("TIMELINE USAGE * COUNT " + count + " CURSOR " + cursor);
      cursor = page.get(0).toString().replace("\"", "");
      for (Object group : (List<?>) page.get(1)) {
        Arrays.setAll(sums, i -> sums[i] + Long.parseLong("" + ((List<?>) group).get(i + 1)));
      }
    } while (!cursor.equals("0"));
    return sums;
  }
}
