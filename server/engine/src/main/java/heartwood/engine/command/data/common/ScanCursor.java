package heartwood.engine.command.data.common;

import heartwood.engine.command.Arguments;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;
import java.math.BigDecimal;
import java.util.function.LongUnaryOperator;
import java.util.regex.Pattern;

/**
 * The positions that a client's cursor may stand for. A cursor has up to 16 digits, and Lua prints
 * only 14, as in {@code 1.2345678901235e+15}. Immutable.
 */
public record ScanCursor(long lowest, long highest) {
  private static final Pattern ROUNDED = Pattern.compile("[1-9](\\.\\d{1,13})?e\\+1[45]");
  private static final int MAX_ROUNDED_BYTES = 19;

  public static ScanCursor parse(Arguments args, int argument, Keyspace keyspace) {
    String text = args.length(argument) <= MAX_ROUNDED_BYTES ? args.text(argument) : "";
    if (text.contains("e")
        && keyspace.has(Feature.LARGE_INTEGERS)
        && ROUNDED.matcher(text).matches()) {
      long middle = new BigDecimal(text).longValueExact();
      long error = text.endsWith("14") ? 5 : 50;
      return new ScanCursor(middle - error, middle + error);
    }
    long exact = ScanOptions.requireCursor(args, argument);
    return new ScanCursor(exact, exact);
  }

  /**
   * Returns the next cursor. The scan begins at the lowest position, so it skips nothing. It passes
   * the highest, or else the client could send the same cursor for ever.
   *
   * @param page visits a page at a position, and returns the next position or 0
   */
  public long advance(LongUnaryOperator page) {
    long next = page.applyAsLong(lowest);
    while (next > lowest && next <= highest) {
      next = page.applyAsLong(next);
    }
    return next;
  }
}
