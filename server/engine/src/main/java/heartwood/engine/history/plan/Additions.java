package heartwood.engine.history.plan;

import heartwood.engine.keyspace.KeyEntry;
import java.math.BigDecimal;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Repeats a write's addition on another number, in decimal arithmetic. Stateless. */
final class Additions {
  private static final int MAX_NUMBER_BYTES = 64;

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]*");
  private static final Pattern DECIMAL =
      Pattern.compile("-?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]{1,2})?");

  private Additions() {}

  /**
   * The folded content plus what a write has added to the real one. An absent number counts as 0.
   * Null if the command would have failed.
   */
  static @Nullable Content repeat(
      @Nullable Content folded, @Nullable Content was, @Nullable Content is, boolean needsInteger) {
    Pattern form = needsInteger ? INTEGER : DECIMAL;
    BigDecimal start = numberIn(folded, form);
    BigDecimal before = numberIn(was, form);
    BigDecimal after = numberIn(is, form);
    if (is == null || start == null || before == null || after == null) {
      return null;
    }
    BigDecimal sum = start.add(after).subtract(before);
    if (needsInteger && sum.toBigInteger().bitLength() >= Long.SIZE) {
      return null;
    }
    // The command keeps a field's own expiry.
    Content kept = folded != null ? folded : is.withExpiry(KeyEntry.NO_EXPIRY);
    return kept.withText(sum.stripTrailingZeros().toPlainString());
  }

  private static @Nullable BigDecimal numberIn(@Nullable Content content, Pattern form) {
    if (content == null) {
      return BigDecimal.ZERO;
    } else if (content.isSummary()
        || content.data().size() != 1
        || content.data().get(0).remaining() > MAX_NUMBER_BYTES) {
      return null;
    }
    String text = content.text();
    return form.matcher(text).matches() ? new BigDecimal(text) : null;
  }
}
