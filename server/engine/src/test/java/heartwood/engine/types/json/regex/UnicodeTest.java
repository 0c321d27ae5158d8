package heartwood.engine.types.json.regex;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.unicode.Unicode;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.JRE;

class UnicodeTest {
  @Test
  void aLetterOfUnicode14IsUnassignedOnEveryJdk() {
    assertThat(Letters.isWord(0x2c2f)).isFalse();
    assertThat(Unicode.nextCase(0x2c2f)).isEqualTo(0x2c2f);
  }

  @Test
  @EnabledOnJre(value = JRE.JAVA_17, disabledReason = "needs the Unicode 13 of JDK 17")
  void tablesAreThoseOfTheJdkWithUnicode13() {
    IntStream all = IntStream.rangeClosed(0, Character.MAX_CODE_POINT);

    assertThat(all.filter(letter -> !hasJavasCategory(letter) || !hasJavasCases(letter))).isEmpty();
  }

  /** Java's numbers have the same order, with a gap at 17. */
  private static boolean hasJavasCategory(int letter) {
    int type = Character.getType(letter);
    return Unicode.isIn(1 << (type > 17 ? type - 1 : type), letter);
  }

  private static boolean hasJavasCases(int letter) {
    int other = letter;
    for (int i = 0; i < 4 && other != folded(letter); i++) {
      other = Unicode.nextCase(other);
    }
    return other == folded(letter) && folded(Unicode.nextCase(letter)) == other;
  }

  /** Simple case folding leaves the two Turkish letters I alone. */
  private static int folded(int letter) {
    return letter == 'İ' || letter == 'ı'
        ? letter
        : Character.toLowerCase(Character.toUpperCase(letter));
  }
}
