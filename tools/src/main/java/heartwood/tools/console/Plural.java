package heartwood.tools.console;

import java.util.Locale;

/** Counts in messages, for nouns whose plural ends in s. Stateless. */
public final class Plural {
  private Plural() {}

  /** As in "1 key" and "1,200 keys". */
  public static String of(long count, String noun) {
    return String.format(Locale.ROOT, "%,d %s", count, noun(count, noun));
  }

  /** As in "1,200". */
  public static String number(long count) {
    return String.format(Locale.ROOT, "%,d", count);
  }

  /** Only the noun, for a line whose number has no commas because scripts may read it. */
  public static String noun(long count, String noun) {
    return count == 1 ? noun : noun + "s";
  }
}
