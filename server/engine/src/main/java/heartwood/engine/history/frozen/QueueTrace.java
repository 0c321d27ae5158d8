package heartwood.engine.history.frozen;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.QueueStep;
import heartwood.engine.history.rewind.Removal;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of a list that serves as a queue, from the start of the undo's interval to the
 * present, in slices. It finds the selected deletions whose elements have not come back. When a
 * requeue is taken back (ONLYREWOUND), it finds how many of the returned elements are still in the
 * list. Confined to one thread.
 *
 * <pre>
 *   front, where old elements return                            end at which clients push
 *         │ first deletion's … │ second deletion's … │ present elements … │
 * </pre>
 */
final class QueueTrace {
  /** Limits {@link #deletions}, which each slice stores. With more, the list is a conflict. */
  private static final int MAX_DELETIONS = 64;

  /**
   * The most events of one step. History is read newest first, so a step buffers its events to
   * process them oldest first.
   */
  private static final int STEP_EVENTS = 1024;

  private record Event(HistoryEvent newer, HistoryEvent older) {}

  private final UndoneKey past;
  private final QueueType type;

  /** The revisions whose deleted elements must come back, the oldest first. */
  final List<Long> deletions = new ArrayList<>();

  /**
   * Of the last undo that requeued deletions: those deletions, its revision, and how many elements
   * it added.
   */
  private final List<Long> returned = new ArrayList<>();

  private long returnedBy;
  private long returnedCount;

  /** For ONLYREWOUND: how many returned elements are still at the front of the list. */
  private long waitingCount;

  /** The trace has read the events up to this revision. */
  private long revision;

  private long stepRevisions = STEP_EVENTS;

  /** Whether it has found a deletion to requeue, or a requeue to take back. */
  private boolean isQueue;

  /** The end at which clients push, or {@link QueueStep#NONE} while that is unknown. */
  private QueueStep push = QueueStep.NONE;

  private Cause conflict = Cause.NONE;

