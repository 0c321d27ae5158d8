package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.BulkRemoval;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the {@link WriteRun}, the writes to undo, for each <i>unit</i> of a key, such as a field or
 * a stream entry. It works in slices, and is confined to one thread.
 *
 * <p>A key may have millions of units and of versions, so the trace works on a window: a range of
 * ids with a limited number of units. If it finds more, the range shrinks. For each window it walks
 * through the key's history from the newest event to the oldest:
 *
 * <ul>
 *   <li>While the key keeps one object with rows, the versions of a unit's row are its writes. A
 *       binary search finds where such a stretch begins, so the key's own versions are not read.
 *   <li>A packed value knows which revision wrote each member.
 *   <li>A write that replaced the value has written all units. Where the value only got a new
 *       object, the units that differ count as written.
 * </ul>
 */
final class UnitTrace {
  /** Flags in one stored byte. */
  private static final int IS_LISTED = 1;

  private static final int IS_CLOSED = 2;

  /** The trace reads the writes in {@code floor < r <= top}. */
  final long floor;

  final long top;

  /** The units of the window. The caller removes each one that it has dealt with. */
  final NavigableMap<byte[], WriteRun> runs = new TreeMap<>(Arrays::compareUnsigned);

  private final int capacity;

  /** Whether the window lists all units that a merge needs, or only the written ones. */
  private final boolean listsAll;

  /** The window is {@code from <= id < end}. */
  private final byte[] from;

  private byte[] end = Units.END;
  private boolean isListed;

  /** Whether the trace is limited to the units that it began with. */
  private boolean isClosed;

  /**
   * The walk has read the events after this revision, and the next event for the ids below {@code
   * position}.
   */
  private long revision;

  private byte[] position;

  /** The run of all units outside {@link #runs}. A newly found unit starts with a copy of it. */
  private final WriteRun others;

  private UnitTrace(
      long floor, long top, int capacity, boolean listsAll, byte[] from, WriteRun others) {
    this.floor = floor;
    this.top = top;
    this.capacity = capacity;
    this.listsAll = listsAll;
    this.from = from;
    this.position = from;
    this.revision = top;
    this.others = others;
  }

  /**
   * Traces all units that exist at the revision {@code top} or that an undone write may have
   * touched, from an id on.
   */
  static UnitTrace ofAll(UndoneKey past, UnitType type, long top, int capacity, byte[] from) {
    return new UnitTrace(past.floor(), top, capacity, true, from, runOf(past, type));
  }

  private static WriteRun runOf(UndoneKey past, UnitType type) {
    return type instanceof MemberType ? WriteRun.ofMember(past.scope) : WriteRun.of(past.scope);
  }

  /** Traces only some units, in one window. */
  static UnitTrace ofSome(UndoneKey past, long top, Collection<byte[]> ids) {
    return new UnitTrace(
            past.floor(), top, ids.size(), true, Units.FIRST, WriteRun.ofMember(past.scope))
        .closedWith(ids);
  }

  private UnitTrace closedWith(Collection<byte[]> ids) {
    ids.forEach(this::admit);
    isListed = true;
    isClosed = true;
    return this;
  }

  /** A trace of the units that were written after this trace's {@link #top}. */
  UnitTrace since(UndoneKey past) {
    long last = past.keyspace.history().lastRevision();
    UnitTrace next =
        new UnitTrace(top, last, capacity, false, Units.FIRST, WriteRun.of(past.scope));
    return isClosed ? next.closedWith(runs.keySet()) : next;
  }

  /** The next window; null after the last one. */
  @Nullable UnitTrace next(UndoneKey past, UnitType type) {
    return Arrays.equals(end, Units.END)
        ? null
        : new UnitTrace(
            floor,
            top,
            capacity,
            listsAll,
            end,
            listsAll ? runOf(past, type) : WriteRun.of(past.scope));
  }

  byte[] from() {
    return from;
  }

