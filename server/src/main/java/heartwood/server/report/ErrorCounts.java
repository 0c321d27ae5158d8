package heartwood.server.report;

import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Counts error replies by their first word. A script chooses that word freely, so the length and
 * the number of words are limited, as in Redis 8. Thread-safe.
 */
public final class ErrorCounts {
  private static final Logger logger = LoggerFactory.getLogger(ErrorCounts.class);

  /** Once the table is full, errors with a new word are counted under this one. */
  public static final String OVERFLOW = "ERRORSTATS_DISABLED";

  static final int MAX_WORD_LENGTH = 30;
  private static final int MAX_WORDS = 128;

  /** Invariant: at most {@link #MAX_WORDS} words besides {@link #OVERFLOW}. */
  private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();

  ErrorCounts() {}

  /**
   * The first word of an error message, in printable ASCII and without the characters that
   * structure INFO. Returns ERR unless a space ends the word within the length limit.
   */
  public static String wordOf(String message) {
    int space = message.indexOf(' ');
    if (space < 0 || space > MAX_WORD_LENGTH) {
      return "ERR";
    }
    char[] word = message.substring(0, space).toCharArray();
    for (int i = 0; i < word.length; i++) {
      if (word[i] < '!' || word[i] > '~' || word[i] == ':' || word[i] == '#') {
        word[i] = '_';
      }
    }
    return new String(word);
  }

  void count(String word) {
    LongAdder count = counts.get(word);
    (count == null ? add(word) : count).increment();
  }

  private synchronized LongAdder add(String word) {
    boolean fits = counts.size() < MAX_WORDS || counts.containsKey(word);
    if (!fits && !counts.containsKey(OVERFLOW)) {
      logger.warn(
          "too many error prefixes, INFO errorstats is disabled until CONFIG RESETSTAT maxPrefixes={}",
          MAX_WORDS);
    }
    return counts.computeIfAbsent(fits ? word : OVERFLOW, absent -> new LongAdder());
  }

  Map<String, Long> byWord() {
    Map<String, Long> sums = new TreeMap<>();
    counts.forEach((word, count) -> sums.put(word, count.sum()));
    return sums;
  }

  synchronized void reset() {
    counts.clear();
  }
}
