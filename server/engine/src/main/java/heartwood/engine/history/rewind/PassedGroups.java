package heartwood.engine.history.rewind;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.limit.Slice;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the consumer groups of a stream that will never get the entries which an undo restores,
 * because their last delivered id, or <i>position</i>, has passed them. It only reads. Confined to
 * the thread of its keyspace, for one command.
 *
 * <p>A group has missed an entry if the entry was absent when the group's position passed it.
 * Before the undo, the entries in question are those that the selected writes have removed. After
 * it, they are those that the stream's last rewind has added, until a client sets the group back.
 */
public final class PassedGroups {
  private static final int PAGE_IDS = 1024;

  /**
   * A group that misses entries.
   *
   * @param id the position to set with XGROUP SETID, so that the group gets all missed entries
   * @param twiceCount how many entries the group would then get a second time
   */
  public record Group(byte[] name, String id, long missedCount, long twiceCount) {}

  private final KeyPast past;
  private final UndoScope scope;
  private final UndoScope.Operations operations;
  private final LongPredicate isSelected;
  private final long top;

  /** The revision before the oldest selected write, or -1 if there is none. */
  private long intact = -1;

  /** The revision of the stream's newest REWIND that this undo does not select, or 0. */
  private long rewind;

  private boolean hasRewindShrunk;

  /** The revisions after that rewind in which a client has set a group's position. */
  private final List<Long> moves = new ArrayList<>();

  /**
   * @param isSelected tests the revisions of the key
   */
  public PassedGroups(
      KeyPast past, UndoScope scope, UndoScope.Operations operations, LongPredicate isSelected) {
    this.past = past;
    this.scope = scope;
    this.operations = operations;
    this.isSelected = isSelected;
    top = past.keyspace.history().lastRevision();
  }

  /** Empty for a key of another type. */
  public List<Group> find() {
    if (!(past.at(top).entry().type() instanceof GroupedType type)) {
      return List.of();
    }
    List<byte[]> ids = new ArrayList<>();
    visit(unitsAt(top, type), new byte[] {type.lastUnitKind()}, Units.END, ids::add);
    if (!ids.isEmpty()) {
      readHistory();
    }
    List<Group> found = new ArrayList<>();
    for (byte[] id : intact < 0 ? List.<byte[]>of() : ids) {
      boolean isUndone = rewind > intact;
      Group group = isUndone ? new Search(type, id, rewind, rewind - 1).run() : null;
      // A rewind that has removed entries may have taken this undo back.
      if (group == null && (!isUndone || hasRewindShrunk)) {
        group = new Search(type, id, intact, top).run();
      }
      if (group != null) {
        found.add(group);
      }
    }
    return found;
  }

  private void readHistory() {
    long floor = scope.toRevision();
    long[] next = {top};
    boolean isComplete = false;
    while (!isComplete && next[0] > floor) {
      isComplete =
          past.walk(
              floor,
              next[0],
              (newer, older) -> {
                past.keyspace.budget().willVisit(1);
                onEvent(newer, older);
                next[0] = older.revision();
                return true;
              });
    }
  }

  private void onEvent(HistoryEvent newer, HistoryEvent older) {
    long revision = newer.revision();
    if (isSelected.test(revision)) {
      intact = revision - 1;
    } else if (rewind == 0) {
      int command = past.commandOf(revision);
      if (operations.isRewind(command)) {
        rewind = revision;
        hasRewindShrunk = newer.size() < older.size();
      } else if (operations.movesGroup(command)) {
        moves.add(revision);
      }
    }
  }

  /** The stream's entries and groups at a revision. A value of another type counts as absent. */
  private Units unitsAt(long revision, GroupedType type) {
    past.keyspace.budget().willVisit(1);
    KeyPast.Version version = past.at(revision);
    if (version.entry().type() != type) {
      version.entry().setAbsent();
    }
    return new Units(past.keyspace, version, type);
  }

  /** Visits the ids {@code from <= id < end}. */
  private void visit(Units units, byte[] from, byte[] end, Consumer<byte[]> visitor) {
    List<byte[]> page;
    byte[] start = from;
    do {
      page = Arrays.compareUnsigned(start, end) < 0 ? units.ids(start, end, PAGE_IDS) : List.of();
      past.keyspace.budget().willVisit(page.size());
      page.forEach(visitor);
      start = page.isEmpty() ? end : successorOf(page.get(page.size() - 1));
    } while (page.size() == PAGE_IDS);
  }

