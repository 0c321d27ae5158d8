package heartwood.engine.types.json.path;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.types.json.RandomJsonText;
import heartwood.engine.types.json.path.RandomPaths.Naive;
import heartwood.engine.types.json.text.JsonParser;
import heartwood.engine.types.json.text.JsonPrinter;
import heartwood.engine.types.json.value.JsonMeter;
import heartwood.engine.types.json.value.JsonValue;
import heartwood.engine.version.ClusterVersion;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class JsonPathTest {
  @Test
  void pathsAgreeWithANaiveEvaluator() {
    int seeds = Integer.getInteger("json.seeds", 5000);
    int withMatches = 0;
    for (int seed = 0; seed < seeds; seed++) {
      Random random = new Random(seed * 7919L);
      Object tree = new RandomJsonText(random).value(4);
      Naive naive = new RandomPaths(random).next();
      String text = RandomJsonText.text(tree);
      JsonValue root = JsonParser.literal(text.getBytes(UTF_8), JsonMeter.NONE);
      List<String> expected = naive.select().apply(tree, tree).map(RandomJsonText::text).toList();

      JsonPath path = parse(naive.text());
      List<JsonValue> matches = path.find(root, JsonMeter.NONE);
      JsonValue first = path.first(root, JsonMeter.NONE);

      assertThat(matches.stream().map(JsonPathTest::print).toList())
          .as("seed %d: %s on %s", seed, naive.text(), text)
          .isEqualTo(expected);
      assertThat(first == null ? null : print(first))
          .isEqualTo(expected.isEmpty() ? null : expected.get(0));
      withMatches += matches.size() > 1 ? 1 : 0;
    }
    assertThat(withMatches).isGreaterThan(seeds / 20);
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "->",
      quoteCharacter = '`',
      textBlock =
          """
          ``          -> 2, expected a name, '*' or '['
          $..         -> 3, expected a name, '*' or '['
          $...a       -> 3, expected a name, '*' or '['
          $.a b       -> 4, expected '.' or '['
          a[0         -> 5, expected ']'
          $[01]       -> 3, expected ']'
          $[0,'a']    -> 4, expected a number
          $[a]        -> 2, expected an index, a slice, a string, '*' or '?'
          $[::0]      -> 5, expected a step above 0
          $[::-1]     -> 6, expected a step above 0
          $['a        -> 4, expected the end of the string
          $['\\n']    -> 4, expected a backslash or the quote
          $[?(@.a>)]  -> 8, expected a path or a value
          $[?(@.a=1)] -> 7, expected ')'
          """)
  void aMalformedPathIsRefused(String path, String error) {
    assertThatThrownBy(() -> parse(path)).hasMessage("Error occurred at position " + error);
  }

  private static JsonPath parse(String path) {
    return JsonPath.parse(path.getBytes(UTF_8), ClusterVersion.LATEST, JsonMeter.NONE);
  }

  private static String print(JsonValue value) {
    return new String(JsonPrinter.compact(value, JsonMeter.NONE), UTF_8);
  }
}
