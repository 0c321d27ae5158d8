package heartwood.engine.history.rewind;

import java.util.Locale;

/** Why a unit is a conflict. A key has the last of its units' causes. The ordinals are stored. */
public enum Cause {
  NONE,
  /**
   * A good write has replaced the value. It is right unless the client computed it from the bad
   * one.
   */
  OVERWRITTEN,
  /** Good writes have only added to it, so a subtraction may repair it. */
  INCREMENTED,
  /** A good write has built on the damage in another way. */
  AMENDED,
  /** See {@link Doubts}, or an earlier undo is an {@link Obstacle}. */
  DOUBT,
  /** See {@link MoveCheck}. */
  MOVE,
  /** The undo selects only some of the commands that a transaction or script ran on the key. */
  COMMANDS,
  /** An undo of {@link Parts} would have to create or delete the key. */
  EXISTENCE,
  /** A deleted list holds ids that clients may have used again: see {@link Companions}. */
  IDS;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  Cause and(Cause other) {
    return compareTo(other) < 0 ? other : this;
  }
}
