package heartwood.engine.search.text;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.Arrays;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Compares terms letter by letter. If a term is not UTF-8, each byte is a letter. Stateless. */
final class Letters {
  private Letters() {}

  /** Returns null if the bytes are not UTF-8. */
  static @Nullable String decode(byte[] bytes) {
    String text = new String(bytes, UTF_8);
    return Arrays.equals(text.getBytes(UTF_8), bytes) ? text : null;
  }

  static int[] of(String term) {
    String text = decode(term.getBytes(ISO_8859_1));
    return (text == null ? term : text).codePoints().toArray();
  }

  /** Whether the Levenshtein distance is at most {@code maxEdits}. Linear in the length. */
  static boolean areWithin(int[] one, int[] other, int maxEdits) {
    return areWithin(one, 0, other, 0, maxEdits);
  }

  private static boolean areWithin(int[] one, int from, int[] other, int otherFrom, int maxEdits) {
    if (Math.abs((one.length - from) - (other.length - otherFrom)) > maxEdits) {
      return false;
    }
    int equal = Arrays.mismatch(one, from, one.length, other, otherFrom, other.length);
    int i = from + equal;
    int k = otherFrom + equal;
    return equal < 0
        || i == one.length
        || k == other.length
        || areWithin(one, i + 1, other, k + 1, maxEdits - 1)
        || areWithin(one, i + 1, other, k, maxEdits - 1)
        || areWithin(one, i, other, k + 1, maxEdits - 1);
  }

  /**
   * Whether a term fits a pattern with *, ? and backslashes. Only the last star is ever extended.
   */
  static boolean fit(int[] pattern, int[] term, LongConsumer meter) {
    int steps = 0;
    int next = 0;
    int afterStar = -1;
    int starEnd = 0;
    for (int i = 0; i < term.length || next < pattern.length; ) {
      if (++steps % ReadBudget.STEPS_A_PORTION == 0) {
        meter.accept(0);
      }
      int symbol = next < pattern.length ? pattern[next] : -1;
      int literal = symbol == '\\' && next + 1 < pattern.length ? next + 1 : next;
      if (symbol == '*') {
        afterStar = ++next;
        starEnd = i;
      } else if (symbol >= 0 && i < term.length && (symbol == '?' || pattern[literal] == term[i])) {
        next = literal + 1;
        i++;
      } else if (afterStar >= 0 && i < term.length) {
        next = afterStar;
        i = ++starEnd;
      } else {
        return false;
      }
    }
    return true;
  }
}
