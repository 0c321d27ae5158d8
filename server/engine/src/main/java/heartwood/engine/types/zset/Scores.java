package heartwood.engine.types.zset;

import ch.randelshofer.fastdoubleparser.JavaDoubleParser;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.Errors;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;

/** Scores and weights in arguments, as C's strtod reads them in decimal. Stateless. */
public final class Scores {
  /** Integers with up to this many digits are exact as doubles. */
  private static final int MAX_EXACT_DIGITS = 15;

  /** The JDK computes with this many digits, and only reads the others. */
  private static final int MAX_SIGNIFICANT_DIGITS = 1100;

  /** Clients write no longer scores. The JDK parses the others, as in every release. */
  private static final int MAX_USUAL_BYTES = 32;

  /** This pattern never backtracks, so matching takes linear time. */
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private static final Pattern INFINITY =
      Pattern.compile("[+-]?inf(inity)?", Pattern.CASE_INSENSITIVE);
  private static final Pattern NOT_ZERO = Pattern.compile("[+-]?+[0.]*+[1-9].*+");

  private Scores() {}

  /** What parsing a score costs a script. A change needs a cluster version. */
  public static long steps(int length) {
    return 2L * length + 4L * Math.min(length, MAX_SIGNIFICANT_DIGITS);
  }

  /** A number within the range of a double, or an infinity. */
  public static double require(Arguments args, int argument, String error) {
    args.addParsingSteps(steps(args.length(argument)));
    return require(args.bytes(argument), 0, error);
  }

  public static double require(Arguments args, int argument) {
    return require(args, argument, Errors.NOT_A_FLOAT);
  }

  /** Parses a score from the bytes starting at {@code from}. */
  public static double require(byte[] bytes, int from, String error) {
    double score = parse(bytes, from, error);
    if (Double.isInfinite(score) || (score == 0 && bytes.length - from > 1)) {
      String text = text(bytes, from);
      boolean isOutOfRange =
          score == 0 ? NOT_ZERO.matcher(text).matches() : !INFINITY.matcher(text).matches();
      if (isOutOfRange) {
        throw new CommandException(error);
      }
    }
    return score;
  }

  /**
   * Parses a range bound. A number too large for a double becomes infinite, and an empty string is
   * 0.
   */
  static double requireBound(byte[] bytes, int from, String error) {
    return bytes.length == from ? 0 : parse(bytes, from, error);
  }

  private static double parse(byte[] bytes, int from, String error) {
    int digits = bytes.length - from;
    if (digits > 0 && digits <= MAX_EXACT_DIGITS) {
      long number = 0;
      int i = from;
      while (i < bytes.length && bytes[i] >= '0' && bytes[i] <= '9') {
        number = 10 * number + bytes[i++] - '0';
      }
      if (i == bytes.length) {
        return number;
      }
    }
    if (digits <= MAX_USUAL_BYTES && hasOnlyDecimalBytes(bytes, from)) {
      try {
        return JavaDoubleParser.parseDouble(bytes, from, digits);
      } catch (NumberFormatException e) {
        throw new CommandException(error);
      }
    }
    String text = text(bytes, from);
    if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    if (!DECIMAL.matcher(text).matches()) {
      throw new CommandException(error);
    }
    return Double.parseDouble(text);
  }

  /** Java's syntax also has spaces, suffixes, hexadecimal numbers and NaN. */
  private static boolean hasOnlyDecimalBytes(byte[] bytes, int from) {
    for (int i = from; i < bytes.length; i++) {
      if ((bytes[i] < '0' || bytes[i] > '9') && ".-+eE".indexOf(bytes[i]) < 0) {
        return false;
      }
    }
    return true;
  }

  private static String text(byte[] bytes, int from) {
    return new String(bytes, from, bytes.length - from, StandardCharsets.ISO_8859_1);
  }
}
