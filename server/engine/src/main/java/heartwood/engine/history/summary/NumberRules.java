package heartwood.engine.history.summary;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Looks for one rule, such as "× 100" or "- 50", that turns the old numbers of a summary's row into
 * the new ones. Its memory is bounded.
 */
public final class NumberRules {
  /*
   * Each pair of an old and a new number votes for its factor, its difference, and the power of ten
   * near its factor. When there are too many candidates, the one with the fewest votes is dropped.
   * Powers of ten are the usual result of a wrong unit, such as cents for euros. They are never
   * dropped, so their counts are exact.
   */
  private static final int MAX_OTHER_CANDIDATES = 24;
  private static final int MAX_EXPONENT = 9;
  private static final int MAX_NUMBER_BYTES = 40;
  private static final int MIN_JUMP = 5;

  /** A rule that explains at most half of a row must explain at least this many values. */
  private static final int MIN_EVIDENCE = 5;

  /** How a new number follows from the old one. Of equally good rules, the first kind wins. */
  public enum Kind {
    DIFFERENCE,
    FACTOR,
    /** The factor is within a factor of two of this power of ten. */
    ABOUT;

    public String word() {
      return name().toLowerCase(Locale.ROOT);
    }
  }

  /** A rule, and how many values it explains, in all and for each client address. */
  public static final class Rule {
    public final Kind kind;
    private final double amount;
    private final boolean isPowerOfTen;
    private final Map<String, Long> countsByAddress = new HashMap<>(2);
    private long count;

    /** Whether its count may be too low, because it may have been dropped as a candidate before. */
    private boolean isEstimate;

    private Rule(Kind kind, double amount) {
      this.kind = kind;
      this.amount = amount;
      isPowerOfTen = kind != Kind.DIFFERENCE && amount == powerOfTenNear(amount);
    }

    public String amount() {
      return BigDecimal.valueOf(amount).stripTrailingZeros().toPlainString();
    }

    public long count() {
      return count;
    }

    public long countOf(String address) {
      return countsByAddress.getOrDefault(address, 0L);
    }

    public boolean isEstimate() {
      return isEstimate;
    }

    boolean isPowerOfTen() {
      return isPowerOfTen;
    }

    boolean explains(double before, double after) {
      return amountOf(kind, before, after) == amount;
    }
  }

  private final List<Rule> candidates = new ArrayList<>();
  private boolean hasDropped;

  int candidateCount() {
    return candidates.size();
  }

  /** Null unless the value is a number in plain notation. */
  static @Nullable BigDecimal decimalOf(byte @Nullable [] value) {
    return value == null || Double.isNaN(numberOf(value))
        ? null
        : new BigDecimal(new String(value, US_ASCII));
  }

  /** NaN unless the value is a number in plain notation. */
  static double numberOf(byte @Nullable [] value) {
    if (value == null || value.length == 0 || value.length > MAX_NUMBER_BYTES) {
      return Double.NaN;
    }
    int first = value[0] == '-' ? 1 : 0;
    double digits = 0;
    double scale = 0;
    for (int i = first; i < value.length; i++) {
      if (value[i] >= '0' && value[i] <= '9') {
        digits = digits * 10 + (value[i] - '0');
        scale *= 10;
      } else if (value[i] == '.' && scale == 0 && i > first) {
        scale = 1;
      } else {
        return Double.NaN;
      }
    }
    return first == value.length
        ? Double.NaN
        : (first == 1 ? -digits : digits) / Math.max(1, scale);
  }

  /**
   * Whether a number has grown or shrunk at least fivefold, so that it may be in the wrong unit.
   */
  static boolean isJump(double before, double after) {
    return Math.max(after / before, before / after) >= MIN_JUMP && before * after > 0;
  }

  static boolean isJump(byte @Nullable [] before, byte @Nullable [] after) {
    return isJump(numberOf(before), numberOf(after));
  }

  /**
   * The difference, factor or power of ten that leads from one number to the other; NaN if there is
   * none of this kind.
   */
  private static double amountOf(Kind kind, double before, double after) {
    if (kind == Kind.DIFFERENCE) {
      double difference = after - before;
      boolean isExact = Math.max(Math.abs(before), Math.abs(after)) < 1e15;
      return !isExact || difference == 0
          ? Double.NaN
          : difference == Math.rint(difference) ? difference : rounded(difference);
    } else if (before == 0 || before == after) {
      return Double.NaN;
    }
    double factor = rounded(after / before);
    if (kind == Kind.FACTOR) {
      return factor == 1 ? Double.NaN : factor;
    }
    double power = powerOfTenNear(factor);
    return factor >= power / 2 && factor <= power * 2 ? power : Double.NaN;
  }

