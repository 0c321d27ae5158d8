package heartwood.engine.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.unicode.Unicode;
import java.util.List;
import java.util.stream.Stream;

/** Converts terms to lower case, by the simple case folding of Unicode 13. Stateless. */
public final class CaseFolding {
  private static final int LOWER_CASE = Unicode.categories("Ll");

  /** The variants of lower-case letters that come before their usual form in Unicode. */
  private static final String VARIANTS = "µςᲈ";

  private static final String DOTTED_I = new String("İ".getBytes(UTF_8), ISO_8859_1);
  private static final String LOWER_DOTTED_I = new String("i\u0307".getBytes(UTF_8), ISO_8859_1);

  private CaseFolding() {}

  /**
   * The folded terms that equal a folded one. Folding leaves İ, whose lower case has two letters.
   */
  public static List<String> spellings(String term) {
    return Stream.of(
            term, term.replace(DOTTED_I, LOWER_DOTTED_I), term.replace(LOWER_DOTTED_I, DOTTED_I))
        .distinct()
        .toList();
  }

  /** Folds a string with one character for each byte. If it is not UTF-8, only ASCII is folded. */
  public static String fold(String term) {
    byte[] bytes = term.getBytes(ISO_8859_1);
    boolean isAscii = true;
    for (int i = 0; i < bytes.length; i++) {
      isAscii &= bytes[i] >= 0;
      if (bytes[i] >= 'A' && bytes[i] <= 'Z') {
        bytes[i] |= 0x20;
      }
    }
    String text = isAscii ? null : Letters.decode(bytes);
    if (text != null) {
      StringBuilder folded = new StringBuilder(text.length());
      text.codePoints().forEach(letter -> folded.appendCodePoint(foldLetter(letter)));
      bytes = folded.toString().getBytes(UTF_8);
    }
    return new String(bytes, ISO_8859_1);
  }

  private static int foldLetter(int letter) {
    if (letter < 0x80) {
      return letter;
    }
    int firstLowerCase = Integer.MAX_VALUE;
    int last = letter; // Roman numerals and circled letters have no category for their case.
    int other = letter;
    do {
      if (Unicode.isIn(LOWER_CASE, other) && VARIANTS.indexOf(other) < 0) {
        firstLowerCase = Math.min(firstLowerCase, other);
      }
      last = Math.max(last, other);
      other = Unicode.nextCase(other);
    } while (other != letter);
    return Math.min(firstLowerCase, last);
  }
}
