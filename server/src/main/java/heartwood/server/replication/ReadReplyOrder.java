package heartwood.server.replication;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the answers to one event loop's batches of reads in order. A batch takes a number when the
 * event loop hands it over, and batches are answered in the order of their numbers. Even a batch
 * that fails at once waits for the batches before it.
 */
public final class ReadReplyOrder {
  /** The last turn that was taken. Confined to the event loop. */
  private long lastTurn;

  /** The turn that may end next. Confined to the apply thread, like the fields below. */
  private long nextTurn = 1;

  /** The endings of batches that still wait for earlier ones. */
  private final Map<Long, Runnable> early = new HashMap<>();

  /** Called on the event loop. */
  long takeTurn() {
    return ++lastTurn;
  }

  /**
   * Runs a batch's ending now or, if earlier batches are unanswered, after them. Called on the
   * apply thread.
   */
  void end(long turn, Runnable ending) {
    if (turn != nextTurn) {
      early.put(turn, ending);
      return;
    }
    for (Runnable next = ending; next != null; next = early.remove(nextTurn)) {
      nextTurn++;
      next.run();
    }
  }
}
