package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.data.history.PlannedRewind;
import heartwood.engine.history.SpaceUse;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The {@link SlicedWrite}s that wait for their next slice. They take turns, and only one slice is
 * in flight. So other clients wait for one slice at most, however many jobs run. Confined to the
 * apply thread.
 */
public final class SliceQueue {
  /** Runs the reads that plan undos. */
  public interface Plans {
    /**
     * @param request has only the client's REWIND
     * @param isDryRun whether it may end when its client leaves
     * @param onStep gets the request for the next log entry, on the apply thread
     */
    void add(
        CommandBatch request, PlannedRewind undo, boolean isDryRun, Consumer<Arguments> onStep);
  }

  private final CommandTable table;
  private final Consumer<CommandBatch> submit;
  private final Supplier<@Nullable String> refusalOfData;
  private final Supplier<SpaceUse> space;

  /** Invariant: at most {@code Jobs.MAX_JOBS} writes of each term, because each has a job. */
  private final ArrayDeque<SlicedWrite> waiting = new ArrayDeque<>();

  private final Plans plans;

  private volatile @Nullable SlicedWrite inFlight;

  /** The writes that wait for their next patch to be planned. */
  private final AtomicInteger planningCount = new AtomicInteger();

  /**
   * @param submit hands a batch to the write path
   * @param refusalOfData the error for commands that may add data; null while there is room for it
   * @param space how full the state is. Any thread calls it
   */
  public SliceQueue(
      CommandTable table,
      Consumer<CommandBatch> submit,
      Supplier<@Nullable String> refusalOfData,
      Supplier<SpaceUse> space,
      Plans plans) {
    this.plans = plans;
    this.space = space;
    this.table = table;
    this.submit = submit;
    this.refusalOfData = refusalOfData;
  }

  /**
   * The error with which a write must end before its next slice because space is short, or null.
   */
  @Nullable String refusal() {
    return refusalOfData.get();
  }

  /** How full the state is. Any thread. */
  SpaceUse space() {
    return space.get();
  }

  /** Whether a write has further slices. It may be false while a step is applied. Any thread. */
  public boolean isBusy() {
    return planningCount.get() > 0 || inFlight != null;
  }

  void add(SlicedWrite write) {
    waiting.addLast(write);
    maybeSubmit();
  }

  PlannedRewind newPlan(Arguments rewind, long job) {
    return new PlannedRewind(table, rewind, job);
  }

  /** Adds a write once a read has planned its next patch. */
  void addAfterPlan(SlicedWrite write, PlannedRewind undo, Consumer<Arguments> onPatch) {
    planningCount.incrementAndGet();
    plans.add(
        write.request(),
        undo,
        write.isDryRun(),
        patch -> {
          onPatch.accept(patch);
          add(write);
          planningCount.decrementAndGet();
        });
  }

  void onStepEnded(SlicedWrite write) {
    if (inFlight == write) {
      inFlight = null;
      maybeSubmit();
    }
  }

  private void maybeSubmit() {
    if (inFlight == null && !waiting.isEmpty()) {
      SlicedWrite next = waiting.removeFirst();
      inFlight = next;
      submit.accept(next.nextSlice(table));
    }
  }
}
