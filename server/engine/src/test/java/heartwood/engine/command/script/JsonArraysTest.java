package heartwood.engine.command.script;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.RedisText;
import heartwood.engine.command.data.SteppedServer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code cjson.decode_array_with_array_mt}. The expected texts are replies of Redis 8.8. */
class JsonArraysTest extends SteppedServer {
  private static final String ON = "cjson.decode_array_with_array_mt(true) ";

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      quoteCharacter = '"',
      textBlock =
          """
          return cjson.encode(cjson.decode('[[],{}]'))                      ; [[],{}]
          return tostring(cjson.decode_array_with_array_mt())               ; true
          return cjson.decode_array_with_array_mt(1)                        ; invalid option '1'
          getmetatable(cjson.decode('[1]')).x = 1                           ; readonly table
          local t = cjson.decode('[1]') t.a = 1 return cjson.encode(t)      ; [1]
          local t = cjson.decode('[1]') t[300] = 2 return cjson.encode(t)   ; [1]
          return cjson.encode(setmetatable({a = 1}, {__is_cjson_array = 1})); []
          return cjson.encode(setmetatable({}, {__is_cjson_array = false})) ; {}
          return cjson.encode(cjson.new().decode('[]'))                     ; {}
          return cjson.new().encode(cjson.decode('[]'))                     ; []
          """)
  void scriptsAndFunctionsKeepArrays(String code, String expected) {
    String library = "#!lua name=l\nredis.register_function('f', function() " + ON + code + " end)";
    reply("FUNCTION", "LOAD", library);

    assertThat(reply("EVAL", ON + code, "0")).contains(expected);
    assertThat(reply("FCALL", "f", "0")).contains(expected);
  }

  @Test
  void version7HasNeitherTheSettingNorTheMark() {
    startAtVersion(7);

    assertThat(reply("EVAL", ON, "0")).contains("attempt to call");
    assertThat(reply("EVAL", "return cjson.new().decode_array_with_array_mt()", "0"))
        .contains("attempt to call");
    assertThat(reply("EVAL", "return cjson.encode(setmetatable({}, {__is_cjson_array = 1}))", "0"))
        .contains("{}");
  }

  private String reply(String... words) {
    return server.call(Stream.of(words).map(RedisText::ascii).toArray(byte[][]::new)).toString();
  }
}
