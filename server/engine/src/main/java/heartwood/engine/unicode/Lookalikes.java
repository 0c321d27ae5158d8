package heartwood.engine.unicode;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds characters that look like spaces or quotes but are not. Text from web pages and emails
 * often contains them. Stateless.
 */
public final class Lookalikes {
  private static final String SPACES = "\u00a0\u2000-\u200b\u202f\u205f\u2060\u3000\ufeff";
  private static final Pattern ANY =
      Pattern.compile("[" + SPACES + "]|(?<=\\s)[\u201c\u201d\u201e\u2018]");
  private static final Pattern GAP = Pattern.compile("[\\s" + SPACES + "]+");

  private Lookalikes() {}

  /** A sentence about the first such character in a line; null if there is none. */
  public static @Nullable String hint(String line) {
    Matcher found = ANY.matcher(line);
    return found.find()
        ? "U+%04X counts as a letter there, not as a space or a quote"
            .formatted((int) found.group().charAt(0))
        : null;
  }

  /** The reason why a line is invalid, followed by the line's {@link #hint} if it has one. */
  public static String explain(String reason, String line) {
    String hint = hint(line);
    return hint == null ? reason : reason + "; " + hint;
  }

  /** What a reader takes for the first word of a line. */
  public static String firstWord(String line) {
    return GAP.splitAsStream(line).filter(word -> !word.isEmpty()).findFirst().orElse("");
  }
}
