package heartwood.engine.command.data;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Ranges by name in sorted sets whose names rise with their scores. */
class NameRangeTest {
  private final DataServer server = new DataServer();

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "ZRANGEBYLEX z [a [b | [a1, a2, a3]",
        "ZREVRANGEBYLEX z [a3 (a1 | [a3, a2]",
        "ZRANGE z (a1 + BYLEX LIMIT 1 5 | [a3]",
        "ZRANGESTORE y z [a2 [b BYLEX | 2",
        "ZLEXCOUNT z - (a3 | 2",
        "ZREMRANGEBYLEX z [a2 [a3 | 2"
      })
  void everyCommandFindsMembersOfAllScores(String command, String reply) {
    call("ZADD z 1 a1 2 a2 3 a3");

    assertThat(call(command)).isEqualTo(reply);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 500})
  void everyNameIsFoundInADeepTree(int membersAScore) {
    int size = 3000;
    call(
        IntStream.range(0, size)
            .mapToObj(i -> " " + i / membersAScore + " " + name(2 * i))
            .collect(Collectors.joining("", "ZADD z", "")));

    for (int i = 0; i < size; i += 7) {
      assertThat(call("ZLEXCOUNT z - (" + name(2 * i))).isEqualTo("" + i);
      assertThat(call("ZLEXCOUNT z - [" + name(2 * i))).isEqualTo("" + (i + 1));
      assertThat(call("ZLEXCOUNT z [" + name(2 * i + 1) + " +")).isEqualTo("" + (size - i - 1));
    }
  }

  @Test
  void belowVersion3OnlyTheLowestScoreIsSearched() {
    server.store.rules = 2;
    call("ZADD z 1 a1 2 a2 3 a3");

    assertThat(call("ZREMRANGEBYLEX z [a [b")).isEqualTo("1");
  }

  private static String name(int number) {
    return "member-with-a-long-name-" + (100_000 + number);
  }

  private String call(String line) {
    return server.ask(line).toString().replace("\"", "");
  }
}
