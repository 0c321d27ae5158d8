package heartwood.server.replication.read;

import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.server.replication.CurrentState;
import java.util.function.Consumer;

/**
 * The state at one revision, with its history, for work that takes minutes. The apply thread opens
 * it. One other thread reads it, and must close it. Until then, the store can reuse no pages.
 */
public final class StateView implements AutoCloseable {
  private static final int ROWS_A_CHECK = 256;

  private final Runnable check;
  private final Consumer<StateView> onClosed;
  private final ReaderSnapshot snapshot;
  private volatile boolean isEnded;
  private int rows;

  /**
   * @param check runs regularly while rows are read, and may throw to end the reading
   */
  StateView(CurrentState state, Runnable check, Consumer<StateView> onClosed) {
    this.check = check;
    this.onClosed = onClosed;
    snapshot = new ReaderSnapshot(state, state.store().snapshot(this::onRow));
    snapshot.keyspace().participants().cache().listener(null); // An export is no use of a key.
  }

  /**
   * Returns the keyspace to read. Its reads throw a {@link CommandException} once the store must be
   * closed.
   */
  public Keyspace begin() {
    return snapshot.reading();
  }

  private void onRow() {
    if (++rows % ROWS_A_CHECK == 0) {
      requireNotEnded();
      check.run();
    }
  }

  /**
   * Throws if the view must be closed. A reader that pauses must call this regularly, because the
   * apply thread may be waiting for it.
   */
  public void requireNotEnded() {
    if (isEnded) {
      throw new CommandException(ReadLimit.REPLACED);
    }
  }

  /** Makes the reader stop, and blocks until it has closed this view. Apply thread. */
  void end() {
    isEnded = true;
    snapshot.awaitClosed();
  }

  @Override
  public void close() {
    try {
      snapshot.close();
    } finally {
      onClosed.accept(this);
    }
  }
}
