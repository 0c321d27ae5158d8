package heartwood.engine.history.plan;

import heartwood.engine.keyspace.CommandClock;
import heartwood.engine.keyspace.KeyEntry;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * ONEXPIRED RENEW: gives a key or field whose old value has expired the TTL that it had left at the
 * selected write. Confined to one thread.
 *
 * <p>A session that was meant to end must not return. So nothing is renewed that was ever absent,
 * because a logout would then have left no trace, or whose TTL a client has shortened.
 */
final class Renewals {
  /** What is known of one expiry: that of the key, or of a field. */
  private static final class Renewal {
    long latestExpiry;
    boolean hasEnded;

    /** The folded content before the renewal, and after it. Null unless it is renewed now. */
    @Nullable Content expired;

    @Nullable Content renewed;
  }

  private final boolean isOn;
  private final FoldedValue value;
  private final Map<PartId, Renewal> renewals = new TreeMap<>();

  /** Whether the whole key was absent at some time. */
  private boolean hasEnded;

  /** Whether a fold without RENEW might have another result. */
  private boolean hasRenewed;

  Renewals(boolean isOn, FoldedValue value) {
    this.isOn = isOn;
    this.value = value;
  }

  /** Called before the fold takes a write, with the parts that it wrote. */
  void beforeWrite(Set<PartId> parts, Write write) {
    for (PartId part : isOn ? parts : Set.<PartId>of()) {
      Renewal renewal = renewals.get(part);
      if (renewal != null && !isAlive(part, write.older(), write::hasPassed)) {
        end(part, renewal);
      }
    }
  }

  /** Called after the fold has skipped a write. */
  void afterSkip(Set<PartId> parts, Write write) {
    CommandClock clock = write.newer.present.clock();
    for (PartId part : isOn && !hasEnded ? parts : Set.<PartId>of()) {
      Content folded = value.get(part);
      long expiry = part.expiryIn(folded);
      if (folded == null || expiry == KeyEntry.NO_EXPIRY) {
        continue;
      }
      Renewal renewal = renewals.computeIfAbsent(part, any -> new Renewal());
      if (!isAlive(part, write.newer, write::hasPassed)) {
        end(part, renewal);
      } else if (!renewal.hasEnded && !Content.isSame(folded, renewal.renewed)) {
        renewal.latestExpiry = Math.max(renewal.latestExpiry, expiry);
        if (clock.isDue(expiry)) {
          long later = clock.expiredUntilMillis() + Math.max(1, expiry - write.stampMillis());
          renewal.expired = folded;
          renewal.renewed = part.withExpiry(folded, later);
          value.put(part, renewal.renewed);
          hasRenewed = true;
        }
      }
    }
  }

  /** Called after a write that stands has changed a part, or only its expiry. */
  void afterApply(PartId part, boolean isOfExpiry) {
    Renewal renewal = renewals.get(part);
    if (renewal != null && isOfExpiry) {
      long expiry = part.expiryIn(value.get(part));
      renewal.renewed = null;
      renewal.latestExpiry =
          Math.max(renewal.latestExpiry, expiry == KeyEntry.NO_EXPIRY ? Long.MAX_VALUE : expiry);
    } else {
      renewals.remove(part);
    }
  }

  /** Whether a part's old value lives as long as the real one, whatever its own expiry is. */
  boolean follows(PartId part) {
    Renewal renewal = renewals.get(part);
    boolean follows = renewal != null && !renewal.hasEnded;
    hasRenewed |= follows;
    return follows;
  }

  /** Takes back each renewal whose real value has expired by now, or whose TTL was shortened. */
  void finish(LongPredicate hasPassed) {
    renewals.forEach(
        (part, renewal) -> {
          boolean isShortened = part.expiryIn(renewal.expired) < renewal.latestExpiry;
          if (isShortened || !isAlive(part, value.real(), hasPassed)) {
            end(part, renewal);
          }
        });
  }

  boolean hasRenewed() {
    return hasRenewed;
  }

  boolean isEmpty() {
    return renewals.isEmpty();
  }

  void endAll() {
    renewals.forEach(this::end);
    renewals.clear();
    hasEnded = true;
  }

  void clear() {
    renewals.clear();
    hasEnded = false;
    hasRenewed = false;
  }

  private void end(PartId part, Renewal renewal) {
    if (renewal.renewed != null && Content.isSame(renewal.renewed, value.get(part))) {
      value.put(part, renewal.expired);
    }
    renewal.renewed = null;
    renewal.hasEnded = true;
  }

  private static boolean isAlive(PartId part, Version real, LongPredicate hasPassed) {
    return part.isExpiry() ? real.exists() : Content.alive(real.get(part), hasPassed) != null;
  }
}
