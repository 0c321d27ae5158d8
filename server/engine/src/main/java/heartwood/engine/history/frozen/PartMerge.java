package heartwood.engine.history.frozen;

import heartwood.engine.history.rewind.Cause;
import heartwood.engine.keyspace.author.WriteKind;

/**
 * A merge that judges the parts of a key one by one, and sums up what it finds. Confined to the
 * thread of its keyspace, valid in one revision.
 */
abstract class PartMerge implements Merge {
  long conflicts;
  Cause cause = Cause.NONE;
  boolean hasSubtracted;
  boolean hasDamage;

  final void countConflict(Cause ofPart) {
    conflicts++;
    cause = cause.and(ofPart);
  }

  @Override
  public final long conflicts() {
    return conflicts;
  }

  @Override
  public final Cause cause() {
    return cause;
  }

  @Override
  public final boolean hasDamage() {
    return hasDamage;
  }

  @Override
  public final WriteKind writeKind() {
    return hasSubtracted ? WriteKind.AMENDS_UNITS : WriteKind.SETS_UNITS;
  }
}
