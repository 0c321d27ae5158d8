package heartwood.server.replication.read;

import heartwood.engine.command.CommandAction.PubSub;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import java.util.HashMap;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.function.LongSupplier;

/**
 * Limits the reads and the {@link DryRuns} that the raft loop runs inline, in place of the idle
 * apply thread. A read that exceeds its budget ends with a {@link LongReadException}, and starts
 * again on the apply thread. Confined to the apply thread, except where noted.
 *
 * <p>Commands count their rows and their computing in the {@link ReadBudget}. The store reports the
 * bytes of each row before it checks or returns that row, and each tombstone that a scan passes. No
 * count bounds a page fault, so each report also looks at the clock. On a slow disk, the raft loop
 * therefore waits for about one lookup, however many rows the read has.
 *
 * <p>An abandoned attempt has sent and counted nothing. It may have touched cache keys, but
 * eviction counts a burst of reads as one use.
 */
final class InlineReads {
  /** The rows that one read may visit. So many take a few times as long as a hand-over. */
  static final int MAX_ROWS = 128;

  /** After this many rows in one task, its further reads move without an attempt. */
  static final int MAX_TASK_ROWS = 1000;

  /** After this time, the running read of a task moves, and so do its further reads. */
  static final long MAX_TASK_NANOS = 1_000_000;

  /** The least that a report of the store counts as. It bounds the rows that no command counts. */
  private static final int BYTES_A_REPORT = 256;

  /** A batch with more reads is left to the apply thread. */
  private static final int MAX_BATCH_READS = 64;

  /** Bounds the parsing of patterns, paths and numbers, which no budget counts. */
  private static final int MAX_BATCH_BYTES = 16 << 10;

  private static final int MAX_SKIPPED_BATCHES = 255;

  /** Doubles the batches that skip the raft loop, each time that a command exceeds its budget. */
  private static final class Backoff {
    int batches;
    int batchesLeft;
  }

  private final CurrentState state;
  private final LongSupplier monotonicNanos;
  private final IntConsumer onLoad = this::onLoad;

  /**
   * The commands whose last inline read has exceeded its budget. A client that reads only large
   * values would otherwise pay for a failed attempt each time. Confined to the raft loop.
   */
  private final Map<CommandSpec, Backoff> backoffs = new HashMap<>();

  private boolean isInTask;
  private long taskRows;
  private long taskBeginNanos;

  // Of the running read.
  private boolean mayMove;
  private long loadedBytes;
  private long maxRowsBefore;

  InlineReads(CurrentState state, LongSupplier monotonicNanos) {
    this.state = state;
    this.monotonicNanos = monotonicNanos;
  }

  /** Whether the raft loop should attempt a batch of reads. Called on the raft loop. */
  boolean tryAdmit(CommandBatch batch) {
    if (batch.count() > MAX_BATCH_READS) {
      return false;
    }
    for (int i = 0; i < batch.count(); i++) {
      CommandSpec spec = batch.spec(i);
      if (spec.isQuick() && spec.action() instanceof PubSub) {
        continue; // It reads no rows.
      }
      if (!isMetered(batch, i) || batch.bytes() > MAX_BATCH_BYTES) {
        return false;
      }
      Backoff backoff = backoffs.isEmpty() ? null : backoffs.get(spec);
      if (backoff != null && backoff.batchesLeft > 0) {
        backoff.batchesLeft--;
        return false;
      }
    }
    return true;
  }

  private static boolean isMetered(CommandBatch batch, int operation) {
    return batch.spec(operation).mayReadInline() && !batch.isPastRead(operation);
  }

  /** Runs a task of the apply thread, with one budget for its reads. Called on the raft loop. */
  void runTask(Runnable task) {
    isInTask = true;
    taskRows = 0;
    taskBeginNanos = monotonicNanos.getAsLong();
    try {
      task.run();
    } finally {
      isInTask = false;
    }
  }

  /** Whether the caller is the raft loop, and can leave this read to the apply thread. */
  boolean mayMove(PendingRead read) {
    return isInTask && read.mayAwaitApplyThread;
  }

  /** Whether a read must move to the apply thread without an attempt. */
  boolean mustMove(PendingRead read) {
    return mayMove(read) && (isTaskSpent() || !isMetered(read.batch.commands, read.operation));
  }

  /** Whether the caller is the raft loop, and its task has no rows or time left. */
  boolean isTaskSpent() {
    return isInTask && (taskRows >= MAX_TASK_ROWS || isLate());
  }

  private boolean isLate() {
    return monotonicNanos.getAsLong() - taskBeginNanos > MAX_TASK_NANOS;
  }

  /** Limits a read, if the caller is the raft loop. Returns whether {@link #end} must follow. */
  boolean tryBegin(PendingRead read) {
    if (!isInTask || !isMetered(read.batch.commands, read.operation)) {
      return false;
    }
    begin(mayMove(read));
    return true;
  }

  /**
   * Limits a dry run, if the caller is the raft loop. Returns whether {@link #lift} must follow.
   */
  boolean tryBeginDryRun() {
    if (isInTask) {
      begin(true);
    }
    return isInTask;
  }

  private void begin(boolean canMove) {
    ReadBudget budget = state.keyspace().budget();
    mayMove = canMove;
    loadedBytes = 0;
    maxRowsBefore = budget.maxRows();
    budget.limitRows(maxRows());
    state.store().reportWorkTo(onLoad);
  }

  /** A read that cannot move to the apply thread needs a snapshot and a reader, which cost more. */
  private long maxRows() {
    return mayMove ? MAX_ROWS : CurrentState.MAX_SHORT_ROWS;
  }

  private void onLoad(int bytes) {
    loadedBytes += BYTES_A_REPORT + (long) bytes;
    if (loadedBytes > maxRows() * ReadBudget.BYTES_A_ROW || (mayMove && isLate())) {
      throw new LongReadException();
    }
  }

  /** Calls {@link #lift} for a read, and remembers whether its command was too large. */
  void end(PendingRead read, boolean hasFinished) {
    lift(hasFinished);
    CommandSpec spec = read.batch.commands.spec(read.operation);
    if (hasFinished) {
      if (!backoffs.isEmpty()) {
        backoffs.remove(spec);
      }
    } else if (!isLate()) { // A delay says nothing about the size of the next read.
      Backoff backoff = backoffs.computeIfAbsent(spec, same -> new Backoff());
      backoff.batchesLeft = backoff.batches;
      backoff.batches = Math.min(MAX_SKIPPED_BATCHES, 2 * backoff.batches + 1);
    }
  }

  /** Lifts the limits of a read or a dry run, and charges it to the task. */
  void lift(boolean hasFinished) {
    ReadBudget budget = state.keyspace().budget();
    state.store().reportWorkTo(null);
    budget.limitRows(maxRowsBefore);
    long rows = Math.max(budget.visitedRows(), loadedBytes / ReadBudget.BYTES_A_ROW);
    taskRows += hasFinished ? rows : MAX_ROWS;
  }
}
