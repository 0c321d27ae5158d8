package heartwood.engine.history.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Computes with the numbers in parts, in decimal arithmetic. Stateless. */
public final class Decimals {
  private static final int MAX_NUMBER_BYTES = 64;

  /**
   * History has only the rounded results of an addition. A double has 16 digits, so six are left
   * for the sum if the real number is this many digits longer.
   */
  private static final int SPARE_DIGITS = 10;

  private static final Pattern INTEGER = Pattern.compile("0|-?[1-9][0-9]*");
  private static final Pattern DECIMAL =
      Pattern.compile("[-+]?[0-9]+(\\.[0-9]+)?([eE][-+]?[0-9]{1,2})?");

  private Decimals() {}

  /** The number in a text; null if it has none, or one of more than 64 bytes. */
  public static @Nullable BigDecimal parse(ByteBuffer text) {
    if (text.remaining() > MAX_NUMBER_BYTES) {
      return null;
    }
    String digits = new String(KeyLayout.bytes(text), US_ASCII);
    return DECIMAL.matcher(digits).matches() ? new BigDecimal(digits) : null;
  }

  /** The number in a part; null if the part is absent or holds something else. */
  static @Nullable BigDecimal in(@Nullable Content content) {
    return content == null || content.isSummary() || content.data().size() != 1
        ? null
        : parse(content.data().get(0));
  }

  /**
   * The folded content plus a multiple of what a write has added to the real one. An absent number
   * counts as 0. Null if the command would have failed, or rounding has hidden its amount.
   */
  static @Nullable Content add(
      Write write, PartId part, @Nullable Content folded, BigDecimal factor) {
    Content was = Content.alive(write.older().get(part), write::hasPassed);
    Content is = write.newer.get(part);
    BigDecimal start = folded == null ? BigDecimal.ZERO : in(folded);
    BigDecimal before = was == null ? BigDecimal.ZERO : in(was);
    BigDecimal after = in(is);
    if (is == null
        || start == null
        || before == null
        || after == null
        || (folded == null
            && write.newer instanceof TreeVersion)) { // JSON.NUMINCRBY adds no member.
      return null;
    }
    // The command keeps a field's own expiry.
    Content kept = folded != null ? folded : is.withExpiry(KeyEntry.NO_EXPIRY);
    BigDecimal number = start.add(after.subtract(before).multiply(factor));
    Content sum = with(kept, number);
    if (write.addsInteger(part)) {
      return isInteger(sum) && (folded == null || isInteger(folded)) ? sum : null;
    }
    BigDecimal exactUpTo = number.abs().max(BigDecimal.ONE).movePointRight(SPARE_DIGITS);
    if (before.abs().max(after.abs()).compareTo(exactUpTo) > 0) {
      return null;
    }
    // A document tells 2.0 from 2.
    boolean isDecimal = write.newer instanceof TreeVersion && start.scale() > 0;
    return isDecimal && isInteger(sum) ? sum.withText(sum.text() + ".0") : sum;
  }

  static Content with(Content content, BigDecimal number) {
    return content.withText(number.stripTrailingZeros().toPlainString());
  }

  private static boolean isInteger(Content number) {
    String text = number.text();
    return INTEGER.matcher(text).matches() && new BigInteger(text).bitLength() < Long.SIZE;
  }
}
