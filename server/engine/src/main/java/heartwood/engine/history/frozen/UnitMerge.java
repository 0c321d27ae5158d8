package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Parts;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.ElementJournals;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Past;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Merges one key while clients go on writing it. Each <i>unit</i> of the key, such as a field or a
 * stream entry, gets its old value or keeps its present one. The result is built in slices, in a
 * <i>draft</i> that no client sees. Confined to the thread of its keyspace, valid within one
 * revision.
 *
 * <ol>
 *   <li>It builds the draft as of the revision at which it began.
 *   <li>It catches up: each unit that clients have written since gets its present value. For a key
 *       with rows, {@link ElementJournals} names these units. For a packed or absent one, another
 *       {@link UnitTrace} finds them.
 *   <li>In a revision in which it has caught up, the draft replaces the key's value.
 * </ol>
 *
 * <p>A dry run only counts, and ends after the first step.
 */
final class UnitMerge extends PartMerge {
  /** The units are traced in windows, with one unit for every so many bytes of a slice. */
  private static final int SLICE_BYTES_A_UNIT = 256;

  private static final int MAX_WINDOW_UNITS = 1024;

  /** Flags in one stored byte. */
  private static final int IS_WATCHING = 1;

  private static final int HAS_UNLINKED = 2;

  /** This flag and {@link #HAS_UNITS} are stored only in an undo of {@link Parts}. */
  private static final int HAS_DAMAGE = 4;

  private static final int HAS_UNITS = 8;

  /**
   * Where a key's merge is stored.
   *
   * @param number the key's position in the job
   */
  record Place(@Nullable Job owner, int number, boolean isDryRun) {
    /** For a dry run that belongs to no job. */
    static final Place NOWHERE = new Place(null, 0, true);

    Job job() {
      return requireNonNull(owner);
    }
  }

  private final UndoneKey past;
  private final Keyspace keyspace;
  private final Place place;
  private final UnitType type;

  /** The revision at which it began. */
  private final long top;

  /** The id of the key's object at that revision, if it had element rows. */
  private final long objectId;

  private final KeyEntry draft;
  private UnitTrace window;
  private boolean isBuilt;
  private boolean isWatching;
  private boolean hasRestored;

  /** Whether the result has at least one unit so far. A dry run has no draft that would show it. */
  private boolean hasUnits;

  /** The id at which {@link #takeUnlinked} goes on. */
  private byte[] nextUnlinked = Units.FIRST;

  /**
   * Begins a merge.
   *
   * @throws NotMergeableException if the key has another type
   */
  UnitMerge(UndoneKey past, Place place, UnitType type) {
    this.past = past;
    this.keyspace = past.keyspace;
    this.place = place;
    this.type = type;
    top = keyspace.history().lastRevision();
    Units now = past.unitsAt(top, type);
    objectId = now.entry.hasElementRows() ? now.entry.objectId() : KeyEntry.NO_OBJECT;
    draft = keyspace.writer().draft(keyspace.find(past.key), new byte[0]);
    window = UnitTrace.ofAll(past, type, top, capacity(), Units.FIRST);
    if (!place.isDryRun()) {
      now.packedUnits().forEach(unit -> set(unit, null, now, Slice.unlimited()));
    }
  }

  /** Resumes a stored merge. The caller has read the code of its type. */
  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  UnitMerge(UndoneKey past, Place place, UnitType type, ByteBuffer in) {
    this.past = past;
    this.keyspace = past.keyspace;
    this.place = place;
    this.type = type;
    top = in.getLong();
    objectId = in.getLong();
    draft = keyspace.writer().draft(keyspace.find(past.key), StateWriter.bytesIn(in));
    window = UnitTrace.decode(in);
    isBuilt = StateWriter.flagIn(in);
    int flags = in.get();
    isWatching = (flags & IS_WATCHING) != 0;
    hasDamage = (flags & HAS_DAMAGE) != 0;
    hasUnits = (flags & HAS_UNITS) != 0;
    if ((flags & HAS_UNLINKED) != 0) {
      nextUnlinked = StateWriter.bytesIn(in);
    }
    hasRestored = StateWriter.flagIn(in);
    conflicts = in.getLong();
    if (past.rules.findsCauses()) {
      cause = Cause.values()[in.get()];
      hasSubtracted = StateWriter.flagIn(in);
    }
  }

  /** Also starts the journal of the units that clients write from the next revision on. */
  @Override
  @SuppressWarnings("EnumOrdinal") // The stored format uses the ordinals.
  public void save(StateWriter out) {
    if (needsJournal() && !isWatching) {
      journals()
          .watch(
              place.job().id(),
              place.number(),
              objectId,
              type.firstUnitKind(),
              type.lastUnitKind());
      isWatching = true;
    }
    out.number(type.code()).number(top).number(objectId);
    window.encode(out.bytes(draft.exists() ? draft.encode() : new byte[0]));
    boolean hasUnlinked = nextUnlinked.length > 0;
    int ofParts = (hasDamage ? HAS_DAMAGE : 0) | (hasUnits ? HAS_UNITS : 0);
    out.flag(isBuilt)
        .flags(
            (isWatching ? IS_WATCHING : 0)
                | (hasUnlinked ? HAS_UNLINKED : 0)
                | (past.scope.hasParts() ? ofParts : 0));
    if (hasUnlinked) {
      out.bytes(nextUnlinked);
    }
    out.flag(hasRestored).number(conflicts);
    if (past.rules.findsCauses()) {
      out.flags(cause.ordinal()).flag(hasSubtracted);
    }
  }

