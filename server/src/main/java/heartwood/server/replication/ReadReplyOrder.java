package heartwood.server.replication;

import java.util.HashMap;
import java.util.Map;

/**
 * Keeps the answers to one event loop's batches of reads in order. A batch takes a number when the
 * event loop hands it over, and batches are answered in the order of their numbers. Even a batch
 * that fails at once waits for the batches before it.
 */
public final class ReadReplyOrder {
  /** The number of the last batch that was handed over. Confined to the event loop. */
  private long lastTurn;

  /** The number of the batch to answer next. Confined to the apply thread, like the field below. */
  private long nextTurn = 1;

  /** By number, the actions that answer batches which still wait for earlier ones. */
  private final Map<Long, Runnable> early = new HashMap<>();

  /** Returns the number for the next batch. Called on the event loop. */
  long takeTurn() {
    return ++lastTurn;
  }

  /**
   * Runs the action that answers a batch, either now or, if earlier batches are unanswered, after
   * them. Called on the apply thread.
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
