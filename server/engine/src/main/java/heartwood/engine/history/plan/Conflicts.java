package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ScalarType;
import heartwood.engine.history.TreeType;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.collection.UnitType;
import java.math.BigDecimal;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The conflicts of a plan, as replies report them. A <i>conflict</i> is a part, or the whole key,
 * in which a later write has followed a selected one without being repaired. Confined to the thread
 * of its keyspace, valid within one command.
 */
public final class Conflicts {
  /**
   * A conflict of a field, a member, an entry or a group. A null content is absent.
   *
   * @param position where a page that begins with it starts
   * @param reason null if a later write has overwritten the part, which is then right
   */
  public record OfPart(
      byte[] position,
      @Nullable Content before,
      @Nullable Content after,
      @Nullable Content now,
      @Nullable Reason reason) {}

  private final Plan plan;
  private final Clashes clashes;
  private final Version real;

  /** Whether the key has a reason that replies count as a conflict. */
  private final boolean isNamed;

  /** Whether the key counts as one part. */
  public final boolean isWhole;

  public Conflicts(Plan plan, Selection selection) {
    this.plan = plan;
    clashes = plan.clashes;
    real = plan.value.real();
    KeyType type = plan.type() != null ? plan.type() : type();
    boolean merges =
        selection.policy() == UndoScope.Policy.MERGE
            || selection.policy() == UndoScope.Policy.SUBTRACT;
    boolean isExpired = plan.reason() == Reason.EXPIRED || plan.reason() == Reason.NOT_RENEWED;
    isNamed = plan.reasonOfKey() != null && (!isExpired || merges || selection.hasSelector());
    isWhole =
        !merges
            || plan.isLeftAlone()
            || clashes.isOfKey
            || !(type instanceof UnitType
                || type instanceof TreeType
                || real instanceof TextVersion);
  }

  public long count() {
    long ofParts = parts().count() + clashes.unlistedCount;
    boolean hasAny = ofParts > 0 || hasExpiry() || isOfKey();
    long ofOthers = ofParts + (hasExpiry() ? 1 : 0);
    // A doubt counts only if nothing else does.
    boolean countsKey = isOfKey() && (ofOthers == 0 || plan.reasonOfKey() != Reason.DOUBT);
    return isWhole ? (hasAny ? 1 : 0) : ofOthers + (countsKey ? 1 : 0);
  }

  /** Whether the key has a conflict apart from those of its parts and its expiry. */
  public boolean isOfKey() {
    return isNamed
        || clashes.isOfKey
        || plan.named.containsKey(PartId.ROOT)
        || (isWhole && clashes.parts.containsKey(PartId.ROOT));
  }

  public boolean hasExpiry() {
    return plan.named.containsKey(PartId.EXPIRY) || clashes.parts.containsKey(PartId.EXPIRY);
  }

  public @Nullable Reason reasonOfExpiry() {
    return plan.named.get(PartId.EXPIRY);
  }

  /** Whether a subtraction would repair a number. */
  public boolean hasIncrement() {
    return plan.named.containsValue(Reason.INCREMENTED);
  }

  private Stream<PartId> parts() {
    return Stream.concat(
            clashes.parts.keySet().stream(),
            plan.named.keySet().stream().filter(part -> !clashes.parts.containsKey(part)))
        .filter(part -> !part.isExpiry() && !part.equals(PartId.ROOT));
  }

  /** The first conflicts of parts from a position on. */
  public List<OfPart> ofParts(byte[] position, int maxCount) {
    return parts()
        .filter(part -> part.compareTo(PartId.at(position)) >= 0)
        .sorted()
        .limit(maxCount)
        .map(
            part -> {
              Clashes.Clash clash = clashes.parts.getOrDefault(part, new Clashes.Clash(null, null));
              return new OfPart(
                  part.id,
                  clash.before(),
                  clash.after(),
                  Content.alive(real.get(part), plan.hasPassed),
                  plan.named.get(part));
            })
        .toList();
  }

  /** The revision before the selected writes; 0 if there are none. */
  public long beforeRevision() {
    return clashes.before == null ? 0 : clashes.before.revision;
  }

  public boolean hasOldValue() {
    return clashes.before != null && clashes.before.exists();
  }

  public long afterRevision() {
    return clashes.afterRevision;
  }

  /** The revision that wrote the value before the selected writes; 0 if there was none. */
  public long origin() {
    return hasOldValue() ? requireNonNull(clashes.before).event.revision() : 0;
  }

  /** That of the old value, or else of the present one. */
  public @Nullable KeyType type() {
    return hasOldValue()
        ? requireNonNull(clashes.before).type()
        : real.exists() ? real.type() : plan.type();
  }

  /** The elements of the old value, but at least 1. */
  public long oldSize() {
    return hasOldValue() && !(type() instanceof ScalarType)
        ? Math.max(1, requireNonNull(clashes.before).event.size())
        : 1;
  }

  /**
   * What the selected writes have added to a number; null if that is unknown.
   *
   * @param position that of a part, or empty for a string
   * @param subtracted the plan of the same key under SUBTRACT
   */
  public @Nullable BigDecimal sumAt(byte[] position, Plan subtracted) {
    PartId part = plan.named.ceilingKey(PartId.at(position));
    if (part == null
        || !Arrays.equals(part.id, position)
        || subtracted.named.containsKey(part)
        || subtracted.isLeftAlone()) {
      return null;
    }
    Content planned = subtracted.value.get(part);
    BigDecimal now = Decimals.in(real.get(part));
    BigDecimal right = planned == null ? BigDecimal.ZERO : Decimals.in(planned);
    return now == null || right == null ? null : now.subtract(right).stripTrailingZeros();
  }
}
