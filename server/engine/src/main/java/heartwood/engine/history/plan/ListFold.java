package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.ListEdit;
import heartwood.engine.history.patch.PatchRecord;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Follows the elements of a list that serves as a queue, so that a plan can remove selected pushes
 * and return deleted elements beside newer ones. It follows them by their places, not their values.
 * Confined to the thread of its keyspace, valid within one command.
 *
 * <p>It gives up on anything but pushes at one end, pops, and selected deletions and trims. A list
 * that is the target of moves holds jobs in flight, so it gives up on those too.
 */
final class ListFold {
  private static final int MAX_RUNS = 100_000;

  private enum End {
    LEFT,
    RIGHT
  }

  /** Where elements come from. */
  private enum Origin {
    GOOD,
    /** A selected write has pushed them. */
    SELECTED,
    /** A selected write had removed them, and a patch has put them back. */
    RETURNED,
    /** A patch that is taken back has put them there. Workers were meant to get them. */
    WITHDRAWN;

    boolean stays() {
      return this == GOOD || this == RETURNED;
    }
  }

  /** Neighbouring elements of the real list. */
  private record Run(long count, Origin origin) {}

  /**
   * Elements that a selected write has removed from a version.
   *
   * @param lastRevision the last revision at which the list was that version
   * @param end the end from which a trim took them; null for a deletion
   */
  record Loss(Version version, long lastRevision, long first, long count, @Nullable End end) {}

  /** The elements of an earlier version. */
  private record State(List<Run> runs, List<Loss> losses, long length, boolean hasWrongPop) {}

  private final Selection selection;

  /**
   * The revisions whose whole value a patch has restored, each with its state once that is known.
   */
  private final NavigableMap<Long, @Nullable State> restored = new TreeMap<>();

  /** Invariant: the counts add up to the length of the real list. */
  private final Deque<Run> runs = new ArrayDeque<>();

  /** The newest first, which is the order in which they return. */
  private final Deque<Loss> losses = new ArrayDeque<>();

  private final Set<End> pushEnds = EnumSet.noneOf(End.class);
  private long length;
  private long lastRevision;

  /** Whether a selected pop has taken a good element, or another pop a selected one. */
  private boolean hasWrongPop;

  private boolean hasOtherWrite;
  private boolean hasSelectedPush;
  private boolean isWrittenAfterLoss;
  private boolean hasExpiry;
  private boolean hasGivenUp;
  private boolean hasPassedPatch;
  private boolean isTargetOfMoves;

  /** The first version, at which the elements are first counted. */
  private final long startRevision;

  private @Nullable KeyType type;

  ListFold(Selection selection, Version first, LongStream restoredRevisions) {
    restoredRevisions.forEach(revision -> restored.put(revision, null));
    this.selection = selection;
    hasGivenUp = !isListOrAbsent(first);
    startRevision = first.revision;
    add(End.RIGHT, first.event.size(), Origin.GOOD);
  }

  private boolean isListOrAbsent(Version version) {
    hasExpiry |= version.event.expiry() != KeyEntry.NO_EXPIRY;
    type = version.type() instanceof QueueType ? version.type() : type;
    return !version.exists() || version.type() instanceof QueueType;
  }

  /**
   * @param patch null unless the write is one
   */
  void take(Write write, boolean isSelected, PatchRecord.@Nullable Entry patch) {
    restored
        .subMap(Math.min(write.stored.event.revision(), write.revision), write.revision)
        .replaceAll(
            (revision, none) ->
                new State(List.copyOf(runs), List.copyOf(losses), length, hasWrongPop));
    lastRevision = write.revision;
    hasPassedPatch |= patch != null && !patch.elements().isEmpty();
    isTargetOfMoves |= !isSelected && write.mark().isTarget() && !write.mark().writesAll();
    boolean isLost =
        hasGivenUp
            || !isListOrAbsent(write.newer)
            || write.older().event.size() != length // It has expired.
            || runs.size() + losses.size() > MAX_RUNS
            || write.mark().isTarget()
            || !(patch == null
                ? tryTake(write, isSelected)
                : tryTakePatch(write, isSelected && selection.hasSelector(), patch));
    hasGivenUp |= isLost;
  }

