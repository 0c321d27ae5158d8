package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.OldCluster;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Integers with more digits than Lua prints, or than a double holds. Old entries keep their
 * results.
 */
class LargeNumbersTest {
  private final OldCluster old = new OldCluster(5);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          EVAL return(redis.call("ZSCORE","z","a")) 0 | 5e+15                | 5000000000000000
          EVAL return(redis.call("ZSCAN","z",0)) 0    | 1152921504606847000  | 1152921504606846976
          HISTORY z FIELD a                           | 5e+15                | 5000000000000000
          JSON.NUMINCRBY j $[0] 9223372036854775808   | 9.223372036854776e18 | 9223372036854775813
          """)
  void integerKeepsItsDigits(String command, String rounded, String exact) {
    String reset = "JSON.SET j $ [5,9223372036854775809]";
    old.ask("ZADD z 5000000000000000 a 1152921504606846976 b", reset);

    assertThat(old.ask("MULTI", reset, command, "EXEC")).contains(rounded);
    assertThat(old.upgrade().proxiedClient().run(reset, command).lastHeard()).contains(exact);
  }

  @ParameterizedTest
  @CsvSource({"MSET, SCAN", "HSET k, HSCAN k", "SADD k, SSCAN k", "ZADD k, ZSCAN k"})
  void scanFindsEverythingWithCursorsThatLuaHasRounded(String write, String scan) {
    old.ask(
        IntStream.range(0, 600)
            .mapToObj(i -> " " + i + " " + i)
            .collect(Collectors.joining("", write, "")));
    String script =
        """
        local seen, count, at, cursor = {}, 0, #ARGV + 1, 0
        repeat
          ARGV[at] = tostring(cursor)
          local page = redis.call(unpack(ARGV))
          cursor = tonumber(page[1])
          for _, name in ipairs(page[2]) do
            count = count + (seen[name] or 1)
            seen[name] = 0
          end
        until cursor == 0
        return count
        """;
    String command = "EVAL " + script.replaceAll("\\s+", "--[[]]") + " 0 " + scan;

    assertThat(old.ask(command)).contains("invalid cursor");
    assertThat(old.upgrade().proxiedClient().ask(command)).isEqualTo(":600");
  }
}
