package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.patch.PatchRecords;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.WriteMark;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Plans the undo of a selection, key by key. It only reads. Confined to the thread of its keyspace,
 * valid within one command.
 */
public final class Planner {
  /** A key with more sources of moves is left alone. */
  private static final int MAX_SOURCES = 10_000;

  private static final int MAX_EARLIER_WRITES = 1000;
  private static final int MAX_ID_BYTES = 256;
  private static final ByteBuffer ID_COUNTER = Content.bytesOf("id");

  private final Keyspace present;
  private final Selection selection;
  private final Verb.Table verbs;
  private final Predicate<byte[]> mayRead;
  private final PatchRecords records;
  private final BiPredicate<byte[], Long> hasUnrecordedUndo;

  /**
   * @param mayRead whether the user may read another key that a plan depends on
   * @param hasUnrecordedUndo whether an undo after a revision may have taken back a key's writes
   *     without a record
   */
  public Planner(
      Keyspace present,
      Selection selection,
      Verb.Table verbs,
      Predicate<byte[]> mayRead,
      BiPredicate<byte[], Long> hasUnrecordedUndo) {
    this.hasUnrecordedUndo = hasUnrecordedUndo;
    this.present = present;
    this.selection = selection;
    this.verbs = verbs;
    this.mayRead = mayRead;
    records = new PatchRecords(present);
  }

  /**
   * Plans a key of the selected database.
   *
   * @throws BelowFloorException if the key's history does not reach back to the interval
   */
  public Plan plan(byte[] key) {
    return plan(key, ByteBuffer.allocate(0));
  }

  /** Plans the rest of a large key, from a {@link PatchSteps#nextPosition} on. */
  public Plan plan(byte[] key, ByteBuffer position) {
    KeyFold fold = new KeyFold(present, records, selection, verbs, key, revision -> {});
    Plan plan = finish(fold, key);
    plan.value.compareFrom(PartId.at(KeyLayout.bytes(position)));
    if (!fold.movesIn.isEmpty() && plan.changesKey() && !doSourcesReturn(key, fold, plan)) {
      plan.leaveKey(Reason.MOVE); // It may hold the only copy.
    }
    return plan;
  }

  /** Tests whether the undo selects a revision's write of a key. */
  public LongPredicate selectedWrites(byte[] key) {
    LongStream.Builder revisions = LongStream.builder();
    var unused = new KeyFold(present, records, selection, verbs, key, revisions);
    long[] sorted = revisions.build().toArray();
    return revision -> Arrays.binarySearch(sorted, revision) >= 0;
  }

  private Plan finish(KeyFold fold, byte[] key) {
    Plan plan =
        fold.finish(
            losses ->
                losses.stream().anyMatch(loss -> wasFilledByMove(key, loss))
                    ? Reason.IN_FLIGHT
                    : areIdsReused(key, losses)
                        ? Reason.IDS
                        : losses.stream().anyMatch(loss -> isRefilled(key, loss))
                            ? Reason.AMENDED
                            : null);
    Version before = plan.clashes.before;
    if (before != null && hasUnrecordedUndo.test(key, before.revision) && plan.changesKey()) {
      plan.leaveKey(Reason.REWOUND);
    }
    return plan;
  }

  /** Whether the last write that made a list longer, before its loss, was a move such as LMOVE. */
  private boolean wasFilledByMove(byte[] key, ListFold.Loss loss) {
    List<HistoryEvent> events = new ArrayList<>();
    KeyHistory history = new KeyHistory(present, key);
    history.walk(
        0,
        loss.lastRevision(),
        event -> {
          present.budget().onRow();
          events.add(event);
          return events.size() < MAX_EARLIER_WRITES
              && (events.size() < 2 || event.size() >= events.get(events.size() - 2).size());
        });
    int last = events.size() - 1;
    boolean hasGrown = last > 0 && events.get(last).size() < events.get(last - 1).size();
    WriteMark mark =
        last < 0
            ? null
            : WriteMark.in(
                history.markedOperationOf(
                    events.get(hasGrown ? last - 1 : last).revision(), Long.MAX_VALUE));
    return mark != null && mark.isTarget() && !mark.writesAll();
  }

  /** Whether a deleted list has both its old ends again, as a cached one soon does. */
  private boolean isRefilled(byte[] key, ListFold.Loss loss) {
    KeyEntry now = present.find(key);
    if (loss.end() != null || !(now.type() instanceof QueueType type)) {
      return false;
    }
    Set<ByteBuffer> missing = new HashSet<>(ListFold.elementAt(loss.version(), loss.first()));
    missing.addAll(ListFold.elementAt(loss.version(), loss.first() + loss.count() - 1));
    type.forEachFrom(
        present,
        now,
        0,
        element -> {
          present.budget().onRow();
          missing.remove(element);
          return !missing.isEmpty();
        });
    return missing.isEmpty();
  }