  /** Whether the real list is right. */
  boolean isSettled() {
    return !hasGivenUp
        && !hasWrongPop
        && losses.isEmpty()
        && runs.stream().allMatch(run -> run.origin.stays());
  }

  /** A patch moves elements between the list and its losses. */
  private boolean tryTakePatch(Write write, boolean isWithdrawn, PatchRecord.Entry patch) {
    State old = isWithdrawn || !patch.elements().isEmpty() ? null : restored.get(patch.base());
    if (old != null && patch.base() > startRevision && old.losses.size() == losses.size()) {
      goBackTo(old);
      return length == write.newer.event.size();
    }
    List<ListEdit> edits = new ArrayList<>(patch.elements());
    if (patch.base() != KeyPatch.PRESENT) {
      edits.add(new ListEdit(0, 0, length, false));
      edits.addAll(
          patch.base() == KeyPatch.NOTHING
              ? List.of()
              : List.of(new ListEdit(patch.base(), 0, write.newer.event.size(), false)));
    }
    hasOtherWrite |= !isWithdrawn;
    long removedCount = 0;
    for (ListEdit edit : edits) {
      if (!edit.isRemoval()) {
        boolean isLost = tryTakeLoss(edit);
        if (!isLost && edit.source() > startRevision) {
          return false;
        }
        add(
            edit.isLeft() ? End.LEFT : End.RIGHT,
            edit.count(),
            isWithdrawn ? Origin.WITHDRAWN : isLost ? Origin.RETURNED : Origin.GOOD);
      } else if (isWithdrawn && edit.count() > 0) {
        return false;
      } else {
        cutOut(edit, edit.first() - removedCount, write.older());
        removedCount += edit.count();
      }
    }
    return length == write.newer.event.size();
  }

  private void goBackTo(State old) {
    runs.clear();
    runs.addAll(old.runs);
    losses.clear();
    losses.addAll(old.losses);
    length = old.length;
    hasWrongPop = old.hasWrongPop;
    hasOtherWrite = true;
  }

  /** Whether the elements that an edit returns are among the losses. They then leave those. */
  private boolean tryTakeLoss(ListEdit edit) {
    List<Loss> inside =
        losses.stream()
            .filter(
                loss ->
                    loss.version.event.revision() <= edit.source()
                        && edit.source() <= loss.lastRevision
                        && edit.first() <= loss.first
                        && loss.first + loss.count <= edit.end())
            .toList();
    boolean isLost = inside.stream().mapToLong(Loss::count).sum() == edit.count();
    hasGivenUp |=
        !isLost
            && losses.stream()
                .anyMatch(
                    loss ->
                        loss.version.event.revision() <= edit.source()
                            && edit.source() <= loss.lastRevision);
    losses.removeAll(isLost ? inside : List.of());
    return isLost;
  }

  /** Removes elements from the middle. Those that a patch had returned are lost again. */
  private void cutOut(ListEdit edit, long index, Version before) {
    List<Run> head = remove(End.LEFT, index, null, null);
    long first = edit.first();
    for (Run run : remove(End.LEFT, edit.count(), null, null)) {
      if (run.origin == Origin.RETURNED) {
        losses.addFirst(new Loss(before, lastRevision - 1, first, run.count, null));
      }
      first += run.count;
    }
    Collections.reverse(head);
    head.forEach(run -> add(End.LEFT, run.count, run.origin));
  }

  void giveUp() {
    hasGivenUp = true;
  }

