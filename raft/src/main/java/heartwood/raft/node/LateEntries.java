package heartwood.raft.node;

import java.util.function.BooleanSupplier;

/**
 * Committed entries that a follower applies with its next tick, because nothing waits for them. So
 * a busy follower wakes its apply thread twice a tick, and not for each entry. The first entries of
 * a tick are never late, so a light load sees no delay. Confined to the raft loop.
 */
final class LateEntries {
  /** Applies a range of committed entries, including both ends. */
  interface Target {
    void apply(long fromIndex, long toIndex);
  }

  private final BooleanSupplier mayBeLate;
  private final Target target;

  /** The first late entry, or 0 if there is none. */
  private long fromIndex;

  private long toIndex;
  private boolean hasCommitInTick;

  LateEntries(BooleanSupplier mayBeLate, Target target) {
    this.mayBeLate = mayBeLate;
    this.target = target;
  }

  /** Keeps the next committed entries. If this returns false, the caller must apply them. */
  boolean tryAdd(long firstIndex, long lastIndex) {
    boolean isFirstInTick = !hasCommitInTick;
    hasCommitInTick = true;
    if (isFirstInTick || !mayBeLate.getAsBoolean()) {
      return false;
    }
    fromIndex = isEmpty() ? firstIndex : fromIndex;
    toIndex = lastIndex;
    return true;
  }

  boolean isEmpty() {
    return fromIndex == 0;
  }

  /** Applies the late entries. This must precede all other work on the state. */
  void flush() {
    if (!isEmpty()) {
      long firstIndex = fromIndex;
      fromIndex = 0;
      target.apply(firstIndex, toIndex);
    }
  }

  void tick() {
    hasCommitInTick = false;
    flush();
  }
}
