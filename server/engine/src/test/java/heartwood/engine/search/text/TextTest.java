package heartwood.engine.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TextTest {
  @Test
  void splitsAtPunctuationUnlessItIsEscaped() {
    byte[] text = "The QUICK,fox\nin a_b c\\-d 3.14 ÄÖ\\".getBytes(UTF_8);

    List<String> terms = new ArrayList<>();
    Tokenizer.forEach(text, StopWords.DEFAULT, terms::add);

    assertThat(terms).containsExactly("quick", "fox", "a_b", "c-d", "3", "14", term("äö"));
  }

  @Test
  void foldsOnlyAsciiInBytesThatAreNotUtf8() {
    assertThat(CaseFolding.fold(term("AÄ") + "ÿ")).isEqualTo(term("aÄ") + "ÿ");
  }

  @Test
  @EnabledOnJre(value = JRE.JAVA_17, disabledReason = "needs the Unicode 13 of JDK 17")
  void foldsLikeTheJdkExceptForTheTurkishI() {
    assertThat(IntStream.range(0, 0x20000).filter(letter -> !foldsLikeTheJdk(letter)))
        .containsExactly((int) 'İ', (int) 'ı');
  }

  /** The stems are those of Snowball 2.2. */
  @Test
  void stemsByEachRule() {
    String pairs =
        """
        caresses>caress ties>tie cries>cri gas>gas gaps>gap bus>bus agreed>agre feed>feed
        hopping>hop hoping>hope luxuriated>luxuri troubled>troubl sized>size sing>sing boxed>box
        cry>cri say>say youth>youth enjoying>enjoy conditional>condit valency>valenc
        hesitancy>hesit digitizer>digit organization>organ relational>relat operator>oper
        feudalism>feudal hopefulness>hope callousness>callous decisiveness>decis
        sensitivity>sensit nobility>nobil possibility>possibl analogy>analog warmly>warm
        happily>happili formalize>formal electrical>electr demonstrative>demonstr native>nativ
        adoption>adopt opinion>opinion replacement>replac controlled>control rate>rate
        generously>generous communism>communism skies>sky dying>die news>news innings>inning
        only>onli
        """;
    for (String pair : pairs.strip().split("\\s", -1)) {
      String[] wordAndStem = pair.split(">", -1);

      assertThat(EnglishStemmer.stem(wordAndStem[0])).as(pair).isEqualTo(wordAndStem[1]);
      assertThat(wordAndStem[0]).startsWith(EnglishStemmer.sharedPrefix(wordAndStem[1]));
    }
  }

  @Test
  void anIdentifierHasNoOtherForms() {
    assertThat(TermPattern.formsOf("user1").isExact()).isTrue();
    assertThat(EnglishStemmer.stem("user_names")).isEqualTo("user_names");
  }

  @ParameterizedTest
  @CsvSource({
    "kitten, sitting, 3",
    "ab, ba, 2",
    "cafe, café, 1",
    "a, a😀, 1",
    "abc, '', 3",
    "xabc, abcx, 2"
  })
  void fuzzyTermsCountEditsOfLetters(String one, String other, int edits) {
    assertThat(new TermPattern.Fuzzy(term(one), edits).matches(term(other), steps -> {})).isTrue();
    assertThat(new TermPattern.Fuzzy(term(other), edits - 1).matches(term(one), steps -> {}))
        .isFalse();
  }

  private static boolean foldsLikeTheJdk(int letter) {
    int expected = Character.toLowerCase(Character.toUpperCase(letter));
    return CaseFolding.fold(term(Character.toString(letter)))
        .equals(term(Character.toString(expected)));
  }

  private static String term(String text) {
    return new String(text.getBytes(UTF_8), ISO_8859_1);
  }
}
