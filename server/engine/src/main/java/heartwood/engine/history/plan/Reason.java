package heartwood.engine.history.plan;

import java.util.Locale;

/** Why a plan cannot prove the value of a key or a part, so that the user must check it. */
public enum Reason {
  /** Clients have written the key again, and KEEP leaves such a key alone. */
  KEPT,
  /** A client has added to a wrong number. SUBTRACT would repair it. */
  INCREMENTED,
  /** A client has pushed to a deleted list. REQUEUE would repair it. */
  QUEUE,
  /** The old value has expired. */
  EXPIRED,
  /** The old value has expired, and may have been meant to end. */
  NOT_RENEWED,
  /** A client has saved a wrong value again. */
  RESAVED,
  /** A write has built on a wrong value. */
  AMENDED,
  /** A write may have read a wrong value, and written any part because of it. */
  DOUBT,
  /** A pop was selected, or took a selected element. A worker has got it, so no pop returns. */
  POPPED,
  /** A deleted list held ids that clients have used again. */
  IDS,
  /** A deleted list was the target of moves, so it held jobs that workers may have finished. */
  IN_FLIGHT,

  /** The key holds moved data whose source does not get it back. */
  MOVE,
  /** Only some of the commands that wrote the part in one revision are selected. */
  COMMANDS,
  /** A selection of some parts would have to create or delete what contains them. */
  EXISTENCE,
  /** SCALE found no number, or would give an integer a fraction. */
  UNSCALED,
  /** An earlier REWIND has written another value since a selected write. */
  REWOUND,

  /** Clients have changed the key between each of its plans and the patch. */
  BUSY,

  /** The plan or its patch would need too much memory or time. */
  LARGE;

  /** Its name in replies. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
