package heartwood.server.replication.read;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.ReplyCapture;
import org.jspecify.annotations.Nullable;

/**
 * The replies that a reader has computed for a batch, from one snapshot. The reader has no other
 * effect, so a reply may be dropped. A read gets none if it fails, is long, depends on a time that
 * the log has not reached, loads many bytes, or exceeds the batch's memory. The apply thread then
 * runs it as usual.
 *
 * <p>The apply thread creates this object, a reader runs it, and then it belongs to the apply
 * thread again.
 */
final class PreparedReads {
  /** The memory for the replies of one batch. */
  static final long MAX_BYTES = Math.min(1 << 20, MemoryBounds.MAX_REPLIES_BYTES / 128);

  /**
   * How much one read may load from the store, because it may copy all of that. The limits of a
   * command are too high for that: each of the readers could take a quarter of the heap.
   */
  private static final long MAX_LOADED_BYTES = Math.min(8 << 20, MemoryBounds.MAX_REPLY_BYTES / 32);

  /**
   * The outcome of one read.
   *
   * @param foundCount how many of its lookups found a key
   */
  record Result(
      byte[] reply,
      long nanos,
      int foundCount,
      int missedCount,
      int cacheFoundCount,
      int cacheMissedCount) {}

  private final ReadBatch reads;
  private final CommandBatch batch;
  private final ReaderSnapshot snapshot;
  private final long appliedIndex;
  private final ReadRunner runner;

  /**
   * The rights for each operation when the snapshot was taken; null for an operation that the
   * reader must not run.
   */
  private final @Nullable Rights[] rights;

  private final @Nullable Result[] results;
  private int lookups;
  private long loadedBytes;
  private long diskReads;
  private boolean isOvertaken;
  private volatile boolean isEnded;

  PreparedReads(ReadBatch reads, CurrentState state, ReadRunner parent) {
    this.reads = reads;
    batch = reads.commands;
    appliedIndex = state.appliedIndex();
    results = new Result[batch.count()];
    rights = new Rights[batch.count()];
    for (int i = 0; i < batch.count(); i++) {
      if (isPlain(batch, i)) {
        // Without the client, so that only the apply thread logs a refusal.
        rights[i] = state.users().rightsOf(batch.user(i), null);
      }
    }
    snapshot = new ReaderSnapshot(state, state.store().briefSnapshot());
    runner = parent.forkTo(snapshot);
  }

  /**
   * Whether a reader may run an operation. Scripts and transactions have effects while they run:
   * they report their calls, and the keys that they read.
   */
  static boolean isPlain(CommandBatch batch, int operation) {
    if (batch.isWrite(operation) || batch.isPastRead(operation) || batch.isSilent(operation)) {
      return false;
    }
    CommandSpec spec = batch.spec(operation);
    return spec.isRead() && spec.carried() == null && !spec.has(CommandTrait.RUNS_SCRIPT);
  }

  /**
   * Runs the reads on a reader thread, unless {@link #end} came first, and closes the snapshot.
   *
   * @param isCold whether to request the pages of all keys together first
   */
  void run(ReplyCapture capture, boolean isCold) {
    if (!snapshot.tryTake()) {
      return;
    }
    try (snapshot) {
      long before = snapshot.rows().diskReads();
      if (isCold) {
        ColdPages.hint(
            snapshot.reading(), keys -> keys.addReads(batch), snapshot.rows()::readAhead);
      }
      readAll(capture, isCold);
      diskReads = snapshot.rows().diskReads() - before;
    }
  }

  private void readAll(ReplyCapture capture, boolean isCold) {
    snapshot.keyspace().budget().limitRows(CurrentState.MAX_SHORT_ROWS);
    snapshot.rows().reportValuesTo(this::onLoaded);
    long freeBytes = MAX_BYTES;
    // Without memory for its reply, a cold read still loads its pages for the apply thread.
    for (int i = 0; i < batch.count() && (freeBytes > 0 || isCold) && !isEnded; i++) {
      Rights ofUser = rights[i];
      if (ofUser == null) {
        continue;
      }
      long begin = System.nanoTime();
      loadedBytes = 0;
      try {
        runner.run(
            batch, i, ofUser, reads.clockMillis(i), capture.begin(batch.version(i), MAX_BYTES));
      } catch (LongReadException e) {
        continue;
      }
      byte[] reply = capture.end();
      freeBytes -= reply.length;
      lookups += Math.max(1, runner.foundCount() + runner.missedCount());
      boolean isError = reply[0] == '-';
      if (freeBytes >= 0 && !isError && !runner.isOutdated(reads)) {
        long nanos = System.nanoTime() - begin;
        results[i] =
            new Result(
                reply,
                nanos,
                runner.foundCount(),
                runner.missedCount(),
                runner.cacheFoundCount(),
                runner.cacheMissedCount());
      }
    }
  }

  private void onLoaded(int bytes) {
    loadedBytes += bytes;
    if (loadedBytes > MAX_LOADED_BYTES) {
      throw new LongReadException();
    }
  }

  /** Makes the reader stop, and blocks until the snapshot is closed. */
  void end() {
    isEnded = true;
    if (snapshot.tryTake()) {
      snapshot.close();
    }
    snapshot.awaitClosed();
  }

  /**
   * The result of an operation; null if it has none. A client's reads must not go back in time, so
   * there is none if the apply thread has run an earlier read of that client on a later state.
   */
  @Nullable Result resultOf(int operation) {
    Result result = results[operation];
    if (result != null && batch.client(operation).lastReadIndex() > appliedIndex) {
      isOvertaken = true;
      return null;
    }
    return result;
  }

  /** Whether {@link #resultOf} has dropped a result. */
  boolean isOvertaken() {
    return isOvertaken;
  }

  int lookups() {
    return lookups;
  }

  /** About how many pages the reader has read from the disk. */
  long diskReads() {
    return diskReads;
  }
}
