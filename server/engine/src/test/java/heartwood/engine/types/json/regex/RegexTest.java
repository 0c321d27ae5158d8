package heartwood.engine.types.json.regex;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.types.json.value.JsonMeter;
import java.util.Random;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class RegexTest {
  private final Random random = new Random(1);

  @Test
  void agreesWithJavasMatcherWhereTheSyntaxMeansTheSame() {
    for (int i = 0; i < Integer.getInteger("json.seeds", 3000); i++) {
      String pattern = pick("", "", "(?i)", "(?s)") + pick("", "^") + term(3) + pick("", "\\z");
      Regex regex = compile(pattern);
      Pattern java = Pattern.compile(pattern, Pattern.UNICODE_CHARACTER_CLASS);
      for (String text = ""; text.length() < 6; text += pick("a", "a", "b", "A", "É", "1", "\n")) {
        assertThat(regex.isFoundIn(text.getBytes(UTF_8), JsonMeter.NONE))
            .as("%s in %s", pattern, text)
            .isEqualTo(java.matcher(text).find());
      }
    }
  }

  private String term(int depth) {
    return switch (depth == 0 ? 0 : random.nextInt(5)) {
      case 0 -> pick("a", "b", "é", ".", "[a-b]", "[^a\\d]", "\\w", "\\S", "\\x41", "a\\b", "a*");
      case 1, 2 -> term(depth - 1) + term(depth - 1);
      case 3 -> "(" + term(depth - 1) + "|" + pick("", term(depth - 1)) + ")";
      default -> "(?:" + term(depth - 1) + ")" + pick("*", "+", "?", "+?", "{2}", "{0,2}", "{2,}");
    };
  }

  private String pick(String... choices) {
    return choices[random.nextInt(choices.length)];
  }

  @ParameterizedTest
  @CsvSource(
      delimiterString = "->",
      textBlock =
          """
          ^.$                      -> 😀        -> ab
          ^\\u{1F600}\\U0001F600$  -> 😀😀      -> 😀
          (?i)^straßσ$             -> STRAẞς    -> STRASSσ
          a(?i:b)c                 -> aBc       -> aBC
          (a(?i)b)c(?i)d(?-i)e     -> aBcDe     -> aBcDE
          ^(?P<x>a)(?<y>b)$        -> ab        -> a
          ^[]a-]+$                 -> ]-a       -> b
          ^[[:digit:][x-z]]+$      -> 1y        -> a
          [[:^alpha:]]             -> a1        -> ab
          ^\\pL\\p{Lu}\\PL$        -> éÉ1       -> Éé1
          \\d                      -> ٣         -> x
          \\Ba\\B                  -> bab       -> b a
          ^a\\.\\}}$               -> a.}}      -> ab}}
          """)
  void understandsRustsSyntax(String pattern, String matching, String other) {
    assertThat(isFound(pattern, matching)).isTrue();
    assertThat(isFound(pattern, other)).isFalse();
  }

  @Test
  void anchorsSeeLinesOnlyWithTheirFlag() {
    assertThat(isFound("(?m)^b$", "a\nb\nc")).isTrue();
    assertThat(isFound("^b|b$", "a\nb\n")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"a|(", "a|)", "a|[", "a|*", "a|b{2,1}", "a|[b-a]", "(a)\\1?", "(?=a)"})
  void anInvalidPatternMatchesNothing(String pattern) {
    assertThat(isFound(pattern, "a")).isFalse();
  }

  @ParameterizedTest
  @ValueSource(strings = {"\\p{Greek}", "(?x)a", "(?-u)a", "[a-z&&b]", "\\<a", "\\b{start}"})
  void syntaxThatOnlyRedisJsonKnowsIsAnError(String pattern) {
    assertThatThrownBy(() -> compile(pattern)).hasMessageContaining("do not support");
  }

  private static boolean isFound(String pattern, String text) {
    return compile(pattern).isFoundIn(text.getBytes(UTF_8), JsonMeter.NONE);
  }

  private static Regex compile(String pattern) {
    return Regex.compile(pattern.getBytes(UTF_8), JsonMeter.NONE);
  }
}
