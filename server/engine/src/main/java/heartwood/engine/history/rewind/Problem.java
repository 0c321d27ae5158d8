package heartwood.engine.history.rewind;

import java.util.Locale;

/** Why a key is possibly wrong after an undo. Replies list the problems in this order. */
public enum Problem {
  /** The whole key was kept, although a merge would repair parts of it. */
  KEPT,
  /** A subtraction would repair a number. */
  INCREMENTED,
  /** A requeue would repair the list. */
  QUEUE,
  /** Replaces KEPT and INCREMENTED if the undo may also have selected writes that were right. */
  UNSELECTED,
  COMMANDS,
  EXPIRED,
  NOT_RENEWED,
  /** An earlier undo is in the way, and the same undo with a wider interval gets past it. */
  BLOCKED,
  /** An earlier undo is in the way, and only restoring the whole key gets past it. */
  ENTANGLED,
  /** A consumer group misses restored entries. A key may have this and another problem. */
  GROUP,
  IDS,
  /** A deleted list was the target of moves such as LMOVE, so it held jobs in flight. */
  IN_FLIGHT,
  MOVE,
  EXISTENCE,
  /** A client has saved a wrong value again. */
  RESAVED,
  /** A pop was selected, or has taken a selected element. */
  POPPED,
  /** SCALE has found no number. */
  UNSCALED,
  /** A REWIND that the plan cannot replay has written the key since. */
  REWOUND,
  /** Clients have changed the key between each of its plans and the patch. */
  BUSY,
  /** The plan or its patch would need too much memory. */
  LARGE,
  AMENDED,
  DOUBT,
  TRIMMED,
  PURGED,
  EXCLUDED,
  FORMER_CACHE;

  /** The problem of a conflict that no other choice repairs. */
  public static Problem of(Cause cause) {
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
