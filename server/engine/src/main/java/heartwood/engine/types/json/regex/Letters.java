package heartwood.engine.types.json.regex;

import heartwood.engine.types.json.regex.Term.Letter;
import heartwood.engine.unicode.Unicode;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/** Makes the sets of characters that a regular expression can name. Stateless. */
final class Letters {
  private static final int RANGE_STEPS = 4;
  private static final int TABLE_STEPS = 30;

  /** The most characters that differ only in case. */
  private static final int MAX_CASES = 4;

  private static final int WORD_CATEGORIES = Unicode.categories("L", "M", "Nd", "Nl", "Pc");

  static final Letter ANY = range(0, Character.MAX_CODE_POINT);
  static final Letter WORD = new Letter(Letters::isWord, TABLE_STEPS);
  static final Letter DIGIT = inCategories(Unicode.categories("Nd"));
  static final Letter SPACE =
      union(List.of(ranges("\t\r\205\205"), inCategories(Unicode.categories("Z"))));

  static final List<String> POSIX_NAMES =
      List.of(
          "alnum", "alpha", "ascii", "blank", "cntrl", "digit", "graph", "lower", "print", "punct",
          "space", "upper", "word", "xdigit");

  private Letters() {}

  static Letter range(int first, int last) {
    return new Letter(letter -> letter >= first && letter <= last, RANGE_STEPS);
  }

  static Letter union(List<Letter> parts) {
    IntPredicate set =
        letter -> {
          for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).set().test(letter)) {
              return true;
            }
          }
          return false;
        };
    return new Letter(set, RANGE_STEPS + parts.stream().mapToInt(Letter::steps).sum());
  }

  static Letter ignoringCase(Letter exact) {
    IntPredicate set =
        letter -> {
          int other = letter;
          do {
            if (exact.set().test(other)) {
              return true;
            }
            other = Unicode.nextCase(other);
          } while (other != letter);
          return false;
        };
    return new Letter(set, TABLE_STEPS + MAX_CASES * exact.steps());
  }

  /** False for the edge of a text. */
  static boolean isWord(int letter) {
    return letter >= 0 && Unicode.isIn(WORD_CATEGORIES, letter);
  }

  /** The general category with a name such as L or Lu, or null. */
  static @Nullable Letter category(String name) {
    int categories = name.isEmpty() ? 0 : Unicode.categories(name);
    return categories == 0 ? null : inCategories(categories);
  }

  private static Letter inCategories(int categories) {
    return new Letter(letter -> Unicode.isIn(categories, letter), TABLE_STEPS);
  }

  static Letter posix(String name) {
    return ranges(
        switch (name) {
          case "alnum" -> "09AZaz";
          case "alpha" -> "AZaz";
          case "ascii" -> "\0\177";
          case "blank" -> "\t\t  ";
          case "cntrl" -> "\0\037\177\177";
          case "digit" -> "09";
          case "graph" -> "!~";
          case "lower" -> "az";
          case "print" -> " ~";
          case "punct" -> "!/:@[`{~";
          case "space" -> "\t\r  ";
          case "upper" -> "AZ";
          case "word" -> "09AZ__az";
          case "xdigit" -> "09AFaf";
          default -> throw new IllegalArgumentException(name);
        });
  }

  /**
   * @param bounds the first and the last character of each range
   */
  private static Letter ranges(String bounds) {
    List<Letter> parts = new ArrayList<>();
    for (int i = 0; i < bounds.length(); i += 2) {
      parts.add(range(bounds.charAt(i), bounds.charAt(i + 1)));
    }
    return union(parts);
  }
}
