package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.ChangedMembers;
import heartwood.engine.history.rewind.MemberEdits;
import heartwood.engine.history.rewind.NotMergeableException;
import heartwood.engine.history.rewind.Units;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges a few fields or members of a key in place, so that the cost does not depend on the key's
 * size. Only reading their history takes slices. The job's last revision judges the members, and
 * writes those that change. Confined to the thread of its keyspace, valid within one revision.
 */
final class SparseMerge extends PartMerge {
  private final UndoneKey past;
  private final MemberType type;
  private final boolean isDryRun;
  private final UnitTrace trace;

  /**
   * Traces the writes that have arrived since {@link #trace} began; null until that is complete.
   * The writes up to its {@code floor} are already in the runs of {@link #trace}.
   */
  private @Nullable UnitTrace later;

  private @Nullable MemberEdits edits;

  SparseMerge(UndoneKey past, MemberType type, boolean isDryRun, Set<byte[]> ids) {
    this(past, type, isDryRun, UnitTrace.ofSome(past, past.keyspace.history().lastRevision(), ids));
  }

  /**
   * Resumes a stored merge. The caller has read the code of its type, which is negated to mark this
   * class.
   */
  SparseMerge(UndoneKey past, MemberType type, boolean isDryRun, ByteBuffer in) {
    this(past, type, isDryRun, UnitTrace.decode(in));
    later = StateWriter.flagIn(in) ? UnitTrace.decode(in) : null;
  }

  private SparseMerge(UndoneKey past, MemberType type, boolean isDryRun, UnitTrace trace) {
    this.past = past;
    this.type = type;
    this.isDryRun = isDryRun;
    this.trace = trace;
  }

  /** The ids of all members that a merge may have to change; null if they are many or unknown. */
  static @Nullable Set<byte[]> idsOf(UndoneKey past, WriteRun key, MemberType type, Slice slice) {
    if (!past.rules.editsInPlace() || past.revivedUntilMillis != 0 || past.scope.renews()) {
      return null;
    }
    List<byte[]> names = past.scope.hasParts() ? past.scope.parts().fieldNames() : null;
    if (names != null) {
      Set<byte[]> ids = new TreeSet<>(Arrays::compareUnsigned);
      names.forEach(name -> ids.add(Units.idOf(past.keyspace, type, name)));
      return ids;
    }
    KeyEntry now = past.keyspace.find(past.key);
    now.detach();
    return ChangedMembers.find(
        past.keyspace,
        now,
        past.start,
        key.after(),
        each -> !past.scope.isSelective() || past.isBadWrite(each),
        slice);
  }

  @Override
  public void save(StateWriter out) {
    trace.encode(out.number(-type.code()));
    out.flag(later != null);
    if (later != null) {
      later.encode(out);
    }
  }

  @Override
  public boolean advance(Slice slice) {
    if (edits != null) {
      return true;
    }
    if (!trace.advance(past, type, slice) || !(isDryRun || catchUp(slice))) {
      return false;
    }
    judge(isDryRun ? trace.top : past.keyspace.history().lastRevision(), slice);
    return true;
  }

  private boolean catchUp(Slice slice) {
    UnitTrace window = later != null ? later : trace.since(past);
    for (; window.floor < past.keyspace.history().lastRevision(); window = window.since(past)) {
      later = window;
      if (!window.advance(past, type, slice)) {
        return false;
      }
      window.runs.forEach(
          (id, run) -> {
            if (run.isWrittenLater() || run.hasUndo()) {
              requireNonNull(trace.runs.get(id))
                  .onLaterWrite(() -> run.needsOlderWrites(past) && !run.hasUndo());
            }
          });
    }
    later = window;
    return true;
  }

  private void judge(long top, Slice slice) {
    Units now = past.unitsAt(top, type);
    if (!isDryRun && now.entry.exists() != past.keyspace.find(past.key).exists()) {
      throw new NotMergeableException(); // The key has expired.
    }
    MemberEdits found = new MemberEdits(past.keyspace, type);
    for (Map.Entry<byte[], WriteRun> each : trace.runs.entrySet()) {
      if (each.getValue().exists()) {
        Unit is = now.get(each.getKey(), slice);
        UnitRepair repair =
            UnitRepair.of(past, type, each.getKey(), each.getValue(), now, is, top, slice);
        hasDamage |= repair.isSelected();
        hasSubtracted |= repair.isSubtracted();
        conflicts += repair.conflict() == Cause.NONE ? 0 : 1;
        cause = cause.and(repair.conflict());
        if (repair.isChange() && !found.tryAdd(is, repair.unit())) {
          throw new NotMergeableException();
        }
      }
    }
    edits = found;
  }

  @Override
  public boolean hasRestored() {
    return !requireNonNull(edits).isEmpty();
  }

  @Override
  public boolean deletesKey() {
    KeyEntry now = past.keyspace.find(past.key);
    return now.exists()
        && requireNonNull(edits).wouldEmpty(type.shownSize(past.keyspace, past.key, now.size()));
  }

  @Override
  public boolean isInPlace() {
    return true;
  }

  @Override
  public void apply(KeyEntry before) {
    requireNonNull(edits).applyTo(past.keyspace.find(past.key));
  }

  @Override
  public boolean isBuilt() {
    return later != null;
  }
}
