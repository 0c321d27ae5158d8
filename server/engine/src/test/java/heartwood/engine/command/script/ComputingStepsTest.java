package heartwood.engine.command.script;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Slow work costs more steps from cluster version 7 on. {@code tests/check sweep} times it. */
class ComputingStepsTest extends SteppedServer {
  private static final String VALUES =
      """
      local long, list, emptied = ('a'):rep(8000), {}, {}
      for i = 1, 8000 do list[i] = i emptied[i + 0.5] = 1 end
      for key in pairs(emptied) do emptied[key] = nil end
      local chain = {} for i = 1, 90 do chain = setmetatable({}, {__index = chain}) end
      redis.call('ZADD', 'z', '1.2345678901234567e-300', 'a')
      """;

  /** The steps of version 6 are those of release 0.5.0, and those of version 8 of 0.7.0. */
  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          ('a'):find(long)                  ;   10 ; 2000 ; 2013
          long:upper()                      ;  262 ; 1000 ;  390
          long:format()                     ;  541 ; 2000 ; 1544
          tostring(5e-324)                  ;   29 ; 1000 ;  199
          tonumber('1.2345e-300')           ;   13 ;  200 ;   59
          cjson.decode('1.2345e-300')       ;   15 ;  200 ;   62
          math.sin(1e300)                   ;   11 ;   50 ;   17
          loadstring('return')              ;   19 ;  200 ;   54
          table.maxn(emptied)               ;   11 ; 1000 ;  138
          table.remove(list, 1)             ; 1011 ; 8000 ; 1013
          unpack(list, 1, 4000)             ;  512 ; 4000 ; 1014
          chain.absent                      ;    6 ;  100 ;   52
          pcall(error)                      ;   52 ;  100 ;   69
          redis.call('GET', long)           ;  394 ; 4000 ; 1904
          redis.call('ECHO', 5e-324)        ;  144 ; 4000 ; 2351
          redis.call('ZSCORE', 'z', 'a')    ;  158 ; 4000 ;  708
          """)
  void slowWorkIsChargedFromVersion7(String expression, long oldSteps, long minSteps, long steps8) {
    startAtVersion(6);
    assertThat(stepsOf(expression)).isEqualTo(oldSteps);

    store.takeRules(7);
    assertThat(stepsOf(expression)).isGreaterThan(minSteps);

    store.takeRules(8);
    assertThat(stepsOf(expression)).isEqualTo(steps8);
  }

  @ParameterizedTest
  @ValueSource(ints = {7, 8})
  void aHugeRangeEarnsNoSteps(int version) {
    startAtVersion(version);

    assertThat(stepsOf("pcall(unpack, math, -2^62, 2^62)")).isBetween(1L, 1000L);
  }

  private long stepsOf(String expression) {
    String script = "local start = os.clock() local _ = %s return (os.clock() - start) * 1e8 + 0.5";
    return Long.parseLong(eval(VALUES + script.formatted(expression)));
  }

  @Test
  void everyFunctionHasAnExampleForTheSweep() throws IOException {
    String names =
        eval(
            """
            local names = {}
            local function add(prefix, library)
              for name, value in pairs(library) do
                if type(value) == 'function' then table.insert(names, prefix .. name) end
                local isLibrary = type(value) == 'table' and value ~= _G and name ~= 'server'
                if isLibrary then add(name .. '.', value) end
              end
            end
            add('', _G)
            return table.concat(names, ' ')""");

    try (InputStream in = getClass().getResourceAsStream("library-examples.txt")) {
      String examples = new String(requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8);
      assertThat(examples.lines().map(line -> line.replaceFirst("\\(.*", "")))
          .containsAll(List.of(names.replace("\"", "").split(" ")));
    }
  }

  private String eval(String script) {
    byte[][] words =
        List.of("EVAL", script, "0").stream()
            .map(word -> word.getBytes(StandardCharsets.UTF_8))
            .toArray(byte[][]::new);
    return server.call(words).toString();
  }
}