  private int capacity() {
    if (place.owner() == null) {
      return MAX_WINDOW_UNITS;
    }
    return (int) Math.min(MAX_WINDOW_UNITS, 1 + place.job().sliceBytes(0) / SLICE_BYTES_A_UNIT);
  }

  private boolean needsJournal() {
    return objectId != KeyEntry.NO_OBJECT && !place.isDryRun();
  }

  private ElementJournals journals() {
    return keyspace.writer().journals();
  }

  @Override
  public long draftObjectId() {
    return draft.hasElementRows() ? draft.objectId() : KeyEntry.NO_OBJECT;
  }

  @Override
  public boolean isBuilt() {
    return isBuilt;
  }

  @Override
  public boolean hasRestored() {
    return hasRestored;
  }

  @Override
  public boolean deletesKey() {
    return hasRestored && !(place.isDryRun() ? hasUnits : draft.exists());
  }

  /**
   * Returns whether the draft can replace the key in this revision.
   *
   * @throws NotMergeableException also if a client has replaced the key's object
   */
  @Override
  public boolean advance(Slice slice) {
    KeyEntry revived = past.revived(type);
    hasRestored |= revived != null;
    KeyEntry now = revived != null ? revived : keyspace.find(past.key);
    now.detach();
    long nowObjectId = now.hasElementRows() ? now.objectId() : KeyEntry.NO_OBJECT;
    if (nowObjectId != objectId && !place.isDryRun()) {
      throw new NotMergeableException();
    }
    while (window.advance(past, type, slice) && takeWindow(slice)) {
      UnitTrace next = window.next(past, type);
      if (next == null) {
        isBuilt = true;
        if (needsJournal()) {
          return takeUnlinked(now, slice) && takeJournal(now, slice);
        }
        if (window.top == keyspace.history().lastRevision() || place.isDryRun()) {
          return isCurrent(now);
        }
        next = window.since(past);
      }
      window = next;
    }
    return false;
  }

  /**
   * Returns true, or throws if the key has expired meanwhile. No trace sees that, because an expiry
   * writes nothing.
   */
  private boolean isCurrent(KeyEntry now) {
    if (past.unitsAt(window.top, type).entry.exists() != now.exists() && !place.isDryRun()) {
      throw new NotMergeableException();
    }
    return true;
  }

  private boolean takeWindow(Slice slice) {
    while (!window.runs.isEmpty()) {
      byte[] id = window.runs.firstKey();
      if (!slice.tryTakeRow(id.length)) {
        return false;
      }
      WriteRun run = requireNonNull(window.runs.remove(id));
      Units now = past.unitsAt(window.top, type);
      if (!isBuilt) {
        merge(id, run, now, slice);
      } else if (run.isWrittenLater() || run.hasUndo()) {
        catchUp(
            id,
            past.unitsAt(window.floor, type),
            now,
            () -> run.needsOlderWrites(past) && !run.hasUndo(),
            slice);
      }
    }
    return true;
  }

  private void merge(byte[] id, WriteRun run, Units now, Slice slice) {
    Unit is = now.get(id, slice);
    UnitRepair repair =
        run.exists() ? UnitRepair.of(past, type, id, run, now, is, window.top, slice) : null;
    Units source = repair == null ? null : repair.source();
    if (repair != null) {
      hasDamage |= repair.isSelected();
      hasRestored |= repair.isChange();
      hasSubtracted |= repair.isSubtracted();
      if (repair.conflict() != Cause.NONE) {
        countConflict(repair.conflict());
      }
    }
    if (repair != null && source != null) {
      hasUnits |= repair.unit() != null;
      set(repair.unit(), needsJournal() ? null : is, source, slice);
      return;
    }
    hasUnits |= is != null;
    if (needsJournal()) {
      set(is, null, now, slice); // A packed value was copied at the beginning.
    }
  }