  /**
   * Returns false if the slice is used up before the window's runs are complete.
   *
   * @throws NotMergeableException if the key had another type, or has expired
   */
  boolean advance(UndoneKey past, UnitType type, Slice slice) {
    if (listsAll && !isListed) {
      if (!slice.tryTakeRow(0)) {
        return false;
      }
      narrow(past, type);
      list(past.unitsAt(top, type), slice);
      if (others.exists()) {
        list(past.unitsAt(others.before(), type), slice);
        list(past.unitsAt(others.after(), type), slice);
      }
      isListed = true;
    }
    while (revision > floor) {
      if (past.walk(floor, revision, (newer, older) -> take(past, type, newer, older, slice))) {
        revision = floor;
      } else if (slice.isUsedUp()) {
        return false;
      }
    }
    return true;
  }

  /**
   * Ends the window where the largest version of the key fills it. Otherwise the scan of a small
   * version would run far ahead, over all rows that clients have added since, and again for each
   * window.
   */
  private void narrow(UndoneKey past, UnitType type) {
    List<byte[]> ids =
        Stream.of(past.start, past.scope.untilRevision(), top)
            .map(each -> past.unitsAt(each, type))
            .max(Comparator.comparingLong(units -> units.entry.size()))
            .orElseThrow()
            .ids(from, end, capacity + 1);
    if (ids.size() > capacity) {
      end = ids.get(capacity);
    }
  }

  private void list(Units units, Slice slice) {
    List<byte[]> ids = units.ids(from, end, capacity + 1);
    ids.forEach(this::admit);
    slice.takeRows(ids.size(), 0);
  }

  /** Adds a unit to the window if it belongs there, and returns its run. Otherwise null. */
  private @Nullable WriteRun admit(byte[] id) {
    if (isClosed) {
      return runs.get(id);
    } else if (Arrays.compareUnsigned(id, from) < 0 || Arrays.compareUnsigned(id, end) >= 0) {
      return null;
    }
    runs.computeIfAbsent(id, each -> others.copy());
    if (runs.size() > capacity) {
      end = requireNonNull(runs.pollLastEntry()).getKey();
    }
    return runs.get(id);
  }

  /**
   * Processes an event, or all events during which the key kept one object. Returns whether the
   * walk may go on.
   */
  private boolean take(
      UndoneKey past, UnitType type, HistoryEvent newer, HistoryEvent older, Slice slice) {
    long written = newer.revision();
    past.requireMergeable(type, newer, older, revision);
    boolean isSameObject = newer.objectId() == older.objectId();
    if (hasRows(newer)
        && hasRows(older)
        && isSameObject
        && written != past.replacementUpTo(written)
        && !isForeign(newer, type)) {
      long first = firstOfStretch(past, newer.objectId(), written - 1);
      if (takeRows(past, type, newer.objectId(), first, written, slice)) {
        moveTo(first);
      }
      return false;
    }
    // If an undo restored the whole key, only the units that it changed count as written.
    boolean isRestore =
        past.rules.checksSequences()
            && listsAll
            && (!isSameObject || past.rules.editsInPlace())
            && past.undos.scopeOf(written) != null;
    if (past.writes.writesAll(newer, older) && !isRestore) {
      if (!listsAll) {
        // A client has replaced the key during the merge. That writes all units, and this window
        // lists only some.
        throw new NotMergeableException();
      }
      others.onWrite(written, past, past::amendsDeletedUnit, Increments.Numbers.NONE);
      runs.forEach(
          (id, run) -> onWrite(past, type, id, run, written, past::amendsDeletedUnit, slice));
    }
    boolean isPlain =
        !hasRows(newer)
            && !hasRows(older)
            && past.isThereAt(older, written)
            && !isForeign(newer, type)
            && !isForeign(older, type);
    boolean isDone =
        isPlain
            ? takePacked(past, type, newer, older, slice)
            : takeReplacement(
                past, type, written, !isSameObject && isRefilled(past, newer, older), slice);
    if (isDone) {
      moveTo(written - 1);
    }
    return isDone;
  }

  /**
   * Whether a transaction has emptied the key and filled it again, if it has a new object. A merge
   * and a {@link BulkRemoval} also make new objects, but do not write the units that they carry
   * over.
   */
  private static boolean isRefilled(UndoneKey past, HistoryEvent newer, HistoryEvent older) {
    return past.rules.seesUnchangedUnits()
        && newer.type() instanceof MemberType
        && past.recorded.markOf(newer.revision()).readsKey()
        && !BulkRemoval.hasFewerElements(newer.size(), older.size() - newer.size());
  }

