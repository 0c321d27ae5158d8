package heartwood.server.keyspace.rewind;

import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.collection.Unit;
import org.jspecify.annotations.Nullable;

/** The result of the three-way merge for one unit. */
enum Verdict {
  /** It was not damaged, or it has its old value again. */
  STAYS,
  RESTORED,
  /** It was damaged and then written again, so it stays as it is. */
  CONFLICT;

  /** Judges a unit by its run, which must exist, and by its three values. */
  static Verdict of(WriteRun run, @Nullable Unit before, @Nullable Unit after, @Nullable Unit now) {
    return of(run, Unit.isSame(before, after) || Unit.isSame(before, now), Unit.isSame(after, now));
  }

  /**
   * @param hasOldValue whether the unit had its old value after the run, or has it now
   * @param isUnchanged whether it has the same value now as after the run
   */
  static Verdict of(WriteRun run, boolean hasOldValue, boolean isUnchanged) {
    if (hasOldValue) {
      return STAYS;
    }
    return run.isWrittenLater() || !isUnchanged ? CONFLICT : RESTORED;
  }

  /** Judges the expiry of a key. A key that is absent now has none to keep. */
  static Verdict ofExpiry(DamagedKey past, WriteRun run, KeyEntry now) {
    if (!run.exists() || !now.exists()) {
      return STAYS;
    }
    long before = past.at(run.before()).entry().expiry();
    long after = past.at(run.after()).entry().expiry();
    return of(run, before == after || before == now.expiry(), after == now.expiry());
  }
}
