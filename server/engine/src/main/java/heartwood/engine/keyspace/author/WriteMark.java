package heartwood.engine.keyspace.author;

import org.jspecify.annotations.Nullable;

/**
 * What a revision did to one key, for a later undo. Immutable.
 *
 * <p>The list of changes stores it in the key's operation, as {@code 2048 × (9 + code) + command}.
 * The codes 0 to 4 are the reaches, 5 to 7 the first three with the expiry, and 8 to 19 the last
 * four for a source, a target and both. 20 is an increment, and 21 one with the expiry. No further
 * code fits. Lower operations have at most an {@link AmendingMark}.
 *
 * @param setsExpiry whether it set the key's expiry, whatever that was
 * @param isSource whether it moved something out of the key
 * @param isTarget whether it moved something into the key
 * @param isIncrement whether it only added to numbers, apart from a change of the expiry
 */
public record WriteMark(
    Reach reach, boolean setsExpiry, boolean isSource, boolean isTarget, boolean isIncrement) {
  /** A command with a higher id gets no mark. */
  public static final int MAX_COMMAND = 2047;

  private static final int STEP = MAX_COMMAND + 1;
  private static final int FIRST = 9 * STEP;
  private static final int WITH_EXPIRY = 5;
  private static final int MOVES = 8;
  private static final int MOVE_REACHES = 4;
  private static final int INCREMENTS = MOVES + 3 * MOVE_REACHES;
  private static final int END = FIRST + (INCREMENTS + 2) * STEP;
  private static final Reach[] REACHES = Reach.values();

  /** Which units were written, and what they depend on. The ordinals are stored. */
  public enum Reach {
    /** Some units, whatever they were: HSET. */
    SETS_UNITS,
    /** Some units, each from its own old value: HINCRBY. */
    AMENDS_UNITS,
    /** Some units, from any part of the old value: ZPOPMIN. */
    READS_KEY,
    /** All units, from the old value: ZUNIONSTORE into one of its sources. */
    REBUILDS_KEY,
    /** All units, whatever they were: SET and DEL. */
    REPLACES_KEY
  }

  public WriteMark(Reach reach, boolean setsExpiry, boolean isSource, boolean isTarget) {
    this(reach, setsExpiry, isSource, isTarget, false);
  }

  public static WriteMark ofIncrement(boolean setsExpiry) {
    return new WriteMark(Reach.AMENDS_UNITS, setsExpiry, false, false, true);
  }

  public static WriteMark of(Reach reach) {
    return new WriteMark(reach, false, false, false);
  }

  public boolean replacesKey() {
    return reach == Reach.REPLACES_KEY;
  }

  /** Whether the units that it wrote owe nothing to the old value. */
  public boolean replacesUnits() {
    return reach == Reach.SETS_UNITS || replacesKey();
  }

  /** Whether it wrote the expiry and all units, even absent ones. */
  public boolean writesAll() {
    return reach == Reach.REBUILDS_KEY || replacesKey();
  }

  public boolean readsKey() {
    return reach == Reach.READS_KEY || reach == Reach.REBUILDS_KEY;
  }

  /** The same write, if it may depend on any part of the old value. */
  WriteMark afterRead() {
    return new WriteMark(
        writesAll() ? Reach.REBUILDS_KEY : Reach.READS_KEY, setsExpiry, isSource, isTarget);
  }

  /** Both writes together. The wider reach counts. */
  WriteMark and(WriteMark next) {
    return new WriteMark(
        reach.compareTo(next.reach) < 0 ? next.reach : reach,
        setsExpiry || next.setsExpiry,
        isSource || next.isSource,
        isTarget || next.isTarget);
  }

  @SuppressWarnings("EnumOrdinal") // The enum says that they are stored.
  int addTo(int command) {
    int sides = (isSource ? 1 : 0) + (isTarget ? 2 : 0);
    boolean needsExpiry = setsExpiry && !writesAll();
    int code = reach.ordinal() + (needsExpiry ? WITH_EXPIRY : 0);
    if (isIncrement) {
      code = INCREMENTS + (setsExpiry ? 1 : 0);
    } else if (sides > 0) {
      // A move has no code for the expiry, so it takes the reach that puts the key in doubt.
      code =
          MOVES
              + (sides - 1) * MOVE_REACHES
              + (needsExpiry ? Reach.READS_KEY : reach).ordinal()
              - 1;
    }
    return command > MAX_COMMAND ? command : FIRST + code * STEP + command;
  }

  /** The mark of an operation, or null if it has none. */
  public static @Nullable WriteMark in(int operation) {
    if (!isOn(operation)) {
      return null;
    }
    int code = (operation - FIRST) / STEP;
    if (code >= INCREMENTS) {
      return ofIncrement(code > INCREMENTS);
    } else if (code < MOVES) {
      return new WriteMark(REACHES[code % WITH_EXPIRY], code >= WITH_EXPIRY, false, false);
    }
    int sides = 1 + (code - MOVES) / MOVE_REACHES;
    return new WriteMark(REACHES[1 + (code - MOVES) % MOVE_REACHES], false, sides != 2, sides != 1);
  }

  static boolean isOn(int operation) {
    return operation >= FIRST && operation < END;
  }
}