  private static void onWrite(
      UndoneKey past,
      UnitType type,
      byte[] id,
      WriteRun run,
      long written,
      LongPredicate amends,
      Slice slice) {
    past.judge(
        Part.ofUnit(type, id),
        () -> run.onWrite(written, past, amends, past.numbersOf(type, id, slice)));
  }

  private void moveTo(long olderRevision) {
    revision = olderRevision;
    position = from;
  }

  private static boolean isForeign(HistoryEvent event, UnitType type) {
    return event.type() != null && event.type() != type;
  }

  static boolean hasRows(HistoryEvent event) {
    return event.objectId() != KeyEntry.NO_OBJECT && event.packed() == null;
  }

  /**
   * The revision since which the key has had this object without a break, up to {@code inside}. It
   * is at least the floor.
   */
  private long firstOfStretch(UndoneKey past, long objectId, long inside) {
    // RENAME can take an object away and bring it back.
    long low = Math.max(floor, past.replacementUpTo(inside));
    long high = inside;
    for (long tried = low; low < high; tried = low + (high - low) / 2) {
      KeyEntry entry = past.at(tried, 0).entry();
      if (entry.hasElementRows() && entry.objectId() == objectId) {
        high = tried;
      } else {
        low = tried + 1;
      }
    }
    return high;
  }

  /**
   * Processes the writes in {@code first < r <= last} to the rows of an object. Returns false if
   * the slice is used up.
   */
  private boolean takeRows(
      UndoneKey past, UnitType type, long objectId, long first, long last, Slice slice) {
    Past history = past.keyspace.history().past();
    UnlinkSearch unlinks = new UnlinkSearch(past, type, first, last);
    if (Arrays.compareUnsigned(unlinks.firstId(), end) >= 0) {
      return true;
    }
    byte[] begin = Units.rawKey(type, objectId, Units.max(position, unlinks.firstId()));
    List<byte[]> rawKeys =
        isClosed
            ? runs.tailMap(position).keySet().stream()
                .map(id -> Units.rawKey(type, objectId, id))
                .toList()
            : history.keys(begin, Units.rawKey(type, objectId, end), first, last, capacity + 1);
    for (byte[] rawKey : rawKeys) {
      WriteRun run = admit(Units.idIn(rawKey));
      if (run == null) {
        break;
      }
      position = Units.idIn(rawKey);
      long to = Math.min(last, run.oldestWrite() - 1);

      long unlinked = unlinks.revisionOf(position);
      long youngerBorn = Past.Versions.ALIVE;
      try (Past.Versions versions = history.versions(rawKey, first, to)) {
        while (!run.isComplete() && versions.next()) {
          if (!slice.tryTakeRow(0)) {
            return false;
          }
          past.recorded.charge(slice);
          long died = Math.min(versions.died(), unlinked);
          if (died == versions.born()) {
            // One revision has added and removed the unit, so no version of the key has it.
            continue;
          }
          if (died <= to && died != youngerBorn && !past.isSweep(died)) {
            onWrite(past, type, position, run, died, past::amendsDeletedUnit, slice);
          }
          youngerBorn = versions.born();
          if (youngerBorn > first) {
            onWrite(past, type, position, run, youngerBorn, past::amendsWrittenUnit, slice);
          }
        }
      }
    }
    return true;
  }

