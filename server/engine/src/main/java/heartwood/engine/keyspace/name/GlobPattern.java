package heartwood.engine.keyspace.name;

import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Redis' glob-style patterns over bytes: {@code *}, {@code ?}, {@code [a-c]}, {@code [^a]}, {@code
 * \} to take the next byte as it is. Immutable and thread-safe.
 *
 * <p>On a mismatch, only the last star is extended and matched again. Earlier stars never need to
 * take more text, because the last star can take it instead. So a match takes at most pattern ×
 * text steps, while the recursive algorithm takes exponentially many for {@code *a*a*a*b}. Both may
 * be long, so a command counts these steps in its {@link ReadBudget}.
 *
 * <p>A write is charged for exactly those steps. Other matches take two shortcuts. The part after
 * the last star is compared only with the end of the text. And a match that backtracks much starts
 * again in {@link #matchesInParallel}, which reads the text once.
 */
public final class GlobPattern {
  /** A longer pattern takes no shortcuts, because their table has 32 bytes for each of its own. */
  private static final int MAX_FAST_BYTES = 64 << 10;

  private static final int LETTERS = 256;

  /** Steps are counted in small portions, because a subscriber's pattern may have only few. */
  private static final int STEPS_A_COUNT = 512;

  private final byte[] pattern;
  private final boolean matchesAll;

  /** The position after the last star, if there is one and the pattern takes shortcuts. */
  private final int tail;

  /** The number of elements from {@link #tail} on. */
  private final int tailElements;

  public GlobPattern(byte[] pattern) {
    this.pattern = pattern;
    this.matchesAll = pattern.length == 1 && pattern[0] == '*';
    int afterStar = -1;
    int elements = 0;
    for (int p = 0; p < pattern.length && pattern.length <= MAX_FAST_BYTES; p = endOfElement(p)) {
      afterStar = pattern[p] == '*' ? p + 1 : afterStar;
      elements = pattern[p] == '*' ? 0 : elements + 1;
    }
    tail = afterStar;
    tailElements = elements;
  }

  public byte[] bytes() {
    return pattern.clone();
  }

  /** Whether the pattern matches a text. The pattern must be short. */
  public boolean matches(byte[] text) {
    return matches(text, null);
  }

  /**
   * Like {@link #matches(byte[])}, but charges the work to the budget of a read.
   *
   * @param budget counts the work; null if none of it is counted
   * @throws LongReadException when the read must run on another thread
   */
  public boolean matches(byte[] text, @Nullable ReadBudget budget) {
    if (matchesAll) {
      return true;
    }
    boolean takesShortcuts = tail >= 0 && (budget == null || !budget.isWrite());
    // Backtracking may take as many steps as the other algorithm.
    long stepsLeft = (long) LETTERS * pattern.length + (long) text.length * (1 + words());
    long steps = 0;
    int p = 0;
    int t = 0;
    int afterStar = -1;
    int starText = 0;
    while (true) {
      if (++steps >= STEPS_A_COUNT) {
        count(budget, steps);
        stepsLeft -= steps;
        steps = 0;
        if (takesShortcuts && stepsLeft < 0) {
          return matchesInParallel(text, budget);
        }
      }
      if (p < pattern.length && pattern[p] == '*') {
        afterStar = ++p;
        starText = t;
        if (takesShortcuts && p == tail) {
          afterStar = -1;
          t = Math.max(t, text.length - tailElements);
        }
        continue;
      }
      if (t == text.length) {
        count(budget, steps);
        return p == pattern.length;
      }
      int next = p < pattern.length ? matchOne(p, text[t]) : ~p;
      steps += (next >= 0 ? next : ~next) - p; // Skip the whole class, even if it did not match.
      if (next >= 0) {
        p = next;
        t++;
      } else if (afterStar >= 0) {
        p = afterStar;
        t = ++starText;
      } else {
        count(budget, steps);
        return false;
      }
    }
  }

  /**
   * Follows all ways to match at once (Shift-And: Baeza-Yates and Gonnet, "A new approach to text
   * searching", 1992). Bit n of the state says that the first n elements other than stars match the
   * text so far. Each byte of the text takes a step for every 64 of them.
   */
  private boolean matchesInParallel(byte[] text, @Nullable ReadBudget budget) {
    count(budget, (long) LETTERS * pattern.length);
    long[][] accepting = new long[LETTERS][words()];
    long[] stars = new long[words()];
    int elements = 0;
    for (int p = 0; p < pattern.length; p = endOfElement(p)) {
      if (pattern[p] == '*') {
        stars[elements / Long.SIZE] |= 1L << elements;
        continue;
      }
      elements++;
      for (int letter = 0; letter < LETTERS; letter++) {
        accepting[letter][elements / Long.SIZE] |=
            matchOne(p, (byte) letter) >= 0 ? 1L << elements : 0;
      }
    }
    long[] state = new long[elements / Long.SIZE + 1];
    state[0] = 1;
    int bytesAPortion = ReadBudget.STEPS_A_PORTION / state.length;
    for (int from = 0; from < text.length; from += bytesAPortion) {
      int to = Math.min(text.length, from + bytesAPortion);
      count(budget, (long) (to - from) * state.length);
      for (int t = from; t < to; t++) {
        long[] accepted = accepting[text[t] & 0xff];
        long carry = 0;
        for (int i = 0; i < state.length; i++) {
          long word = state[i];
          state[i] = ((word << 1 | carry) & accepted[i]) | (word & stars[i]);
          carry = word >>> (Long.SIZE - 1);
        }
      }
    }
    return (state[elements / Long.SIZE] & 1L << elements) != 0;
  }

  /** Enough longs for a bit before and after each element. */
  private int words() {
    return pattern.length / Long.SIZE + 1;
  }

  /**
   * A pattern that checks only the beginning of a text: this pattern's elements before its first
   * star, and at most {@code maxElements} of them.
   */
  public GlobPattern upToFirstStar(int maxElements) {
    int p = 0;
    for (int i = 0; i < maxElements && p < pattern.length && pattern[p] != '*'; i++) {
      int end = endOfElement(p);
      if (end == pattern.length) {
        break; // A star after an unfinished class or escape would become part of it.
      }
      p = end;
    }
    byte[] beginning = Arrays.copyOf(pattern, p + 1);
    beginning[p] = '*';
    return new GlobPattern(beginning);
  }

  /** The only text that it matches; null if it has a wildcard. */
  public byte @Nullable [] onlyText() {
    byte[] text = new byte[pattern.length];
    int length = 0;
    for (int p = 0; p < pattern.length; p = endOfElement(p)) {
      if ("*?[".indexOf(pattern[p]) >= 0) {
        return null;
      }
      text[length++] = pattern[endOfElement(p) - 1];
    }
    return Arrays.copyOf(text, length);
  }

  /** A prefix of every text that it matches. */
  public byte[] literalPrefix() {
    int length = 0;
    while (length < pattern.length && "*?[\\".indexOf(pattern[length]) < 0) {
      length++;
    }
    return Arrays.copyOf(pattern, length);
  }

  /** Whether it matches every text with a prefix: it matches the prefix, and ends with a star. */
  public boolean matchesAllWith(byte[] prefix) {
    boolean endsWithStar = false;
    for (int p = 0; p < pattern.length; p = endOfElement(p)) {
      endsWithStar = pattern[p] == '*';
    }
    return endsWithStar && matches(prefix);
  }

  /** Whether it can match some text with a prefix. */
  public boolean mayMatchWith(byte[] prefix) {
    int p = 0;
    for (int i = 0; i < prefix.length && p >= 0; i++) {
      if (p == pattern.length || pattern[p] == '*') {
        return p < pattern.length;
      }
      p = matchOne(p, prefix[i]);
    }
    return p >= 0;
  }

  /** The longest run of bytes that every matching text contains; the last one of equal length. */
  public byte[] longestLiteral() {
    byte[] longest = new byte[0];
    byte[] run = new byte[pattern.length];
    int length = 0;
    for (int p = 0; p < pattern.length; ) {
      boolean isLiteral = pattern[p] != '*' && pattern[p] != '?' && pattern[p] != '[';
      p = endOfElement(p);
      if (isLiteral) {
        run[length++] = pattern[p - 1];
      }
      if (!isLiteral || p == pattern.length) {
        longest = length >= longest.length ? Arrays.copyOf(run, length) : longest;
        length = 0;
      }
    }
    return longest;
  }

  private int endOfElement(int p) {
    if (pattern[p] == '[') {
      int next = matchClass(p + 1, (byte) 0);
      return next >= 0 ? next : ~next;
    }
    return pattern[p] == '\\' && p + 1 < pattern.length ? p + 2 : p + 1;
  }

  private static void count(@Nullable ReadBudget budget, long steps) {
    if (budget != null) {
      budget.onMatchSteps(steps);
    }
  }

  /**
   * Matches the pattern element at {@code p} with a byte. Returns the position after the element if
   * they match, or else the complement ({@code ~}) of that position.
   */
  private int matchOne(int p, byte letter) {
    byte element = pattern[p];
    if (element == '?') {
      return p + 1;
    }
    if (element == '[') {
      return matchClass(p + 1, letter);
    }
    int literal = element == '\\' && p + 1 < pattern.length ? p + 1 : p;
    return pattern[literal] == letter ? literal + 1 : ~literal;
  }

  /** A class without its closing bracket ends with the pattern, as in Redis. */
  private int matchClass(int begin, byte letter) {
    int p = begin;
    boolean isNegated = p < pattern.length && pattern[p] == '^';
    if (isNegated) {
      p++;
    }
    boolean found = false;
    while (p < pattern.length && pattern[p] != ']') {
      if (pattern[p] == '\\' && p + 1 < pattern.length) {
        p++;
        found |= pattern[p] == letter;
      } else if (p + 2 < pattern.length && pattern[p + 1] == '-') {
        byte low = (byte) Math.min(pattern[p], pattern[p + 2]);
        byte high = (byte) Math.max(pattern[p], pattern[p + 2]);
        found |= low <= letter && letter <= high;
        p += 2;
      } else {
        found |= pattern[p] == letter;
      }
      p++;
    }
    int end = Math.min(p + 1, pattern.length);
    return found == isNegated ? ~end : end;
  }
}