  /** The power of ten that is nearest to a factor. NaN if that is 1, or beyond 10^±9. */
  private static double powerOfTenNear(double factor) {
    double exponent = Math.rint(Math.log10(factor));
    if (exponent == 0 || !(Math.abs(exponent) <= MAX_EXPONENT)) {
      return Double.NaN;
    }
    return exponent > 0 ? Math.pow(10, exponent) : 1 / Math.pow(10, -exponent);
  }

  /** Keeps eleven digits, which removes the errors of floating-point arithmetic. */
  private static double rounded(double number) {
    if (number == 0) {
      return 0;
    }
    double scale = Math.pow(10, Math.max(0, 10 - Math.floor(Math.log10(Math.abs(number)))));
    return Math.rint(number * scale) / scale;
  }

  void add(double before, double after, @Nullable String address) {
    for (Kind kind : Kind.values()) {
      double amount = amountOf(kind, before, after);
      if (Double.isFinite(amount)) {
        Rule rule = candidate(kind, amount);
        rule.count++;
        if (address != null) {
          rule.countsByAddress.merge(address, 1L, Long::sum);
        }
      }
    }
  }

  private Rule candidate(Kind kind, double amount) {
    Rule weakest = null;
    int otherCount = 0;
    for (Rule each : candidates) {
      if (each.kind == kind && each.amount == amount) {
        return each;
      } else if (!each.isPowerOfTen) {
        otherCount++;
        weakest = weakest == null || each.count < weakest.count ? each : weakest;
      }
    }
    Rule rule = new Rule(kind, amount);
    rule.isEstimate = hasDropped && !rule.isPowerOfTen;
    if (otherCount == MAX_OTHER_CANDIDATES && !rule.isPowerOfTen) {
      candidates.remove(weakest);
      hasDropped = true;
    }
    candidates.add(rule);
    return rule;
  }

  void addAll(NumberRules other) {
    for (Rule each : other.candidates) {
      Rule rule = candidate(each.kind, each.amount);
      rule.count += each.count;
      each.countsByAddress.forEach((at, count) -> rule.countsByAddress.merge(at, count, Long::sum));
    }
    hasDropped |= other.hasDropped;
    candidates.forEach(each -> each.isEstimate |= hasDropped && !each.isPowerOfTen);
  }

  /** The candidate with the highest {@link #weightOf weight}; null if there is none. */
  @Nullable Rule leader() {
    Rule best = null;
    for (Rule each : candidates) {
      best = best == null || weightOf(each) > weightOf(best) ? each : best;
    }
    return best;
  }

  /**
   * The votes of a rule. An ABOUT must explain clearly more than an exact rule, and a power of ten
   * wins a tie.
   */
  private static double weightOf(Rule rule) {
    return rule.kind == Kind.ABOUT ? 0.8 * rule.count : rule.count + (rule.isPowerOfTen ? 0.5 : 0);
  }

  /**
   * The leading rule, if it explains most values of the row, or most of those from one address;
   * otherwise null. A power of ten is rarely a coincidence, so a quarter of the values is enough
   * for it.
   */
  @Nullable Rule best(long valueCount, Map<String, Long> countsByAddress) {
    Rule rule = leader();
    if (rule == null || (rule.count == 1 && !(rule.isPowerOfTen && rule.kind == Kind.FACTOR))) {
      return null;
    }
    boolean explainsWriter =
        countsByAddress.entrySet().stream()
            .anyMatch(
                each ->
                    rule.countOf(each.getKey()) >= Math.max(MIN_EVIDENCE, each.getValue() / 2 + 1));
    boolean explainsMany =
        rule.isPowerOfTen && rule.count >= Math.max(MIN_EVIDENCE, valueCount / 4);
    return 2 * rule.count > valueCount || explainsWriter || explainsMany ? rule : null;
  }

  void save(CursorWriter out) {
    out.flag(hasDropped);
    out.each(
        candidates,
        rule -> {
          out.text(rule.kind.name()).number(Long.reverse(Double.doubleToLongBits(rule.amount)));
          out.number(rule.count).flag(rule.isEstimate);
          SummaryRow.saveCounts(rule.countsByAddress, out);
        });
  }

  void load(CursorReader in) {
    boolean hadDropped = in.flag();
    in.repeat(
        MAX_OTHER_CANDIDATES + 4 * MAX_EXPONENT,
        () -> {
          Kind kind = in.choice(Kind.class);
          double amount = Double.longBitsToDouble(Long.reverse(in.number()));
          CursorReader.require(Double.isFinite(amount));
          Rule rule = candidate(kind, amount);
          rule.count = in.number();
          rule.isEstimate = in.flag();
          SummaryRow.loadCounts(rule.countsByAddress, in);
        });
    hasDropped = hadDropped;
  }
}