  private boolean takeReplacement(
      UndoneKey past, UnitType type, long written, boolean isRefilled, Slice slice) {
    Units newer = past.unitsAt(written, type);
    Units older = past.unitsAt(written - 1, type);
    boolean isUnpacking =
        past.rules.seesUnchangedUnits()
            && older.entry.isPacked()
            && older.entry.objectId() == newer.entry.objectId();
    long goneAt = older.entry.goneAt();
    boolean hasExpired = past.revives(goneAt) && goneAt <= past.keyspace.history().stampOf(written);
    Set<byte[]> ids = new TreeSet<>(Arrays::compareUnsigned);
    if (isClosed) {
      ids.addAll(runs.tailMap(position).keySet());
    } else {
      ids.addAll(newer.ids(position, end, capacity + 1));
      ids.addAll(older.ids(position, end, capacity + 1));
    }
    for (byte[] id : ids) {
      WriteRun run = admit(id);
      if (run == null) {
        break;
      }
      position = id;
      if (!slice.tryTakeRow(0)) {
        return false;
      }
      // A write counts even if the field has expired by now.
      long stampMillis =
          past.rules.seesExpiredUnits()
              ? past.keyspace.history().stampOf(written)
              : past.keyspace.clock().expiredUntilMillis();
      Unit is = newer.get(id, stampMillis, slice);
      Unit was = older.get(id, stampMillis, slice);
      if (isClosed && is == null && was == null) {
        continue;
      }
      if (hasExpired
          ? is != null
          : !Unit.isSame(is, was)
              || isRefilled
              || (isUnpacking && newer.isWrittenAtUnpacking(id))) {
        onWrite(past, type, id, run, written, past::amendsWrittenUnit, slice);
      }
      if (hasExpired && was != null) {
        run.onDamage(written);
      }
    }
    return true;
  }

  /**
   * Processes an event between two values that are absent or packed, which means stored in the
   * key's own row.
   */
  private boolean takePacked(
      UndoneKey past, UnitType type, HistoryEvent newer, HistoryEvent older, Slice slice) {
    if (!slice.tryTakeRow(newer.size() + older.size())) {
      return false;
    }
    PackedElements is = Objects.requireNonNullElse(newer.packed(), PackedElements.empty(0));
    PackedElements was = Objects.requireNonNullElse(older.packed(), PackedElements.empty(0));
    Consumer<byte[]> onWrite =
        member -> {
          byte[] id = Units.idOf(past.keyspace, type, member);
          WriteRun run = admit(id);
          if (run != null) {
            onWrite(past, type, id, run, newer.revision(), past::amendsWrittenUnit, slice);
          }
        };
    boolean isSameObject = newer.objectId() == older.objectId();
    boolean isRefilled = !isSameObject && isRefilled(past, newer, older);
    long stayed = 0;
    for (int at = is.first(); at < is.end(); at = is.next(at)) {
      if (isSameObject && is.revision(at) != newer.revision()) {
        stayed++;
        continue;
      }
      int old = was.find(is.name(at));
      stayed += old == PackedElements.NONE ? 0 : 1;
      if (isSameObject
          || isRefilled
          || old == PackedElements.NONE
          || !was.value(old).equals(is.value(at))) {
        onWrite.accept(is.name(at));
      }
    }
    for (int at = was.first(); stayed < older.size() && at < was.end(); at = was.next(at)) {
      if (is.find(was.name(at)) == PackedElements.NONE) {
        onWrite.accept(was.name(at));
      }
    }
    return true;
  }

  void encode(StateWriter out) {
    out.number(floor).number(top).number(capacity).flag(listsAll).bytes(from);
    others.encode(out);
    out.bytes(end)
        .flags((isListed ? IS_LISTED : 0) | (isClosed ? IS_CLOSED : 0))
        .number(revision)
        .bytes(position)
        .number(runs.size());
    runs.forEach((id, run) -> run.encode(out.bytes(id)));
  }

  static UnitTrace decode(ByteBuffer in) {
    UnitTrace trace =
        new UnitTrace(
            in.getLong(),
            in.getLong(),
            (int) in.getLong(),
            StateWriter.flagIn(in),
            StateWriter.bytesIn(in),
            WriteRun.decode(in));
    trace.end = StateWriter.bytesIn(in);
    int flags = in.get();
    trace.isListed = (flags & IS_LISTED) != 0;
    trace.isClosed = (flags & IS_CLOSED) != 0;
    trace.revision = in.getLong();
    trace.position = StateWriter.bytesIn(in);
    for (long count = in.getLong(); count > 0; count--) {
      trace.runs.put(StateWriter.bytesIn(in), WriteRun.decode(in));
    }
    return trace;
  }
}
