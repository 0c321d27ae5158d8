package heartwood.server.replication.read;

import heartwood.server.keyspace.Keyspace;
import heartwood.server.replication.CurrentState;
import heartwood.server.types.DataTypes;
import heartwood.storage.version.StoreSnapshot;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * The state between two revisions, which the apply thread opens for a reader thread. Confined to
 * the thread that has taken it. Any thread may call {@link #tryTake} and {@link #awaitClosed}.
 */
final class ReaderSnapshot implements AutoCloseable {
  private final StoreSnapshot rows;
  private final LongAdder internalErrors;
  private final Keyspace keyspace = new Keyspace(DataTypes.ALL);
  private final AtomicBoolean isTaken = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param rows a new snapshot of the state's store
   */
  ReaderSnapshot(CurrentState state, StoreSnapshot rows) {
    this.rows = rows;
    this.internalErrors = state.internalErrors();
    keyspace.loadSnapshot(state.keyspace(), rows, rows.past());
  }

  StoreSnapshot rows() {
    return rows;
  }

  Keyspace keyspace() {
    return keyspace;
  }

  LongAdder internalErrors() {
    return internalErrors;
  }

  /**
   * Returns true to only one caller, which must then close the snapshot. That is the reader, or the
   * apply thread if it closes the store before the reader has begun.
   */
  boolean tryTake() {
    return isTaken.compareAndSet(false, true);
  }

  @Override
  public void close() {
    try {
      rows.close();
    } finally {
      closed.countDown();
    }
  }

  void awaitClosed() {
    try {
      closed.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for a reader to end", e);
    }
  }
}
