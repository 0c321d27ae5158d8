package heartwood.server.replication.read;

import heartwood.engine.command.CommandExecutor;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.types.DataTypes;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.ReadableState;
import heartwood.storage.Past;
import heartwood.storage.version.StoreSnapshot;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/**
 * The state between two revisions, which the apply thread opens for a reader thread. Confined to
 * the thread that has taken it. Any thread may call {@link #tryTake} and {@link #awaitClosed}.
 */
final class ReaderSnapshot implements ReadableState, AutoCloseable {
  private final StoreSnapshot rows;
  private final LongAdder internalErrors;
  private final KeyspaceLifecycle lifecycle = new KeyspaceLifecycle(DataTypes.ALL);
  private final Keyspace keyspace = lifecycle.keyspace();
  private final CommandExecutor executor;
  private final long revision;
  private final long stampMillis;
  private final AtomicBoolean isTaken = new AtomicBoolean();
  private final CountDownLatch closed = new CountDownLatch(1);

  /**
   * @param rows a new snapshot of the state's store
   */
  ReaderSnapshot(CurrentState state, StoreSnapshot rows) {
    this.rows = rows;
    this.internalErrors = state.internalErrors();
    executor = new CommandExecutor(lifecycle, internalErrors);
    revision = state.revision();
    stampMillis = state.stampMillis();
    lifecycle.loadSnapshot(state.keyspace(), rows, rows.past());
  }

  @Override
  public StoreSnapshot rows() {
    return rows;
  }

  @Override
  public Past past() {
    return rows.past();
  }

  @Override
  public Keyspace keyspace() {
    return keyspace;
  }

  @Override
  public CommandExecutor executor() {
    return executor;
  }

  @Override
  public long revision() {
    return revision;
  }

  @Override
  public long stampMillis() {
    return stampMillis;
  }

  @Override
  public LongAdder internalErrors() {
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
