package heartwood.server.replication.read;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.DeferredReply;
import heartwood.server.report.CallRecorder;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/**
 * One long read, with a snapshot of the state at its place in the order of operations. The apply
 * thread creates and ends it, a reader thread runs it.
 *
 * <p>A read needs one of the few slots to run for long. If none is free, it gives up its thread and
 * starts again later. So one thread is always left for shorter reads.
 */
final class LongRead {
  private static final long ROOM_CHECK_NANOS = 1_000_000;
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  /**
   * The CPU time that a read may use without a slot. With elapsed time, a pause of the machine
   * would make a short read wait for the long ones.
   */
  private static final long NANOS_WITHOUT_SLOT = 250_000_000;

  private final CommandBatch batch;
  private final int operation;
  private final ReaderSnapshot snapshot;
  private final ReadRunner runner;
  private final Rights rights;
  private final long clockMillis;
  private final ReadLimit limit;
  private final DeferredReply reply;
  private final CallRecorder calls;

  /** Whether there is no memory for another reply. */
  private final BooleanSupplier isFull;

  private boolean isLarge;
  private long largeBytes = MemoryBounds.LARGE_READ_BYTES;
  private BooleanSupplier takeSlot = () -> false;
  private boolean hasSlot;
  private long beginCpuNanos;

  /** The rows since the last check of the limits. A long value counts as many. */
  private long rows;

  /**
   * @param limit checked regularly while the read runs
   */
  LongRead(
      PendingRead read,
      CurrentState state,
      ReadRunner parent,
      ReadLimit limit,
      DeferredReply reply,
      BatchReplies replies) {
    this.batch = read.batch.commands;
    this.operation = read.operation;
    this.rights = state.rightsOf(batch, operation);
    this.clockMillis = read.batch.clockMillis(read.operation);
    this.limit = limit;
    this.reply = reply;
    this.calls = replies.newRecorder();
    this.isFull = replies.unobserved()::isFull;
    snapshot = new ReaderSnapshot(state, state.store().snapshot(this::onProgress));
    snapshot.rows().reportValuesTo(bytes -> rows += bytes / ReadBudget.BYTES_A_ROW);
    runner = parent.forkTo(snapshot);
    runner.onLarge(this::becomeLarge);
    snapshot.lifecycle().listenToCalls(calls);
    snapshot.keyspace().budget().watchSteps(this::onProgress);
    snapshot.keyspace().budget().setStopwatch(System::nanoTime);
  }

  DeferredReply reply() {
    return reply;
  }

  Client client() {
    return batch.client(operation);
  }

  boolean isSearch() {
    return batch.spec(operation).name().startsWith("ft.");
  }

  boolean isSilent() {
    return batch.isSilent(operation);
  }

  /** Returns true to only one caller, which must then run the read or answer it with an error. */
  boolean tryBegin() {
    return snapshot.tryTake();
  }

  boolean isAbandoned() {
    return limit.isAbandoned();
  }

  boolean hasSlot() {
    return hasSlot;
  }

  void giveSlot() {
    hasSlot = true;
  }

  /**
   * Runs the read on a reader thread, writes the reply and closes the snapshot. Returns false
   * instead if it must wait for a slot.
   */
  boolean tryRun(KeyspaceCounters counters, ReadSlots slots) {
    takeSlot = slots::tryTake;
    largeBytes = slots.largeReadBytes();
    boolean isOver = true;
    try {
      run(counters);
    } catch (LongReadException e) {
      calls.cancel();
      reply.clear();
      isOver = false;
    } finally {
      if (isOver) {
        snapshot.close();
      }
    }
    return isOver;
  }

  private void run(KeyspaceCounters counters) {
    long beginNanos = System.nanoTime();
    beginCpuNanos = THREADS.getCurrentThreadCpuTime();
    calls.begin(batch.spec(operation), client());
    calls.onBackground();
    Runnable unlist =
        calls.listAsKillable(
            () -> {
              limit.kill();
              return true;
            });
    try {
      awaitWhile(isFull);
      runner.run(batch, operation, rights, clockMillis, reply.sink());
    } catch (CommandException e) {
      reply.sink().error(e.reply());
    } finally {
      unlist.run();
    }
    String error = limit.error();
    if (error != null && reply.error() == null) {
      // The command has caught the error and gone on, so its reply may lack a part.
      reply.clear();
      reply.sink().error(error);
    }
    runner.countIn(counters);
    Arguments arguments = batch.arguments(operation, runner.arguments());
    long nanos = System.nanoTime() - beginNanos;
    BatchReplies.report(calls, batch, operation, arguments, nanos, reply.error(), reply.length());
  }

  private void onProgress() {
    // Reading the clock for each row would cost as much as the row itself.
    if (++rows >= ReadBudget.WATCH_RUNS_A_CHECK) {
      rows = 0;
      limit.check();
      if (!hasSlot && THREADS.getCurrentThreadCpuTime() - beginCpuNanos > NANOS_WITHOUT_SLOT) {
        requireSlot();
      }
      if (snapshot.keyspace().meter().collectedBytes() > largeBytes) {
        becomeLarge();
      }
    }
    if (reply.length() > largeBytes) {
      becomeLarge();
    }
  }

  private void requireSlot() {
    hasSlot = hasSlot || takeSlot.getAsBoolean();
    if (!hasSlot) {
      limit.check();
      throw new LongReadException();
    }
  }

  /** Large reads run one at a time, because the memory may not hold two. */
  private void becomeLarge() {
    if (!isLarge) {
      requireSlot();
      awaitWhile(() -> isFull.getAsBoolean() || !reply.tryReserveHeap());
      isLarge = true;
    }
  }

  /** Waits for memory. The time limit of the read includes this wait and earlier ones. */
  private void awaitWhile(BooleanSupplier mustWait) {
    limit.check();
    while (mustWait.getAsBoolean()) {
      LockSupport.parkNanos(ROOM_CHECK_NANOS);
      limit.check();
    }
  }

  /** Answers a read that will not be run. */
  void refuse(String error) {
    reply.clear();
    reply.sink().error(error);
    snapshot.close();
  }

  /** Makes a running read end soon. */
  void end() {
    limit.end();
  }

  /** Blocks until the read has closed its snapshot. */
  void awaitLetGo() {
    snapshot.awaitClosed();
  }
}
