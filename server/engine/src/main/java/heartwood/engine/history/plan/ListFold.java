package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;
import static java.util.Objects.requireNonNullElse;

import heartwood.engine.history.QueueType;
import heartwood.engine.history.rewind.UndoScope.Policy;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.Deque;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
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

  /** Neighbouring elements of the real list. */
  private record Run(long count, boolean isSelected) {}

  /**
   * Elements that a selected write has removed from a version.
   *
   * @param end the end from which a trim took them; null for a deletion
   */
  record Loss(Version version, long first, long count, @Nullable End end) {}

  private final Selection selection;

  /** Invariant: the counts add up to the length of the real list. */
  private final Deque<Run> runs = new ArrayDeque<>();

  /** The newest first, which is the order in which they return. */
  private final Deque<Loss> losses = new ArrayDeque<>();

  private final Set<End> pushEnds = EnumSet.noneOf(End.class);
  private long length;

  /** Whether a selected pop has taken a good element, or another pop a selected one. */
  private boolean hasWrongPop;

  private boolean hasOtherWrite;
  private boolean isWrittenAfterLoss;
  private boolean hasExpiry;
  private boolean hasGivenUp;
  private @Nullable KeyType type;

  ListFold(Selection selection, Version first) {
    this.selection = selection;
    hasGivenUp = !isListOrAbsent(first);
    add(End.RIGHT, first.event.size(), false);
  }

  private boolean isListOrAbsent(Version version) {
    hasExpiry |= version.event.expiry() != KeyEntry.NO_EXPIRY;
    type = version.type() instanceof QueueType ? version.type() : type;
    return !version.exists() || version.type() instanceof QueueType;
  }

  void take(Write write, boolean isSelected) {
    hasGivenUp =
        hasGivenUp
            || !isListOrAbsent(write.newer)
            || write.older().event.size() != length // It has expired.
            || runs.size() + losses.size() > MAX_RUNS
            || write.mark().isTarget()
            || !tryTake(write, isSelected);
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
      add(End.RIGHT, newLength, true);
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
        boolean wouldPush = isWrong || !write.hasVerb(extend) || remains();
        add(end, newLength - length, isWrong);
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
            .anyMatch(run -> run.isSelected != isWrong);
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

  private static List<ByteBuffer> elementAt(Version list, long index) {
    List<ByteBuffer> found = new ArrayList<>();
    forEachFrom(list, index, each -> !found.add(ByteBuffer.wrap(KeyLayout.bytes(each))));
    return found;
  }

  /** Visits elements while the visitor returns true. Each is valid during its call. */
  static void forEachFrom(Version list, long index, Predicate<ByteBuffer> visitor) {
    ((QueueType) requireNonNull(list.type()))
        .forEachFrom(list.view(), list.entry(), index, visitor);
  }

  private void add(End end, long count, boolean isSelected) {
    if (count > 0) {
      Run outer = end == End.LEFT ? runs.peekFirst() : runs.peekLast();
      long joined = outer != null && outer.isSelected == isSelected ? poll(end).count : 0;
      Consumer<Run> push = end == End.LEFT ? runs::addFirst : runs::addLast;
      push.accept(new Run(joined + count, isSelected));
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
      add(end, run.count - taken, run.isSelected);
      if (lostFrom != null && !run.isSelected) {
        losses.addFirst(
            new Loss(lostFrom, end == End.LEFT ? done : oldLength - done - taken, taken, trimmed));
      }
      done += taken;
      removed.add(run);
    }
    return removed;
  }

  /** Whether the list has elements without the selected writes. */
  private boolean remains() {
    return !losses.isEmpty() || runs.stream().anyMatch(run -> !run.isSelected);
  }

  /** The elements that {@link #improve} would return. */
  Collection<Loss> losses() {
    return losses;
  }

  /** Gives a plan the edits of the list, if it could not simply get its old value. */
  void improve(Plan plan, Version real, BooleanSupplier areIdsReused) {
    boolean needsEdits =
        selection.hasSelector() ? hasOtherWrite : selection.requeues() && !losses.isEmpty();
    Reason reason = plan.reason();
    if (hasGivenUp
        || real.event.size() != length
        || (hasExpiry && !real.exists() && !losses.isEmpty())
        || reason == Reason.EXPIRED
        || reason == Reason.NOT_RENEWED
        || selection.policy() == Policy.RESTORE
        || (!losses.isEmpty() && pushEnds.size() > 1)) {
      return;
    } else if (isWrittenAfterLoss && !selection.requeues()) {
      plan.leaveKey(Reason.QUEUE);
    } else if (needsEdits && !losses.isEmpty() && areIdsReused.getAsBoolean()) {
      plan.leaveKey(Reason.IDS);
    } else if (needsEdits
        && (selection.policy() != Policy.KEEP || (selection.requeues() && !losses.isEmpty()))) {
      plan.editList(edits(real), remains() ? type : null, hasWrongPop ? Reason.POPPED : null);
    }
  }

  /** First the removals, by their indexes in the real list. Then the returns, from inside out. */
  private List<Plan.Row> edits(Version real) {
    List<Plan.Row> rows = new ArrayList<>();
    long index = 0;
    for (Run run : runs) {
      if (run.isSelected) {
        rows.add(row(rows.size(), elements("", index, run.count, real), null));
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
      String end = requireNonNullElse(loss.end, opposite).name().toLowerCase(Locale.ROOT);
      rows.add(row(rows.size(), null, elements(end, loss.first, loss.count, loss.version)));
    }
    return rows;
  }

  private static Plan.Row row(int number, @Nullable Content now, @Nullable Content planned) {
    Content any = requireNonNull(planned != null ? planned : now);
    ByteBuffer position = ByteBuffer.allocate(Integer.BYTES).putInt(0, number);
    return new Plan.Row(position, any.kind(), any.name(), now, planned, null);
  }

  private static Content elements(String end, long first, long count, Version version) {
    List<ByteBuffer> range = List.of(Content.bytesOf(first), Content.bytesOf(first + count - 1));
    return new Content(
        "elements", Content.bytesOf(end), range, KeyEntry.NO_EXPIRY, version.revision, true);
  }
}
