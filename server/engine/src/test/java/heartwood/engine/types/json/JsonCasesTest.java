package heartwood.engine.types.json;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.resp.RespVersion;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Stores each parsing case of JSONTestSuite, from the .tgz that {@code -Djson.cases} names. */
@EnabledIfSystemProperty(named = "json.cases", matches = ".+")
class JsonCasesTest {
  private static final int BLOCK_BYTES = 512;

  /** Of the cases that may go either way, RedisJSON accepts the numbers that round to a double. */
  private static final Set<String> ACCEPTED =
      Set.of(
          "i_number_double_huge_neg_exp.json",
          "i_number_real_underflow.json",
          "i_number_too_big_neg_int.json",
          "i_number_too_big_pos_int.json",
          "i_number_very_big_negative_int.json");

  /** Compares two texts with Lua's parser, which shares no code with that of documents. */
  private static final String SAME_VALUE =
      """
      local function same(a, b)
        if type(a) ~= 'table' or type(b) ~= 'table' then return a == b end
        for k, v in pairs(a) do if not same(v, b[k]) then return false end end
        for k in pairs(b) do if a[k] == nil then return false end end
        return true
      end
      return same(cjson.decode(ARGV[1]), cjson.decode(redis.call('JSON.GET', 'k'))) and 1 or 0
      """;

  @TestFactory
  Stream<DynamicTest> everyCaseGivesItsResult() throws IOException {
    return cases(Path.of(System.getProperty("json.cases"))).entrySet().stream()
        .map(each -> DynamicTest.dynamicTest(each.getKey(), () -> check(each)));
  }

  private static void check(Map.Entry<String, byte[]> each) {
    JsonRig rig = new JsonRig(RespVersion.RESP2);
    rig.call("JSON.SET", "k", "$", "\"before\"");

    String reply = rig.call(withText(each.getValue(), "JSON.SET", "k", "$"));

    if (each.getKey().startsWith("y_") || ACCEPTED.contains(each.getKey())) {
      assertThat(reply).startsWith("+OK");
      assertThat(rig.call(withText(each.getValue(), "EVAL", SAME_VALUE, "0"))).isEqualTo(":1");
    } else {
      assertThat(reply).matches("-.* at line \\d+ column \\d+|-Couldn't parse as UTF-8 string");
      assertThat(rig.call("JSON.GET", "k")).isEqualTo("$\"before\"");
    }
  }

  private static Arguments withText(byte[] text, String... words) {
    return Arguments.of(
        Stream.concat(Arrays.stream(words).map(word -> word.getBytes(UTF_8)), Stream.of(text))
            .toArray(byte[][]::new));
  }

  /** A tar header has the name in its first 100 bytes, and the size in octal at byte 124. */
  private static Map<String, byte[]> cases(Path archive) throws IOException {
    Map<String, byte[]> cases = new TreeMap<>();
    try (InputStream tar = new GZIPInputStream(Files.newInputStream(archive))) {
      byte[] header = tar.readNBytes(BLOCK_BYTES);
      for (; header[0] != 0; header = tar.readNBytes(BLOCK_BYTES)) {
        String name = new String(header, 0, 100, UTF_8).trim().replaceFirst(".*/", "");
        int size = Integer.parseInt(new String(header, 124, 12, US_ASCII).trim(), 8);
        cases.put(name, tar.readNBytes(size));
        tar.skipNBytes(Math.floorMod(-size, BLOCK_BYTES));
      }
    }
    cases.keySet().removeIf(name -> !name.endsWith(".json"));
    assertThat(cases).isNotEmpty();
    return cases;
  }
}