  private boolean tryTake(Write write, boolean isSelected) {
    long newLength = write.newer.event.size();
    // Without a selector, the pushes and pops of the interval were most likely right.
    boolean isWrong = isSelected && selection.hasSelector();
    if (write.isRewind() || write.hidesCommands()) {
      return false;
    } else if (write.mark().writesAll()) {
      remove(End.RIGHT, length, write.older(), null);
      add(End.RIGHT, newLength, Origin.SELECTED);
      return isSelected && !write.mark().isSource();
    } else if (write.isOfExpiry()) {
      return true;
    }
    hasOtherWrite |= !isSelected;
    isWrittenAfterLoss |= !isSelected && !losses.isEmpty();
    for (End end : End.values()) {
      Verb push = end == End.LEFT ? Verb.PUSH_LEFT : Verb.PUSH_RIGHT;
      Verb extend = end == End.LEFT ? Verb.EXTEND_LEFT : Verb.EXTEND_RIGHT;
      if (write.hasOnly(verb -> verb == push || verb == extend)) {
        hasSelectedPush |= isWrong;
        boolean wouldPush = isWrong || !write.hasVerb(extend) || remains();
        add(end, newLength - length, isWrong ? Origin.SELECTED : Origin.GOOD);
        pushEnds.addAll(isWrong ? Set.of() : Set.of(end));
        return wouldPush;
      }
    }
    End end = newLength < length ? removedEnd(write) : null;
    if (end == null) {
      return false;
    } else if (write.hasVerb(Verb.TRIM)) {
      remove(end, length - newLength, write.older(), newLength == 0 ? null : end);
      return isSelected
          && selection.requeues()
          && !(selection.selector().commands().isEmpty() && selection.changes().isEmpty());
    }
    hasWrongPop |=
        remove(end, length - newLength, null, null).stream()
            .anyMatch(run -> run.origin != Origin.WITHDRAWN && run.origin.stays() == isWrong);
    return !hasExpiry || newLength == 0 || remains(); // An empty list would have lost its expiry.
  }

  /** The end from which a write has only taken elements; null if that is unknown. */
  private @Nullable End removedEnd(Write write) {
    if (write.hasOnly(Verb.POP_LEFT::equals)) {
      return End.LEFT;
    } else if (write.hasOnly(Verb.POP_RIGHT::equals)) {
      return End.RIGHT;
    } else if (!write.hasOnly(Verb.POP::equals) && !write.hasOnly(Verb.TRIM::equals)) {
      return null;
    }
    long kept = write.newer.event.size();
    if (kept == 0) {
      return End.RIGHT;
    }
    // A pop takes only one end, so the ends tell which. A trim may take both.
    long step = write.hasVerb(Verb.TRIM) ? 1 : Math.max(1, kept - 1);
    boolean keepsLeft = keeps(write, 0, step);
    boolean keepsRight = keeps(write, length - kept, step);
    if (keepsLeft == keepsRight) {
      return null;
    }
    return keepsLeft ? End.RIGHT : End.LEFT;
  }

  /** Whether the new list is the old one from an index on, judged by every so many elements. */
  private static boolean keeps(Write write, long from, long step) {
    for (long index = 0; index < write.newer.event.size(); index += step) {
      write.newer.present.budget().onRow();
      if (!elementAt(write.stored, from + index).equals(elementAt(write.newer, index))) {
        return false;
      }
    }
    return true;
  }

  static List<ByteBuffer> elementAt(Version list, long index) {
    List<ByteBuffer> found = new ArrayList<>();
    forEachFrom(list, index, each -> !found.add(ByteBuffer.wrap(KeyLayout.bytes(each))));
    return found;
  }

  /** Visits elements while the visitor returns true. Each is valid during its call. */
  static void forEachFrom(Version list, long index, Predicate<ByteBuffer> visitor) {
    ((QueueType) requireNonNull(list.type()))
        .forEachFrom(list.view(), list.entry(), index, visitor);
  }

  private void add(End end, long count, Origin origin) {
    if (count > 0) {
      Run outer = end == End.LEFT ? runs.peekFirst() : runs.peekLast();
      long joined = outer != null && outer.origin == origin ? poll(end).count : 0;
      Consumer<Run> push = end == End.LEFT ? runs::addFirst : runs::addLast;
      push.accept(new Run(joined + count, origin));
      length += joined + count;
    }
  }

  private Run poll(End end) {
    Run run = end == End.LEFT ? runs.removeFirst() : runs.removeLast();
    length -= run.count;
    return run;
  }

