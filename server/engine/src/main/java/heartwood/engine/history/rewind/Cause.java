package heartwood.engine.history.rewind;

import java.util.Locale;

/**
 * Why a part of a key is a conflict: the undo cannot take back its bad writes (those that it
 * selects) and keep its good ones. A key reports the cause of its parts that comes last here. The
 * ordinals are stored.
 */
public enum Cause {
  NONE,
  /**
   * A good write has replaced the value. It is right unless the client computed it from the bad
   * one.
   */
  OVERWRITTEN,
  /** Good writes have only added to it, so a subtraction may repair it. */
  INCREMENTED,
  /** A good write has built on the bad value in another way, as RPUSH does. */
  AMENDED,
  /** The key has {@code Doubts}, or an earlier undo is an {@link Obstacle}. */
  DOUBT,
  /** A bad write moved data into the key, and the undo cannot restore its source. */
  MOVE,
  /** The undo selects only some of the commands that a transaction or script ran on the key. */
  COMMANDS,
  /** An undo of {@link Parts} would have to create or delete the key. */
  EXISTENCE,
  /** A deleted list holds ids that clients may have used again: see {@code Companions}. */
  IDS;

  public String word() {
    return name().toLowerCase(Locale.ROOT);
  }

  public Cause and(Cause other) {
    return compareTo(other) < 0 ? other : this;
  }
}
