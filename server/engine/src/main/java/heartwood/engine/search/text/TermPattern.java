package heartwood.engine.search.text;

import heartwood.engine.keyspace.limit.ReadBudget;
import java.util.function.LongConsumer;

/**
 * A set of terms or tags that a query asks for. To find them in an index, scan the terms that begin
 * with {@link #prefix}, and keep those that match. Immutable.
 */
public sealed interface TermPattern {
  /** What all matching terms begin with. */
  default String prefix() {
    return "";
  }

  /** Whether only the prefix itself matches. */
  default boolean isExact() {
    return this instanceof Exact;
  }

  /** Whether {@link #matches} counts no steps for a term that lacks the prefix. */
  default boolean rejectsByPrefix() {
    return !(this instanceof Wildcard);
  }

  /**
   * Tests a term. The caller counts the work of reading it once.
   *
   * @param meter counts any further work, in steps of about a nanosecond; may throw. A long match
   *     pays first, and then counts 0 regularly, so that the meter can end it
   */
  boolean matches(String term, LongConsumer meter);

  /** The terms that have the same stem as a word. */
  static TermPattern formsOf(String word) {
    if (!EnglishStemmer.isWord(word)) {
      return new Exact(word);
    }
    String stem = EnglishStemmer.stem(word);
    return new Stemmed(word, stem, EnglishStemmer.sharedPrefix(stem));
  }

  /** One term. */
  record Exact(String text) implements TermPattern {
    @Override
    public String prefix() {
      return text;
    }

    @Override
    public boolean matches(String term, LongConsumer meter) {
      return term.equals(text);
    }
  }

  /** All forms of a word. */
  record Stemmed(String word, String stem, String prefix) implements TermPattern {
    @Override
    public boolean matches(String term, LongConsumer meter) {
      if (term.equals(word)) {
        return true;
      }
      if (!term.startsWith(prefix)) {
        return false;
      }
      meter.accept(500);
      return EnglishStemmer.stem(term).equals(stem);
    }
  }

  /** {@code text*} */
  record Prefix(String prefix) implements TermPattern {
    @Override
    public boolean matches(String term, LongConsumer meter) {
      return term.startsWith(prefix);
    }
  }

  /** {@code *text} */
  record Suffix(String text) implements TermPattern {
    @Override
    public boolean matches(String term, LongConsumer meter) {
      return term.endsWith(text);
    }
  }

  /** {@code *text*} */
  record Infix(String text) implements TermPattern {
    @Override
    public boolean matches(String term, LongConsumer meter) {
      meter.accept((long) Math.max(0, term.length() - text.length()) * text.length());
      int starts = term.length() - text.length() + 1;
      if ((long) starts * text.length() <= ReadBudget.STEPS_A_PORTION) {
        return term.contains(text);
      }
      int startsAPortion = 1 + ReadBudget.STEPS_A_PORTION / text.length();
      for (int from = 0; from < starts; from += startsAPortion) {
        int end = Math.min(starts, from + startsAPortion) + text.length() - 1;
        if (term.substring(from, end).contains(text)) {
          return true;
        }
        meter.accept(0);
      }
      return false;
    }
  }

  /** {@code %text%}: the terms that differ in a few inserted, deleted or replaced letters. */
  record Fuzzy(String text, int maxEdits) implements TermPattern {
    @Override
    public boolean matches(String term, LongConsumer meter) {
      if (Math.abs(term.length() - text.length()) > 4 * maxEdits) { // A letter has up to 4 bytes.
        return false;
      }
      meter.accept((200 + 10L * term.length()) * maxEdits);
      return Letters.areWithin(Letters.of(text), Letters.of(term), maxEdits);
    }
  }

  /** {@code w'te?t*'}: ? is one letter, and * is any number of them. */
  record Wildcard(String text) implements TermPattern {
    @Override
    public String prefix() {
      return text.split("[*?\\\\]", 2)[0];
    }

    @Override
    public boolean matches(String term, LongConsumer meter) {
      meter.accept(200 + (10L + term.length()) * (10L + text.length()));
      return Letters.fit(Letters.of(text), Letters.of(term), meter);
    }
  }
}