  // ---- Moves ----

  /** Whether each key from which moved data came gets it back, through any chain of moves. */
  private boolean doSourcesReturn(byte[] key, KeyFold first, Plan firstPlan) {
    Map<ByteBuffer, LongPredicate> returned = new HashMap<>();
    returned.put(ByteBuffer.wrap(key), first.returnedMoves(firstPlan));
    Set<Long> seen = new HashSet<>();
    Deque<Long> open = new ArrayDeque<>(first.movesIn);
    for (Long move = open.poll(); move != null; move = open.poll()) {
      List<byte[]> sources = seen.add(move) ? sourcesOf(move) : List.of();
      if (sources == null) {
        return false;
      }
      for (byte[] source : sources) {
        ByteBuffer name = ByteBuffer.wrap(source);
        if (!returned.containsKey(name)) {
          KeyFold fold = returned.size() < MAX_SOURCES ? tryFold(source, selection) : null;
          if (fold == null) {
            return false;
          }
          firstPlan.sources.add(source);
          returned.put(name, fold.returnedMoves(finish(fold, source)));
          open.addAll(fold.movesIn);
        }
        if (!requireNonNull(returned.get(name)).test(move)) {
          return false;
        }
      }
    }
    return true;
  }

  /** The keys out of which a revision has moved data. Null if one is beyond the plan's reach. */
  private @Nullable List<byte[]> sourcesOf(long revision) {
    List<byte[]> sources = new ArrayList<>();
    try (ChangeScan change = new ChangeScan(present, new ChangeId(revision, 0), revision)) {
      while (change.next()) {
        present.budget().onRow();
        if (!change.isReset() && verbs.markIn(change.markedOperation()).isSource()) {
          boolean isFlushed = change.database() == Namespaces.NO_DATABASE;
          if ((!isFlushed && change.database() != present.databases().selected())
              || change.isTruncated()
              || sources.size() == MAX_SOURCES) {
            return null;
          }
          sources.add(change.key());
        }
      }
    }
    return sources;
  }

  // ---- The ids in a list ----

  /**
   * BullMQ keeps the ids of waiting jobs in {@code bull:mail:wait}, each job in {@code
   * bull:mail:<id>}, and the last id in {@code bull:mail:id}. If those keys were deleted too, and
   * clients have created them again, an old id in the list names another job.
   */
  private boolean areIdsReused(byte[] list, Collection<ListFold.Loss> losses) {
    int prefixLength = list.length;
    while (prefixLength > 0 && list[prefixLength - 1] != ':') {
      prefixLength--;
    }
    byte[] prefix = Arrays.copyOf(list, prefixLength);
    boolean[] hasIds = {false};
    boolean[] isReused = {false};
    for (ListFold.Loss loss : prefix.length == 0 ? List.<ListFold.Loss>of() : losses) {
      long[] left = {loss.count()};
      ListFold.forEachFrom(
          loss.version(),
          loss.first(),
          element -> {
            present.budget().onRow();
            byte[] job = element.remaining() > MAX_ID_BYTES ? null : join(prefix, element);
            if (job != null && hasExisted(job, loss.version())) {
              hasIds[0] = true;
              isReused[0] |= isCreatedAgain(job);
            }
            return --left[0] > 0 && !isReused[0];
          });
    }
    return isReused[0] || (hasIds[0] && isCreatedAgain(join(prefix, ID_COUNTER)));
  }

  private boolean hasExisted(byte[] key, Version beside) {
    try {
      return mayRead.test(key)
          && (beside.view().find(key).exists()
              || present.at(selection.toRevision(), 0).find(key).exists());
    } catch (BelowFloorException e) {
      return false;
    }
  }

  private boolean isCreatedAgain(byte[] key) {
    KeyFold fold = tryFold(key, selection.ofAllKeys());
    return fold != null && fold.isCreatedAgain;
  }

  private static byte[] join(byte[] prefix, ByteBuffer suffix) {
    return ByteBuffer.allocate(prefix.length + suffix.remaining())
        .put(prefix)
        .put(suffix.duplicate())
        .array();
  }

  /** Null if the user may not read the key, or its history is too short. */
  private @Nullable KeyFold tryFold(byte[] key, Selection of) {
    try {
      return mayRead.test(key)
          ? new KeyFold(present, records, of, verbs, key, revision -> {})
          : null;
    } catch (BelowFloorException e) {
      return null;
    }
  }
}