  /**
   * Removes from the draft the units that clients have <i>unlinked</i>: cut off as a range, as a
   * stream's trim does. No journal names them, but their rows are still stored. Returns false if
   * the slice is used up.
   */
  private boolean takeUnlinked(KeyEntry entry, Slice slice) {
    byte[] end = type.firstLinkedId(entry);
    if (end.length == 0) {
      return true;
    }
    nextUnlinked = Units.max(nextUnlinked, type.firstLinkedId(past.unitsAt(top, type).entry));
    KeyPast.Version version = new KeyPast.Version(keyspace, entry);
    Units stored = Units.withUnlinked(keyspace, version, type);
    Units now = new Units(keyspace, version, type);
    while (Arrays.compareUnsigned(nextUnlinked, end) < 0) {
      List<byte[]> page = stored.ids(nextUnlinked, end, capacity());
      for (byte[] id : page) {
        if (!slice.tryTakeRow(id.length)) {
          return false;
        }
        if (!journals().contains(place.job().id(), place.number(), id)) {
          catchUp(id, stored, now, () -> false, slice);
        }
        nextUnlinked = KeyLayout.after(id);
      }
      nextUnlinked = page.isEmpty() ? end : nextUnlinked;
    }
    return true;
  }

  private boolean takeJournal(KeyEntry entry, Slice slice) {
    Units now = new Units(keyspace, new KeyPast.Version(keyspace, entry), type);
    long job = place.job().id();
    List<ElementJournals.Written> page;
    do {
      page = journals().first(job, place.number(), capacity());
      for (ElementJournals.Written each : page) {
        if (!slice.tryTakeRow(each.id().length)) {
          return false;
        }
        Keyspace then = keyspace.at(each.revision() - 1, 0);
        catchUp(
            each.id(),
            Units.withUnlinked(keyspace, new KeyPast.Version(then, entry), type),
            now,
            () -> isOnlyIncremented(each, slice),
            slice);
        journals().remove(job, place.number(), each.id());
      }
    } while (!page.isEmpty());
    return true;
  }

  private boolean isOnlyIncremented(ElementJournals.Written unit, Slice slice) {
    byte[] rawKey = Units.rawKey(type, objectId, unit.id());
    long youngerBorn = Past.Versions.ALIVE;
    try (Past.Versions versions =
        keyspace
            .history()
            .past()
            .versions(rawKey, unit.revision() - 1, keyspace.history().lastRevision())) {
      while (youngerBorn >= unit.revision() && versions.next()) {
        slice.takeRows(1, 0);
        if (versions.died() != youngerBorn
            || (versions.born() >= unit.revision()
                && !past.recorded.isIncrement(versions.born(), Part.ofUnit(type, unit.id())))) {
          return false;
        }
        youngerBorn = versions.born();
      }
    }
    return youngerBorn <= unit.revision();
  }

  /**
   * Copies a unit to the draft that a client has written during the merge. If the merge had
   * restored it, it is a conflict now, unless SUBTRACT can apply the client's increments to the
   * restored value.
   *
   * @param unwritten the key before the client's writes
   */
  private void catchUp(
      byte[] id, Units unwritten, Units now, BooleanSupplier isOnlyIncremented, Slice slice) {
    Unit drafted = new Units(keyspace, new KeyPast.Version(keyspace, draft), type).get(id, slice);
    Unit is = now.get(id, slice);
    boolean isSettled = !past.rules.needsProof() && Unit.isSame(drafted, is);
    if (!isSettled && !Unit.isSame(drafted, unwritten.get(id, slice))) {
      Unit sum =
          past.subtracts() && isOnlyIncremented.getAsBoolean()
              ? Increments.withInteger(
                  type,
                  is,
                  Increments.shift(
                      Increments.integerIn(type, drafted),
                      Increments.integerIn(type, unwritten.get(id, 0, slice)),
                      Increments.integerIn(type, is)))
              : null;
      if (sum == null) {
        countConflict(Cause.AMENDED);
      } else {
        hasSubtracted = true;
        is = sum;
      }
    }
    set(is, drafted, now, slice);
  }

  /**
   * @param unit the new value, or null to remove the unit
   * @param drafted the value in the draft, or null
   */
  private void set(@Nullable Unit unit, @Nullable Unit drafted, Units source, Slice slice) {
    if (place.isDryRun()) {
      return;
    }
    long bytes = keyspace.command().writes().bytes();
    if (unit != null) {
      if (!type.putUnit(keyspace, draft, unit, source.keyspace, source.entry)) {
        throw new NotMergeableException();
      }
    } else if (drafted != null) {
      type.removeUnit(keyspace, draft, drafted);
    }
    slice.takeRows(0, Math.max(0, keyspace.command().writes().bytes() - bytes));
  }

  @Override
  public void apply(KeyEntry before) {
    KeyEntry now = keyspace.find(past.key);
    now.detach();
    type.finishDraft(keyspace, draft, before, now);
    if (draft.exists() && !keyspace.clock().isDue(draft.goneAt())) {
      draft.setExpiry(now.expiry());
      keyspace.writer().adopt(draft, draft.objectId(), 0, now);
      draft.setAbsent();
    } else {
      keyspace.writer().remove(now);
    }
  }

  @Override
  public void close() {
    if (isWatching) {
      journals().unwatch(place.job().id(), place.number());
    }
    if (draft.hasElementRows()) {
      place.job().drop(draft.objectId());
    }
  }
}
