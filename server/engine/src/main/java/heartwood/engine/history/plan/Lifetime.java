package heartwood.engine.history.plan;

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
      value.reset(hasRealExpired ? real.absent() : real);
      onReplaced();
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

  void onApplied(Write write) {
    hasNewFieldExpiry |= write.hasVerb(Verb.EXPIRE_FIELDS);
  }

  /** Forgets the old value, because the key no longer depends on it. */
  void onReplaced() {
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
