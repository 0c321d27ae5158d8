package heartwood.engine.search.schema;

import java.util.regex.Pattern;

/** Numbers in hash fields, definitions and queries. Stateless. */
public final class Decimals {
  /** This pattern never backtracks, so matching takes linear time. */
  private static final Pattern DECIMAL =
      Pattern.compile("[+-]?+(\\d++\\.?+\\d*+|\\.\\d++)([eE][+-]?+\\d++)?+");

  private static final Pattern INFINITY = Pattern.compile("(?i)[+-]?inf(inity)?");

  private Decimals() {}

  /** A decimal number or an infinity, but never -0. NaN if the text is anything else. */
  public static double parse(String text) {
    if (DECIMAL.matcher(text).matches()) {
      return Double.parseDouble(text) + 0.0;
    } else if (INFINITY.matcher(text).matches()) {
      return text.startsWith("-") ? Double.NEGATIVE_INFINITY : Double.POSITIVE_INFINITY;
    }
    return Double.NaN;
  }
}
