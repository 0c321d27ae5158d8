package heartwood.engine.history.rewind;

import java.util.Locale;

/** Why a key is possibly wrong after an undo. A verdict lists the problems in this order. */
public enum Problem {
  /** The whole key was kept, although a merge would repair parts of it. */
  KEPT,
  /** A subtraction would repair a number. */
  INCREMENTED,
  /** A requeue would repair the list. */
  QUEUE,
  /** One of the first two, if the undo may select good writes. Only its caller knows that. */
  UNSELECTED,
  COMMANDS,
  EXPIRED,
  NOT_RENEWED,
  /** A wider undo gets past the {@link Obstacle}. */
  BLOCKED,
  /** Only a restore gets past the {@link Obstacle}. */
  ENTANGLED,
  /** See {@link PassedGroups}. It may come beside any other problem. */
  GROUP,
  IDS,
  /** A deleted list was the target of moves. */
  IN_FLIGHT,
  MOVE,
  EXISTENCE,
  AMENDED,
  DOUBT,
  TRIMMED,
  PURGED,
  EXCLUDED,
  FORMER_CACHE;

  /** The problem of a conflict that no other choice repairs. */
  static Problem of(Cause cause) {
    return switch (cause) {
      case NONE, DOUBT -> DOUBT;
      case OVERWRITTEN, INCREMENTED, AMENDED -> AMENDED;
      case MOVE -> MOVE;
      case COMMANDS -> COMMANDS;
      case EXISTENCE -> EXISTENCE;
      case IDS -> IDS;
    };
  }

  /** Whether a merge or a subtraction repairs more of the key. */
  public boolean needsOtherPolicy() {
    return this == KEPT || this == INCREMENTED;
  }

  /** Its name in replies and in the tool's output. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
