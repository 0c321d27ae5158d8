package heartwood.server.replication.read;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.data.history.PlannedRewind;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Rights;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.SliceQueue;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Runs the reads in which the leader plans an undo, each on a reader with a snapshot. They take
 * turns, so they need one thread and the memory of one read. Confined to the apply thread.
 */
public final class PlanReads implements SliceQueue.Plans {
  private static final String INTERRUPTED =
      "ERR REWIND was interrupted. It may have changed some keys, and is safe to repeat";

  private record Turn(
      CommandBatch request, PlannedRewind undo, boolean isDryRun, Consumer<Arguments> onStep) {}

  private record Running(ReaderSnapshot snapshot, ReadLimit limit) {}

  private final CurrentState state;
  private final Readers readers;
  private final Deque<Turn> turns = new ArrayDeque<>();

  /** That of the first turn; null if there is none. */
  private @Nullable Running running;

  PlanReads(CurrentState state, Readers readers) {
    this.state = state;
    this.readers = readers;
  }

  @Override
  public void add(
      CommandBatch request, PlannedRewind undo, boolean isDryRun, Consumer<Arguments> onStep) {
    turns.add(new Turn(request, undo, isDryRun, onStep));
    readers.apply().execute(this::maybeBegin); // A snapshot is opened between two entries.
  }

  private void maybeBegin() {
    Turn turn = turns.peek();
    if (turn == null || running != null) {
      return;
    }
    ReadLimit limit =
        new ReadLimit(
            turn.request.client(0), readers.longReadMaxMillis().getAsLong(), !turn.isDryRun);
    Runnable watch = limit.sometimes();
    Running begun = new Running(new ReaderSnapshot(state, state.store().snapshot(watch)), limit);
    begun.snapshot.keyspace().budget().watchSteps(watch);
    begun.snapshot.keyspace().participants().cache().listener(null); // A plan is no use of a key.
    running = begun;
    Rights rights = state.rightsOf(turn.request, 0);
    readers.forLongReads().execute(() -> run(turn, begun, rights));
  }

  /** On a reader thread. */
  private void run(Turn turn, Running begun, Rights rights) {
    if (!begun.snapshot.tryTake()) {
      return;
    }
    Arguments step;
    try (ReaderSnapshot snapshot = begun.snapshot) {
      CommandContext context =
          new CommandContext(snapshot.stampMillis(), 0, snapshot.revision()).as(rights);
      step =
          turn.undo.nextStep(
              snapshot.executor(), snapshot.rows(), turn.request.database(0), context);
    } catch (RuntimeException | Error failure) {
      readers.onFailure().accept(failure);
      return;
    }
    readers.apply().execute(() -> end(begun, step));
  }

  private void end(Running ended, Arguments step) {
    if (ended.equals(running)) {
      running = null;
      turns.remove().onStep.accept(step);
      maybeBegin();
    }
  }

  /** Ends all plans with an error, and blocks until none reads the store. */
  void endAll() {
    Running ended = running;
    running = null;
    if (ended != null) {
      ended.limit.end();
      if (ended.snapshot.tryTake()) {
        ended.snapshot.close();
      }
      ended.snapshot.awaitClosed();
    }
    for (Turn turn = turns.poll(); turn != null; turn = turns.poll()) {
      turn.onStep.accept(turn.undo.lastStep(INTERRUPTED));
    }
  }
}
