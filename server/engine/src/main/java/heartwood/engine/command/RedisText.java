package heartwood.engine.command;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;

/** Formats and checks short texts as Redis does. Stateless. */
public final class RedisText {
  private static final long KILO = 1024;
  private static final int MAX_PATTERN_BYTES = 16 * 1024;

  /** A class after a star is read whole at each position of a name. */
  private static final int MAX_STARRED_BYTES = 512;

  private RedisText() {}

  public static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * Refuses long patterns in the arguments starting at {@code from}. The event loop matches them
   * with short names, so a long pattern would only waste its time.
   */
  public static void requireShortPatterns(Arguments args, int from) {
    long bytes = 0;
    long starredBytes = 0;
    for (int i = from; i < args.count(); i++) {
      bytes += args.length(i) + 1L;
      if (bytes <= MAX_PATTERN_BYTES && hasClassAfterStar(args.text(i))) {
        starredBytes += args.length(i);
      }
    }
    if (bytes > MAX_PATTERN_BYTES) {
      throw new CommandException(
          "ERR patterns: " + bytes + " bytes (expected: <= " + MAX_PATTERN_BYTES + ")");
    }
    if (starredBytes > MAX_STARRED_BYTES) {
      throw new CommandException(
          "ERR patterns with [ after *: "
              + starredBytes
              + " bytes (expected: <= "
              + MAX_STARRED_BYTES
              + ")");
    }
  }

  private static boolean hasClassAfterStar(String pattern) {
    return pattern.contains("*") && pattern.indexOf('*') < pattern.lastIndexOf('[');
  }

  /** Bytes in a readable form: 1.50M. */
  public static String human(long bytes) {
    if (bytes < KILO) {
      return bytes + "B";
    }
    String units = "KMGTPE";
    double value = (double) bytes / KILO;
    int unit = 0;
    while (value >= KILO) {
      value /= KILO;
      unit++;
    }
    return fixed(value) + units.charAt(unit);
  }

  /** A number with two decimals and a point, in every locale. */
  public static String fixed(double value) {
    return fixed(value, 2);
  }

  /** Like {@code %f} with so many decimals, which takes several times as long. */
  public static String fixed(double value, int decimals) {
    return Double.isFinite(value)
        ? BigDecimal.valueOf(value).setScale(decimals, RoundingMode.HALF_UP).toPlainString()
        : String.valueOf(value);
  }

  /** Whether Redis accepts the text as a name: printable ASCII without spaces. */
  public static boolean isName(String text) {
    return text.chars().allMatch(letter -> letter >= '!' && letter <= '~');
  }
}
