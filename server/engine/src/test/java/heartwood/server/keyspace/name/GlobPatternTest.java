package heartwood.server.keyspace.name;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GlobPatternTest {
  @ParameterizedTest
  @CsvSource({
    "h?llo, hello, true",
    "h?llo, hllo, false",
    "h*llo, heeeello, true",
    "h[ae]llo, hallo, true",
    "h[ae]llo, hillo, false",
    "h[^e]llo, hallo, true",
    "h[^e]llo, hello, false",
    "h[a-b]llo, hbllo, true",
    "h[b-a]llo, hbllo, true",
    "h[a-b]llo, hcllo, false",
    "a\\*b, a*b, true",
    "a\\*b, axb, false",
    "a\\, a\\, true",
    "[\\]], ], true",
    "[abc, b, true",
    "[abc, d, false",
    "[a-, -, true",
    "*, anything, true",
    "**, anything, true",
    "a*, b, false",
    "*a*b*c, xaxbxc, true",
    "*a*b*c, xaxbx, false",
    "abc, abcd, false",
    "abcd, abc, false",
    "abc*, abc, true",
    "[^], x, true",
  })
  void aPatternMatchesAsInRedis(String pattern, String text, boolean matches) {
    assertThat(matches(pattern, text)).isEqualTo(matches);
  }

  @ParameterizedTest
  @CsvSource({
    "user:*, user:",
    "*:name, :name",
    "a*b?long[xyz]cd, long",
    "a\\*b*, a*b",
    "ab*cd, cd",
    "[abc*def, ''",
    "*, ''"
  })
  void longestLiteralLeavesOutWildcardsAndClasses(String pattern, String literal) {
    assertThat(new GlobPattern(pattern.getBytes(StandardCharsets.UTF_8)).longestLiteral())
        .asString(StandardCharsets.UTF_8)
        .isEqualTo(literal);
  }

  @ParameterizedTest
  @CsvSource({"ab*z, abc, true", "ab*z, xbc, false", "[*]b*, abc, false", "abcdef, abc, true"})
  void beginningOfAPatternMatchesATruncatedText(String pattern, String text, boolean matches) {
    GlobPattern whole = new GlobPattern(pattern.getBytes(StandardCharsets.UTF_8));

    assertThat(whole.upToFirstStar(3).matches(text.getBytes(StandardCharsets.UTF_8)))
        .isEqualTo(matches);
  }

  @Test
  void manyStarsDoNotCauseExponentialBacktracking() {
    assertThat(matches("*a".repeat(50) + "b", "a".repeat(10_000))).isFalse();
  }

  private static boolean matches(String pattern, String text) {
    return new GlobPattern(pattern.getBytes(StandardCharsets.UTF_8))
        .matches(text.getBytes(StandardCharsets.UTF_8));
  }
}