  QueueTrace(UndoneKey past, QueueType type) {
    this.past = past;
    this.type = type;
    revision = past.scope.toRevision();
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  QueueTrace(UndoneKey past, QueueType type, ByteBuffer in) {
    this(past, type);
    for (List<Long> revisions : List.of(deletions, returned)) {
      Stream.generate(in::getLong).limit(in.get()).forEach(revisions::add);
    }
    returnedBy = in.getLong();
    returnedCount = in.getLong();
    waitingCount = in.getLong();
    revision = in.getLong();
    stepRevisions = in.getLong();
    isQueue = StateWriter.flagIn(in);
    push = QueueStep.values()[in.get()];
    conflict = Cause.values()[in.get()];
  }

  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  void encode(StateWriter out) {
    for (List<Long> revisions : List.of(deletions, returned)) {
      out.flags(revisions.size());
      revisions.forEach(out::number);
    }
    out.number(returnedBy)
        .number(returnedCount)
        .number(waitingCount)
        .number(revision)
        .number(stepRevisions);
    out.flag(isQueue).flags(push.ordinal()).flags(conflict.ordinal());
  }

  /** Returns false if the slice is used up before it has read all writes up to now. */
  boolean advance(Slice slice) {
    long last = past.keyspace.history().lastRevision();
    while (revision < last && (isQueue || revision < past.scope.untilRevision())) {
      long top = Math.min(last, revision + stepRevisions);
      Deque<Event> events = new ArrayDeque<>();
      boolean isWhole =
          past.walk(
              revision,
              top,
              (newer, older) -> {
                events.addFirst(new Event(newer, older));
                return events.size() <= STEP_EVENTS;
              });
      if (!events.isEmpty() && !slice.tryTakeRow(0)) {
        return false;
      }
      slice.takeRows(events.size(), 0);
      if (isWhole) {
        events.forEach(event -> take(event.newer(), event.older()));
        past.recorded.charge(slice);
        revision = top;
        stepRevisions =
            events.size() < STEP_EVENTS / 2 ? Math.min(last, 2 * stepRevisions) : stepRevisions;
      } else {
        stepRevisions = Math.max(1, stepRevisions / 2);
      }
    }
    return true;
  }

  private void take(HistoryEvent newer, HistoryEvent older) {
    long written = newer.revision();
    long oldSize = older.type() == type && past.isThereAt(older, written) ? older.size() : 0;
    long newSize = newer.type() == type ? newer.size() : 0;
    UndoScope undo = past.undos.scopeOf(written);
    if (past.scope.isOnlyRewound()) {
      takeBack(written, undo, oldSize, newSize);
    } else if (undo != null) {
      onUndo(written, undo, newSize - oldSize);
    } else if (oldSize > 0 && newer.type() == null && isDeletion(written)) {
      onDeletion(written, older);
    } else if (!deletions.isEmpty() && past.isWrite(newer, older)) {
      stepsOf(written).forEach(this::onStep);
    } else if (!returned.isEmpty() && past.isWrite(newer, older)) {
      // The requeue may be taken back and run again, and must then know the end too.
      past.recorded.commands(written).stream()
          .map(past.operations::queueStepOf)
          .filter(QueueStep::isPush)
          .forEach(step -> push = step);
    }
  }

  private boolean isDeletion(long written) {
    // LTRIM may clear a list, but a consumer also uses it to remove what it has read.
    return past.isIn(past.scope, written)
        && (past.recorded.removal(written) == Removal.DELETED
            || (!past.scope.selector().commands().isEmpty()
                && stepsOf(written).stream().noneMatch(QueueStep::isPop)));
  }

  private void onDeletion(long written, HistoryEvent older) {
    if (past.keyspace.clock().isDue(older.goneAt())) {
      return; // The elements would have expired.
    }
    isQueue = true;
    if (deletions.isEmpty()) {
      push = QueueStep.NONE;
    } else if (deletions.size() == MAX_DELETIONS) {
      onConflict(Cause.AMENDED);
      return;
    }
    deletions.add(written);
    if (past.isPartlySelected(written)) {
      onConflict(Cause.COMMANDS);
    } else if (wasFilledByMove(written)) {
      onConflict(Cause.MOVE);
    }
  }

  /**
   * Whether the last element that was added before a revision came from a move such as LMOVE. The
   * list then holds jobs in flight.
   */
  private boolean wasFilledByMove(long written) {
    boolean[] isMove = {false};
    int[] eventsLeft = {STEP_EVENTS};
    past.walk(
        new KeyHistory(past.keyspace, past.key).horizon(),
        written - 1,
        (newer, older) -> {
          boolean hasGrown =
              newer.type() == type && (older.type() != type || newer.size() > older.size());
          isMove[0] =
              hasGrown
                  && past.recorded.markOf(newer.revision()).isTarget()
                  && !past.recorded.markOf(newer.revision()).writesAll();
          return !hasGrown && --eventsLeft[0] > 0;
        });
    return isMove[0];
  }

  private List<QueueStep> stepsOf(long written) {
    if (past.recorded.markOf(written).isTarget()) {
      onConflict(Cause.MOVE);
      return List.of();
    }
    return past.recorded.hidesCommands(written)
        ? List.of(QueueStep.OTHER)
        : past.recorded.commands(written).stream().map(past.operations::queueStepOf).toList();
  }

  private void onStep(QueueStep step) {
    if (step == QueueStep.OTHER || (step.isPush() && push != QueueStep.NONE && step != push)) {
      onConflict(Cause.AMENDED);
    } else if (step.isPush()) {
      push = step;
    }
  }

  private void onConflict(Cause cause) {
    conflict = conflict.and(cause);
  }

  /**
   * Processes an earlier undo. The deletions that it has undone are not undone again, unless it was
   * itself taken back.
   */
  private void onUndo(long written, UndoScope undo, long growth) {
    if (undo.isOnlyRewound() && !returned.isEmpty() && past.isIn(undo, returnedBy)) {
      deletions.addAll(
          0, returned.subList(0, Math.min(returned.size(), MAX_DELETIONS - deletions.size())));
      returned.clear();
      onConflict(growth == -returnedCount ? Cause.NONE : Cause.DOUBT);
      return;
    }
    List<Long> taken = deletions.stream().filter(each -> past.isIn(undo, each)).toList();
    deletions.removeAll(taken);
    if (!deletions.isEmpty() && !isRequeue(written, undo)) {
      onConflict(Cause.DOUBT);
    }
    if (!taken.isEmpty()) {
      returned.clear();
      returned.addAll(taken);
      returnedBy = written;
      returnedCount = growth;
    }
    if (deletions.isEmpty()) {
      conflict = Cause.NONE;
    }
  }

  private boolean isRequeue(long written, UndoScope undo) {
    return undo.requeues() && !past.recorded.markOf(written).writesAll();
  }

  private void takeBack(long written, @Nullable UndoScope undo, long oldSize, long newSize) {
    if (undo != null && isRequeue(written, undo) && past.isIn(past.scope, written)) {
      isQueue = true;
      waitingCount += newSize - oldSize;
      if (oldSize > 0 && push == QueueStep.NONE) {
        push =
            hasSameLeftPart(written - 1, written, oldSize)
                ? QueueStep.PUSH_LEFT
                : QueueStep.PUSH_RIGHT;
      }
    } else if (waitingCount > 0 && (newSize == 0 || oldSize == 0)) {
      waitingCount = 0;
      conflict = Cause.NONE;
    } else if (waitingCount > 0 && undo != null && undo.isOnlyRewound() && newSize < oldSize) {
      waitingCount = Math.max(0, waitingCount - (oldSize - newSize));
    } else if (waitingCount > 0) {
      List<QueueStep> steps =
          stepsOf(written).stream().filter(each -> each != QueueStep.NONE).toList();
      steps.forEach(this::onStep);
      if (steps.stream().anyMatch(QueueStep::isPop)) {
        onPop(written, steps, oldSize, newSize);
      }
    }
  }

  private void onPop(long written, List<QueueStep> steps, long oldSize, long newSize) {
    if (steps.stream().distinct().count() > 1) {
      onConflict(Cause.AMENDED); // The sizes do not tell what happened at which end.
      return;
    }
    boolean isAtRight =
        steps.get(0) == QueueStep.POP_RIGHT
            || (steps.get(0) == QueueStep.POP && hasSameLeftPart(written - 1, written, newSize));
    boolean isAtFront = isAtRight == pushesLeft();
    waitingCount =
        isAtFront && push != QueueStep.NONE
            ? Math.max(0, waitingCount - (oldSize - newSize))
            : Math.min(waitingCount, newSize);
  }

  /** Whether two versions begin with the same {@code count} elements, judged by the outer two. */
  private boolean hasSameLeftPart(long one, long other, long count) {
    return elementAt(one, 0).equals(elementAt(other, 0))
        && elementAt(one, count - 1).equals(elementAt(other, count - 1));
  }

  ByteBuffer elementAt(long moment, long index) {
    KeyPast.Version version = past.at(moment, 0);
    byte[][] found = {new byte[0]};
    type.forEachFrom(
        version.keyspace(),
        version.entry(),
        index,
        element -> {
          found[0] = KeyLayout.bytes(element);
          return false;
        });
    return ByteBuffer.wrap(found[0]);
  }

  // After advance has returned true.

  /** False if there is nothing to requeue or take back, so that the usual rules apply. */
  boolean isQueue() {
    return isQueue;
  }

  boolean pushesLeft() {
    return push == QueueStep.PUSH_LEFT;
  }

  long waitingCount() {
    return waitingCount;
  }

  /** Why the list cannot be requeued; {@link Cause#NONE} if it can. */
  Cause conflict() {
    return conflict;
  }
}