  /**
   * Removes elements at an end, and returns the runs that had them.
   *
   * @param lostFrom the version in which the elements can be found again; null if they are not lost
   */
  private List<Run> remove(End end, long count, @Nullable Version lostFrom, @Nullable End trimmed) {
    List<Run> removed = new ArrayList<>();
    long oldLength = length;
    for (long done = 0; done < count; ) {
      Run run = poll(end);
      long taken = Math.min(run.count, count - done);
      add(end, run.count - taken, run.origin);
      if (lostFrom != null && run.origin.stays()) {
        losses.addFirst(
            new Loss(
                lostFrom,
                lastRevision - 1,
                end == End.LEFT ? done : oldLength - done - taken,
                taken,
                trimmed));
      }
      done += taken;
      removed.add(run);
    }
    return removed;
  }

  /** Whether the list has elements without the selected writes. */
  private boolean remains() {
    return !losses.isEmpty() || runs.stream().anyMatch(run -> run.origin.stays());
  }

  /** The elements that {@link #improve} would return. */
  Collection<Loss> losses() {
    return losses;
  }

  /** Gives a plan the edits of the list, if it could not simply get its old value. */
  void improve(Plan plan, Version real, Supplier<@Nullable Reason> obstacle) {
    boolean returns = selection.requeues() && !losses.isEmpty();
    boolean followsPatch = hasPassedPatch && (selection.hasSelector() || selection.requeues());
    boolean needsEdits = followsPatch || (selection.hasSelector() ? hasOtherWrite : returns);
    Reason reason = plan.reason();
    if (reason == Reason.EXPIRED
        || reason == Reason.NOT_RENEWED
        || selection.policy() == Policy.RESTORE) {
      return;
    } else if (hasGivenUp
        || real.event.size() != length
        || (hasExpiry && !real.exists() && !losses.isEmpty())
        || (!losses.isEmpty() && pushEnds.size() > 1)) {
      // Its old value would lack the jobs that clients have pushed since.
      boolean isBackBeforePatch = selection.isOnlyRewound() && plan.restoresOldValue();
      if ((followsPatch && !isBackBeforePatch)
          || (returns
              && (isTargetOfMoves
                  || (reason == null && !selection.hasSelector() && !pushEnds.isEmpty())))) {
        plan.leaveKey(
            isTargetOfMoves ? Reason.IN_FLIGHT : followsPatch ? Reason.REWOUND : Reason.AMENDED);
      }
      return;
    }
    Reason against = (returns || needsEdits) && !losses.isEmpty() ? obstacle.get() : null;
    if (isWrittenAfterLoss && !losses.isEmpty() && !selection.requeues()) {
      plan.leaveKey(Reason.QUEUE);
    } else if (against != null) {
      plan.leaveKey(against);
    } else if (needsEdits && (selection.policy() != Policy.KEEP || returns || !hasSelectedPush)) {
      plan.editList(edits(), remains() ? type : null, hasWrongPop ? Reason.POPPED : null);
    }
  }

  /** First the removals, by their indexes in the real list. Then the returns, from inside out. */
  private List<ListEdit> edits() {
    List<ListEdit> edits = new ArrayList<>();
    long index = 0;
    for (Run run : runs) {
      if (!run.origin.stays()) {
        edits.add(new ListEdit(0, index, run.count, false));
      }
      index += run.count;
    }
    End opposite = pushEnds.contains(End.RIGHT) ? End.LEFT : End.RIGHT;
    List<Loss> ordered = new ArrayList<>(losses);
    // Within one version, the elements nearest to the list come first.
    ordered.sort(
        Comparator.comparingLong((Loss loss) -> -loss.version.revision)
            .thenComparingLong(
                loss ->
                    requireNonNullElse(loss.end, opposite) == End.LEFT ? -loss.first : loss.first));
    for (Loss loss : ordered) {
      edits.add(
          new ListEdit(
              loss.version.revision,
              loss.first,
              loss.count,
              requireNonNullElse(loss.end, opposite) == End.LEFT));
    }
    return edits;
  }
}
