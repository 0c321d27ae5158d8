package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.limit.Slice;

/**
 * The merge of one key, in slices. Confined to the thread of its keyspace, valid in one revision.
 */
interface Merge {
  /**
   * Returns whether the key can be switched in this revision.
   *
   * @throws NotMergeableException if the key must be taken as a whole, or the merge begun again
   */
  boolean advance(Slice slice);

  /** Stores the progress, which begins with the code of the key's type. */
  void save(StateWriter out);

  boolean hasRestored();

  long conflicts();

  /** In an undo of {@link Parts}: whether the author has written one of them. */
  default boolean hasDamage() {
    return true;
  }

  /** Whether it would remove the key's last unit. Only an undo of {@link Parts} asks. */
  default boolean deletesKey() {
    return false;
  }

  /** Whether it edits the key's value, so that it needs no space for a copy. */
  default boolean isInPlace() {
    return false;
  }

  /** That of its conflicts. */
  Cause cause();

  /** What history records of the switch. A subtraction builds on the value. */
  WriteKind writeKind();

  /**
   * Gives the key the merged value. {@link #advance} must have just returned true, and the merge
   * must have restored something.
   *
   * @param before the key before the damage
   */
  void switchKey(KeyEntry before);

  /** Whether it only has to catch up with the key's writers. */
  boolean isBuilt();

  /** The object that the job owns, or {@link KeyEntry#NO_OBJECT}. */
  default long draftObjectId() {
    return KeyEntry.NO_OBJECT;
  }

  /** Frees what it has built, unless the key has got it. */
  default void close() {}
}
