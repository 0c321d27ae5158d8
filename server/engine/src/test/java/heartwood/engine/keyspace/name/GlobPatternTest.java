package heartwood.engine.keyspace.name;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.ReadBudget;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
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

  @Test
  void shortcutsGiveTheResultsOfBacktracking() {
    Random random = new Random(73);
    List<String> elements = List.of("a", "a", "?", "[a-b]", "[^b]", "\\a", "*", "b", "[", "\\");
    for (int i = 0; i < 20_000; i++) {
      boolean isLong = i % 200 == 0; // Then it backtracks enough for the other algorithm.
      StringBuilder pattern = new StringBuilder();
      for (int part = 0; part < (isLong ? 2 : 1); part++) {
        pattern.append(isLong ? "*" : "");
        random
            .ints(random.nextInt(isLong ? 100 : 7), 0, isLong ? 6 : elements.size())
            .forEach(each -> pattern.append(elements.get(each)));
        pattern.append(isLong ? "b*" : "");
      }
      byte[] text = new byte[random.nextInt(isLong ? 10_000 : 7)];
      for (int t = 0; t < text.length; t++) {
        text[t] = (byte) (random.nextInt(isLong ? 3_000 : 3) == 0 ? 'b' : 'a');
      }
      GlobPattern glob = new GlobPattern(pattern.toString().getBytes(StandardCharsets.UTF_8));
      ReadBudget ofWrite = new ReadBudget();
      ofWrite.begin(true);

      assertThat(glob.matches(text)).as("%s", pattern).isEqualTo(glob.matches(text, ofWrite));
    }
  }

  @ParameterizedTest
  @CsvSource({"b, 10", "b*, 12000"})
  void aReadDoesNotPayTheProductOfBothLengths(String end, long maxRows) {
    byte[] pattern = ("*" + "a".repeat(1_000) + end).getBytes(StandardCharsets.UTF_8);
    byte[] text = "a".repeat(60_000).getBytes(StandardCharsets.UTF_8);
    ReadBudget budget = new ReadBudget();

    assertThat(new GlobPattern(pattern).matches(text, budget)).isFalse();

    assertThat(budget.visitedRows()).isLessThan(maxRows); // Backtracking takes 400,000.
  }

  private static boolean matches(String pattern, String text) {
    return new GlobPattern(pattern.getBytes(StandardCharsets.UTF_8))
        .matches(text.getBytes(StandardCharsets.UTF_8));
  }
}
