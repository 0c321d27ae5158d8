package heartwood.engine.command.feed;

/**
 * The work that the feed may do before the apply thread turns to other tasks. One unit is the cost
 * of passing one change, about a tenth of a microsecond. Confined to the apply thread.
 */
public final class Effort {
  private static final int UNITS_A_SLICE = 10_000;

  private long unitsLeft = UNITS_A_SLICE;

  public void spend(long units) {
    unitsLeft -= units;
  }

  public boolean isSpent() {
    return unitsLeft <= 0;
  }

  /** Whether a step that cannot be interrupted has taken a whole further slice. */
  boolean isOverdrawn() {
    return unitsLeft <= -UNITS_A_SLICE;
  }
}