  private static byte[] successorOf(byte[] id) {
    return Arrays.copyOf(id, id.length + 1);
  }

  private static boolean has(Units units, byte[] id) {
    return !units.ids(id, successorOf(id), 1).isEmpty();
  }

  /**
   * For one group, counts the missed entries among those that the stream has at one revision and
   * lacks at another.
   */
  private final class Search {
    private final GroupedType type;
    private final byte[] groupId;
    private final long lackingRevision;
    private final Units restored;
    private final Units lacking;
    private final Units damaged;
    private final boolean isPreview;

    /** The group's position before the selected writes; null if it was created later. */
    private final byte @Nullable [] start;

    /**
     * The stream just before the group moved to {@link #passedUpTo}; null if the group was created
     * at that position.
     */
    private @Nullable Units whenPassed;

    private byte[] passedUpTo = Units.FIRST;

    /** The last entry before the first missed one. */
    private byte @Nullable [] previous;

    private long missedCount;

    /** In a preview: how many entries the undo will restore, from the first missed one on. */
    private long comingCount;

    Search(GroupedType type, byte[] groupId, long restoredRevision, long lackingRevision) {
      this.type = type;
      this.groupId = groupId;
      this.lackingRevision = lackingRevision;
      restored = unitsAt(restoredRevision, type);
      lacking = unitsAt(lackingRevision, type);
      isPreview = restoredRevision < lackingRevision;
      damaged = isPreview ? unitsAt(scope.untilRevision(), type) : lacking;
      start = positionAt(intact);
      previous = start;
    }

    @Nullable Group run() {
      Units now = unitsAt(top, type);
      Unit group = now.get(groupId, Slice.unlimited());
      byte[] end = lowestPosition();
      if (group == null || end == null) {
        return null;
      }
      visit(restored, after(start), successorOf(end), this::onEntry);
      if (missedCount == 0) {
        return null;
      }
      long[] deliveredCount = {comingCount};
      visit(now, after(previous), successorOf(type.positionOf(group)), id -> deliveredCount[0]++);
      return new Group(
          group.name(),
          previous == null ? "0" : type.textOf(previous),
          missedCount,
          Math.max(0, deliveredCount[0] - missedCount)); // A later trim may have taken some.
    }

    private byte[] after(byte @Nullable [] position) {
      return position == null ? new byte[] {type.firstUnitKind()} : successorOf(position);
    }

    /**
     * The lowest position that the group has had since it passed the entries; null if it was
     * absent. A group that was set back gets the later entries anyway.
     */
    private byte @Nullable [] lowestPosition() {
      List<Long> revisions = new ArrayList<>(List.of(lackingRevision, top));
      if (!isPreview) {
        revisions.add(rewind);
        revisions.addAll(moves);
      }
      byte[] lowest = Units.END;
      for (long revision : revisions) {
        byte[] position = positionAt(revision);
        if (position == null) {
          return null;
        }
        lowest = Arrays.compareUnsigned(position, lowest) < 0 ? position : lowest;
      }
      return lowest;
    }

    private void onEntry(byte[] id) {
      boolean returns = !has(lacking, id) && !has(damaged, id);
      if (returns && wasAbsentWhenPassed(id)) {
        missedCount++;
      }
      if (missedCount == 0) {
        previous = id;
      } else if (returns && isPreview) {
        comingCount++;
      }
    }

    /**
     * Whether an entry was absent when the group's position passed it. A binary search finds that
     * revision. Ids come in ascending order, so all entries that one read has passed share a
     * search.
     */
    private boolean wasAbsentWhenPassed(byte[] id) {
      if (Arrays.compareUnsigned(id, passedUpTo) > 0) {
        long before = intact;
        long after = lackingRevision;
        while (after - before > 1) {
          long middle = before + (after - before) / 2;
          byte[] position = positionAt(middle);
          if (position != null && Arrays.compareUnsigned(position, id) >= 0) {
            after = middle;
          } else {
            before = middle;
          }
        }
        byte[] position = positionAt(after);
        passedUpTo = position == null ? id : position;
        // A group that was created at a later position has not missed the entry.
        whenPassed = start == null && positionAt(before) == null ? null : unitsAt(before, type);
      }
      return whenPassed != null && !has(whenPassed, id);
    }

    private byte @Nullable [] positionAt(long revision) {
      Unit group = unitsAt(revision, type).get(groupId, Slice.unlimited());
      return group == null ? null : type.positionOf(group);
    }
  }
}
