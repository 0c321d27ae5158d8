package heartwood.engine.history.frozen;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.limit.Slice;

/**
 * The merge of one key: it takes back the <i>bad</i> writes in some parts of the key, and keeps the
 * good writes in the others. It works in slices, and changes the key only in {@link #apply}.
 * Confined to the thread of its keyspace, valid in one revision.
 */
interface Merge {
  /**
   * Does one slice of the work. Returns whether {@link #apply} can run in this revision.
   *
   * @throws NotMergeableException if the key must be taken as a whole, or the merge begun again
   */
  boolean advance(Slice slice);

  /** Stores the progress, which begins with the code of the key's type. */
  void save(StateWriter out);

  boolean hasRestored();

  long conflicts();

  /** In an undo of only some {@link Parts}: whether a bad write has touched one of them. */
  default boolean hasDamage() {
    return true;
  }

  /** Whether the merge would leave the key empty. Only an undo of some {@link Parts} asks. */
  default boolean deletesKey() {
    return false;
  }

  /** Whether it writes only a few members of the key, so that it needs no space for a copy. */
  default boolean isInPlace() {
    return false;
  }

  /** The cause to report for its conflicts; {@link Cause#NONE} if it has none. */
  Cause cause();

  /** How history records the merge's own write. A subtraction counts as building on the value. */
  WriteKind writeKind();

  /**
   * Gives the key the merged value. {@link #advance} must have just returned true, and the merge
   * must have restored something.
   *
   * @param before the key before the bad writes
   */
  void apply(KeyEntry before);

  /** Whether the only work left is to catch up with the writes that clients have made meanwhile. */
  boolean isBuilt();

  /** The object in which it builds the merged value, or {@link KeyEntry#NO_OBJECT}. */
  default long draftObjectId() {
    return KeyEntry.NO_OBJECT;
  }

  /** Frees that object, unless it has become the key's value. */
  default void close() {}
}
