package heartwood.engine.keyspace.settings;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.resp.ByteText;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HexFormat;
import java.util.List;

/**
 * The syntax of a setting that lists patterns, wherever it is given. Stateless.
 *
 * <pre>
 *   page:* view:*        white space separates, and nothing else does
 *   "page:* view:*"      quotes around whole patterns are dropped
 *   my\ page:*           a space in a pattern
 *   \xac\xed*            any byte, as if it were typed there
 * </pre>
 *
 * <p>Any other backslash belongs to the glob. A pattern is bytes, and the settings hold it as its
 * <em>spelling</em>: the one text that {@link #spell} gives, and that reads back as those bytes.
 *
 * <p>Every node parses the text of a log entry, so a change of the syntax needs a cluster version.
 */
public final class PatternList {
  private static final String SEPARATORS = " \t\n\13\f\r";
  private static final String QUOTES = "\"'";

  /** The bytes that the text stands for, each as one character. */
  private final StringBuilder letters = new StringBuilder();

  /** The positions in {@link #letters} that are neither separators nor quotes. */
  private final BitSet escaped = new BitSet();

  private PatternList(byte[] bytes) {
    String text = new String(bytes, ISO_8859_1);
    int at = 0;
    while (at < text.length()) {
      char letter = text.charAt(at++);
      char next = at < text.length() ? text.charAt(at) : '\n';
      if (letter != '\\' || (next != ' ' && SEPARATORS.indexOf(next) >= 0)) {
        letters.append(letter);
        continue;
      }
      if (isByteEscape(text, at)) {
        letters.append((char) HexFormat.fromHexDigits(text, at + 1, at + 3));
        at += 3;
      } else {
        letters.append(next == ' ' ? "" : "\\").append(next);
        at++;
      }
      escaped.set(letters.length() - 1);
    }
  }

  /** The spellings of the patterns in a text, with any repeats. */
  public static List<String> parse(byte[] text) {
    PatternList list = new PatternList(text);
    list.blankEnclosingQuotes();
    List<String> patterns = new ArrayList<>();
    for (int from = 0; from < list.letters.length(); ) {
      int to = list.endOfWord(from);
      if (to > from) {
        patterns.add(spell(list.letters.substring(from, to).getBytes(ISO_8859_1)));
      }
      from = to + 1;
    }
    return patterns;
  }

  public static List<String> parse(String text) {
    return parse(text.getBytes(UTF_8));
  }

  /** The same for an entry before cluster version 11, which splits UTF-8 text at each space. */
  public static List<String> parseAtSpaces(byte[] text) {
    return Arrays.stream(new String(text, UTF_8).split(" "))
        .filter(each -> !each.isEmpty())
        .map(each -> spell(each.getBytes(UTF_8)))
        .toList();
  }

  /** A quote that begins a word pairs with one that ends it or a later word. Others stay. */
  private void blankEnclosingQuotes() {
    ArrayDeque<Integer> open = new ArrayDeque<>();
    for (int from = 0; from < letters.length(); ) {
      int to = endOfWord(from);
      int closing = to;
      while (closing > from && isAnyOf(QUOTES, closing - 1)) {
        closing--;
      }
      boolean isOnlyQuotes = closing == from;
      for (int at = from; !isOnlyQuotes && isAnyOf(QUOTES, at); at++) {
        open.push(at);
      }
      for (int at = closing; at < to; at++) {
        if (!open.isEmpty() && letters.charAt(open.element()) == letters.charAt(at)) {
          letters.setCharAt(open.pop(), ' ');
          letters.setCharAt(at, ' ');
        } else if (isOnlyQuotes) {
          open.push(at);
        }
      }
      from = to + 1;
    }
  }

  private int endOfWord(int from) {
    int to = from;
    while (to < letters.length() && !isAnyOf(SEPARATORS, to)) {
      to++;
    }
    return to;
  }

  private boolean isAnyOf(String choices, int at) {
    return !escaped.get(at) && choices.indexOf(letters.charAt(at)) >= 0;
  }

  /** Whether a backslash before this position would stand for a byte. */
  private static boolean isByteEscape(String text, int at) {
    return at + 2 < text.length()
        && text.charAt(at) == 'x'
        && HexFormat.isHexDigit(text.charAt(at + 1))
        && HexFormat.isHexDigit(text.charAt(at + 2));
  }

  /** The glob that a spelling stands for. */
  public static byte[] bytesOf(String spelling) {
    return new PatternList(spelling.getBytes(UTF_8)).letters.toString().getBytes(ISO_8859_1);
  }

  /** The spelling of a glob. It has no control character, and survives a trim. */
  public static String spell(byte[] pattern) {
    String glob = new String(pattern, ISO_8859_1);
    boolean isText = Arrays.equals(new String(pattern, UTF_8).getBytes(UTF_8), pattern);
    StringBuilder text = new StringBuilder();
    int at = 0;
    while (at < glob.length()) {
      char letter = glob.charAt(at++);
      boolean isLast = at == glob.length();
      if (letter == '\\'
          && !isLast
          && isVisible(glob.charAt(at), isText)
          && !isByteEscape(glob, at)) {
        text.append(letter).append(glob.charAt(at++));
      } else if (letter == ' ' && !isLast) {
        text.append("\\ ");
      } else if (letter != '\\'
          && isVisible(letter, isText)
          && (at > 1 || QUOTES.indexOf(letter) < 0)) {
        text.append(letter);
      } else {
        text.append(ByteText.escape((byte) letter));
      }
    }
    return new String(text.toString().getBytes(ISO_8859_1), UTF_8);
  }

  private static boolean isVisible(char letter, boolean isText) {
    return (letter > ' ' && letter <= '~') || (isText && letter >= 0x80);
  }

  /**
   * The position of a pattern for all keys that follows another pattern, or -1. Such a list is a
   * misread of one pattern with a space, such as {@code page: *}.
   */
  public static int indexOfLoneStar(List<String> patterns) {
    for (int i = 1; i < patterns.size(); i++) {
      if (isStar(patterns.get(i)) && !isStar(patterns.get(i - 1))) {
        return i;
      }
    }
    return -1;
  }

  /** Whether a pattern has only stars, and so matches every key. */
  public static boolean isStar(String pattern) {
    return pattern.chars().allMatch(letter -> letter == '*');
  }
}
