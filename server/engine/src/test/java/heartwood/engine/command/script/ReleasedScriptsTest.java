package heartwood.engine.command.script;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.settings.SharedLimit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** The default of script-max-steps admits the longest loops that releases 0.5.0 and 0.6.0 ran. */
class ReleasedScriptsTest {
  private static final double TEN_SECONDS_NANOS = 1e10;
  private static final int TURNS = 5;

  private static final String DATA =
      """
      local call, text, list = redis.call, ('a'):rep(10000), {}
      for i = 1, 1000 do list[i] = i end
      call('SET', 'text', text)
      call('RPUSH', 'list', unpack(list, 1, 100))
      call('SADD', 'set', 'a', 'b')
      call('ZADD', 'zset', 0, 'a', 0, 'b')
      """;

  @ParameterizedTest
  @CsvFileSource(resources = "released-loops.txt", delimiter = ';')
  @Tag("long")
  void defaultAdmitsTheLongestLoop(double nanosATurn, String body) {
    double turns =
        Math.min(ScriptBudget.FIXED_STEPS / stepsATurn(6, body), TEN_SECONDS_NANOS / nanosATurn);
    double steps = stepsATurn(8, body);

    assertThat(steps).as(body).isLessThanOrEqualTo(SharedLimit.SCRIPT_STEPS.defaultValue() / turns);
    assertThat(steps).as(body).isLessThanOrEqualTo(stepsATurn(7, body));
  }

  /** The tables have holes, items in the hash part, and positions outside the list. */
  @Test
  void copiesInTablesGiveTheResultsOfSingleMoves() {
    String script =
        """
        math.randomseed(1)
        local seen = {}
        for round = 1, 200 do
          local t = {}
          for i = 1, round % 20 do t['k' .. i] = i end
          for i = 1, 60 do
            local choice, position = math.random(6), math.random(-1, #t + 2)
            if choice <= 4 then table.insert(t, position, i)
            elseif choice == 5 then seen[#seen + 1] = table.remove(t, position) or 'none'
            else t[position] = nil end
          end
          for key, value in pairs(t) do seen[#seen + 1] = key .. '=' .. value end
        end
        return redis.sha1hex(table.concat(seen, ' '))""";

    assertThat(eval(8, script)).doesNotStartWith("-").isEqualTo(eval(7, script));
  }

  private static double stepsATurn(int version, String body) {
    String loop =
        "local start = os.clock() for i = 1, %d do %s end return (os.clock() - start) * 1e8 + 0.5";
    long overhead = Long.parseLong(eval(version, DATA + loop.formatted(0, body)));
    return (Double.parseDouble(eval(version, DATA + loop.formatted(TURNS, body))) - overhead)
        / TURNS;
  }

  private static String eval(int version, String script) {
    DataServer server = new DataServer();
    server.store.rules = version;
    return server.call("EVAL".getBytes(UTF_8), script.getBytes(UTF_8), new byte[] {'0'}).toString();
  }
}
