package heartwood.engine.history.rewind;

/** What a command does to a list that serves as a queue. The ordinals are stored. */
public enum QueueStep {
  /** It leaves the elements alone. */
  NONE,
  PUSH_LEFT,
  PUSH_RIGHT,
  POP_LEFT,
  POP_RIGHT,
  /** It pops at an end that its arguments choose, as LMPOP does. */
  POP,
  OTHER;

  public boolean isPush() {
    return this == PUSH_LEFT || this == PUSH_RIGHT;
  }

  public boolean isPop() {
    return this == POP_LEFT || this == POP_RIGHT || this == POP;
  }
}
