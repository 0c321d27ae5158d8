package heartwood.engine.history.plan;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.plan.Write.Effect;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.keyspace.KeyEntry;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Selects writes by what they did to a part or a key: the values of CHANGE. Immutable.
 *
 * @param argument what follows the colon; empty for a kind that takes nothing
 */
public record Change(Kind kind, ByteBuffer argument) {
  /** The word before the colon. */
  public enum Kind {
    /** It set a number to the old one times a factor, allowing for rounding. */
    FACTOR,
    /** It set a number to the old one plus a difference, allowing for rounding. */
    DIFFERENCE,
    /** It set this value. */
    VALUE,
    /** It set a TTL within a factor of two of so many milliseconds. */
    TTL,
    /** It added a field or member. */
    ADDED,
    REMOVED,
    /** It added a positive amount. */
    INCREASED,
    DECREASED,
    /** It removed the key whatever that held. */
    DELETED,
    /** It removed the key with its last elements. */
    EMPTIED,
    /** It cut elements off a list, a stream or a sorted set, as LTRIM does. */
    TRIMMED;

    boolean takesNumber() {
      return this == FACTOR || this == DIFFERENCE || this == TTL;
    }
  }

  private static final BigDecimal TWO = BigDecimal.valueOf(2);

  /** Reads a text such as {@code factor:1.19} or {@code removed}. Null if it is none of these. */
  public static @Nullable Change parse(byte[] text) {
    String[] halves = new String(text, ISO_8859_1).split(":", 2);
    ByteBuffer argument =
        ByteBuffer.wrap(halves.length < 2 ? new byte[0] : halves[1].getBytes(ISO_8859_1));
    for (Kind kind : Kind.values()) {
      if (kind.name().equalsIgnoreCase(halves[0])
          && (halves.length == 2) == (kind.takesNumber() || kind == Kind.VALUE)
          && (!kind.takesNumber() || Decimals.parse(argument) != null)) {
        return new Change(kind, argument);
      }
    }
    return null;
  }

  /** Whether it selects a write for all parts. */
  boolean matchesKey(Write write) {
    return switch (kind) {
      case DELETED -> write.older().exists() && write.removal() == Removal.DELETED;
      case EMPTIED -> write.older().exists() && write.removal() == Removal.EMPTIED;
      case TRIMMED -> write.hasVerb(Verb.TRIM) && write.hasOnly(Verb.TRIM::equals);
      default -> false;
    };
  }

  /** Whether it selects a write for a part that the write wrote. */
  boolean matchesPart(Write write, PartId part) {
    Content was = Content.alive(write.older().get(part), write::hasPassed);
    Content is = write.newer.get(part);
    if (kind == Kind.TTL) {
      return matchesTtl(part, was, is, write);
    } else if (part.isExpiry() || write.removal() == Removal.DELETED) {
      return false;
    }
    boolean adds = write.effectOn(part) == Effect.ADDS;
    BigDecimal before = was == null && adds ? BigDecimal.ZERO : Decimals.in(was);
    BigDecimal after = Decimals.in(is);
    boolean hasNumbers = before != null && after != null;
    int sign = before != null && after != null ? after.compareTo(before) : 0;
    return switch (kind) {
      case FACTOR ->
          hasNumbers && !adds && sign != 0 && rounds(before, after, BigDecimal::multiply);
      case DIFFERENCE -> hasNumbers && !adds && sign != 0 && rounds(before, after, BigDecimal::add);
      case VALUE -> is != null && !adds && !is.isSummary() && is.data().equals(List.of(argument));
      case ADDED -> was == null && is != null && !part.equals(PartId.ROOT);
      case REMOVED -> was != null && is == null && !part.equals(PartId.ROOT);
      case INCREASED -> adds && sign > 0;
      case DECREASED -> adds && sign < 0;
      default -> false;
    };
  }

  /** Whether the new number is within one of its last digit of what the argument gives. */
  private boolean rounds(
      @Nullable BigDecimal before, @Nullable BigDecimal after, BinaryOperator<BigDecimal> formula) {
    BigDecimal exact = formula.apply(requireNonNull(before), number());
    // A client may have dropped trailing zeros, or printed all digits of a binary fraction.
    int digits = Math.max(Math.max(0, before.scale()), requireNonNull(after).scale());
    BigDecimal tolerance = BigDecimal.ONE.movePointLeft(digits).max(exact.abs().movePointLeft(14));
    return exact.subtract(after).abs().compareTo(tolerance) < 0;
  }

  private boolean matchesTtl(
      PartId part, @Nullable Content was, @Nullable Content is, Write write) {
    long expiry = part.expiryIn(is);
    if (expiry == KeyEntry.NO_EXPIRY || (expiry == part.expiryIn(was) && !part.isExpiry())) {
      return false;
    }
    BigDecimal ttl = BigDecimal.valueOf(expiry - write.stampMillis());
    return ttl.multiply(TWO).compareTo(number()) >= 0 && ttl.compareTo(number().multiply(TWO)) <= 0;
  }

  private BigDecimal number() {
    return requireNonNull(Decimals.parse(argument));
  }
}
