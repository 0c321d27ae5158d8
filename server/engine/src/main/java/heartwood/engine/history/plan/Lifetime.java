package heartwood.engine.history.plan;

import heartwood.engine.keyspace.KeyEntry;
import java.util.function.LongPredicate;

/**
 * Lets the real and the folded value of a key expire, each by its own expiry. So a key that a
 * selected write made expire early lives on in the fold. Confined to one thread.
 */
final class Lifetime {
  private final FoldedValue value;
  private final Renewals renewals;

  /** Whether the old value has expired before the real one, since the last replacement. */
  private boolean isOutlived;

  private boolean hasOldValueExpired;

  /** Whether a write that stands has set a field's expiry. Its end is then not the old value's. */
  private boolean hasNewFieldExpiry;

  /** When the key is gone at the latest, if the last write that stands has set its expiry. */
  private long certainEnd = KeyEntry.NO_EXPIRY;

  Lifetime(FoldedValue value, Renewals renewals) {
    this.value = value;
    this.renewals = renewals;
  }

  /** Lets the time pass until a write, or until now. */
  void pass(LongPredicate hasPassed) {
    Version real = value.real();
    boolean hasRealExpired = hasPassed.test(real.event.goneAt());
    if (!value.mayDiffer() && renewals.isEmpty()) {
      boolean isAbsent = hasOldValueExpired && !real.exists();
      long end = certainEnd;
      value.reset(hasRealExpired ? real.absent() : real);
      onReplaced();
      certainEnd = end;
      hasOldValueExpired = isAbsent;
      return;
    } else if (hasRealExpired) {
      value.stayBehind(real.absent());
    }
    if (!value.real().exists()) {
      renewals.endAll();
    }
    if (value.hasExpired(hasPassed)) {
      hasOldValueExpired = true;
      isOutlived |= value.real().exists() && (hasPassed.test(value.expiry()) || !hasNewFieldExpiry);
      value.delete();
    }
  }

  /**
   * @param standsWholly false if the write is selected for some parts
   * @param isExpiryProven whether the folded expiry before the write is certain
   */
  void onApplied(Write write, boolean standsWholly, boolean isExpiryProven) {
    hasNewFieldExpiry |= write.hasVerb(Verb.EXPIRE_FIELDS);
    long expiry = standsWholly ? write.newer.event.expiry() : KeyEntry.NO_EXPIRY;
    if (expiry != KeyEntry.NO_EXPIRY && write.mark().setsExpiry()) {
      certainEnd = expiry;
    } else if (expiry != KeyEntry.NO_EXPIRY
        && isExpiryProven
        && value.expiry() != KeyEntry.NO_EXPIRY
        && write.isOfExpiry()) {
      certainEnd = Math.max(expiry, value.expiry()); // Its condition chooses one of the two.
    } else {
      certainEnd = KeyEntry.NO_EXPIRY;
    }
  }

  /** Whether the key has expired, and would have without the selected writes, whatever it held. */
  boolean hasCertainlyEnded(LongPredicate hasPassed) {
    return !value.real().exists() && value.type() == null && hasPassed.test(certainEnd);
  }

  /** Forgets the old value, because the key no longer depends on it. */
  void onReplaced() {
    certainEnd = KeyEntry.NO_EXPIRY;
    isOutlived = false;
    hasOldValueExpired = false;
    hasNewFieldExpiry = false;
    renewals.clear();
  }

  boolean hasOldValueExpired() {
    return hasOldValueExpired;
  }

  /** Whether the plan would remove a value only because the old one has expired. */
  boolean isOutlived() {
    return isOutlived;
  }
}
