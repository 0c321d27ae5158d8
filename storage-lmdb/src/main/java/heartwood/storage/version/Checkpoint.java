package heartwood.storage.version;

import heartwood.storage.Applied;

/**
 * A sealed overlay that is being written to the tables, with the point of the log that it includes.
 * The apply thread creates it; the checkpoint thread writes it with a {@link CheckpointWriter}.
 */
final class Checkpoint {
  private final Overlay overlay;
  private final Applied applied;
  private final HistoryMark history;
  private final int rules;
  private volatile boolean isWritten;

  /** The completed share of the work, 0 to 1. Written by the checkpoint thread. */
  private volatile double done;

  Checkpoint(Overlay overlay, Applied applied, HistoryMark history, int rules) {
    this.overlay = overlay;
    this.applied = applied;
    this.history = history;
    this.rules = rules;
  }

  Overlay overlay() {
    return overlay;
  }

  Applied applied() {
    return applied;
  }

  HistoryMark history() {
    return history;
  }

  /** See {@link VersionedStore#rules}. */
  int rules() {
    return rules;
  }

  double done() {
    return done;
  }

  void setDone(double share) {
    done = share;
  }

  boolean isWritten() {
    return isWritten;
  }

  /** Tells the apply thread that the tables contain these rows. */
  void markWritten() {
    isWritten = true;
  }
}
