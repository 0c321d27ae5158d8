package heartwood.server.replication.read;

import static java.util.Objects.requireNonNull;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.Replies;
import java.util.ArrayDeque;

/**
 * Lets readers compute the replies to batches of reads, so that reads use several cores, and wait
 * for the disk without delaying writes. Confined to the apply thread.
 *
 * <p>The apply thread still answers every read, as it does without readers. So the order of
 * replies, their memory and the statistics need no other rules.
 *
 * <p>A prepared reply is linearizable, because its snapshot is taken after the batch may run and
 * before it is answered. It cannot show a later write of its client: that write takes another lane,
 * so it waits for the reply. An invalidation waits for the reply too.
 *
 * <p>A batch goes to a reader while reads wait for the disk. With four or more CPUs, so does a
 * batch of 48 reads or more. {@code parallel-reads} overrides this choice.
 */
final class ParallelReads {
  private final Readers readers;
  private final CurrentState state;
  private final ReadRunner runner;
  private final Replies replies;
  private final ColdPages coldPages;
  private final ReadScheduler scheduler;

  /**
   * The batches that have a snapshot, in order. Invariant: between two calls, a reader has not
   * finished the first.
   */
  private final ArrayDeque<ReadBatch> started = new ArrayDeque<>();

  /**
   * The batches that wait to be started. They have no snapshot yet, and the limit on pending
   * commands bounds them. Invariant: between two calls, this is empty if {@link #started} is.
   */
  private final ArrayDeque<ReadBatch> unstarted = new ArrayDeque<>();

  /**
   * Whether the next snapshot waits until the started batches are answered. A read whose reply is
   * dropped runs on the current state, so its client's prepared replies from all older snapshots
   * must be dropped too. Without a pause, that would go on for as long as the client has reads in
   * flight.
   */
  private boolean isDraining;

  ParallelReads(
      Readers readers,
      CurrentState state,
      ReadRunner runner,
      Replies replies,
      ColdPages coldPages,
      ReadScheduler scheduler) {
    this.readers = readers;
    this.state = state;
    this.runner = runner;
    this.replies = replies;
    this.coldPages = coldPages;
    this.scheduler = scheduler;
  }

  boolean isForReader(CommandBatch batch) {
    int missing =
        switch (readers.policy().get()) {
          case NEVER -> Integer.MAX_VALUE;
          case COLD -> coldPages.haveReadsWaited() ? 1 : Integer.MAX_VALUE;
          case COLD_OR_LARGE -> coldPages.haveReadsWaited() ? 1 : Readers.MIN_LARGE_READS;
          case ALWAYS -> 1;
        };
    for (int i = 0; missing > 0 && missing <= batch.count() - i; i++) {
      missing -= PreparedReads.isPlain(batch, i) ? 1 : 0;
    }
    return missing == 0;
  }

  void add(ReadBatch batch) {
    unstarted.addLast(batch);
    advance();
  }

  private void advance() {
    while (true) {
      isDraining &= !started.isEmpty();
      if (!started.isEmpty() && !started.getFirst().awaitsReader) {
        // Its reads that still wait, for time or memory, will run on the apply thread.
        ReadBatch first = started.removeFirst();
        isDraining |= requireNonNull(first.prepared).isOvertaken();
        first.prepared = null;
      } else if (!unstarted.isEmpty()
          && started.size() < Readers.MAX_STARTED_BATCHES
          && !isDraining) {
        start(unstarted.removeFirst());
      } else {
        return;
      }
    }
  }

  private void start(ReadBatch batch) {
    if (!state.isInitialized()) {
      scheduler.onReaderEnded(batch);
      return;
    }
    PreparedReads prepared = new PreparedReads(batch, state, runner);
    batch.prepared = prepared;
    started.addLast(batch);
    boolean isCold = coldPages.areReadersCold();
    readers.forBatches().execute(() -> run(batch, prepared, isCold));
  }

  /** Called on a reader thread. */
  private void run(ReadBatch batch, PreparedReads prepared, boolean isCold) {
    try {
      prepared.run(replies.newCapture(), isCold);
    } catch (RuntimeException | Error failure) {
      readers.onFailure().accept(failure);
      return;
    }
    readers
        .apply()
        .execute(
            () -> {
              coldPages.onReader(prepared.lookups(), prepared.diskReads());
              scheduler.onReaderEnded(batch);
              advance();
            });
  }

  /** Blocks until no reader uses the store. Reads without a reply run on the next store. */
  void endAll() {
    started.forEach(batch -> requireNonNull(batch.prepared).end());
  }
}
