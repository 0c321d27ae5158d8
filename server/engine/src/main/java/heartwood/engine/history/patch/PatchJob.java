package heartwood.engine.history.patch;

import heartwood.engine.history.StateWriter;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Job;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The stored side of an undo that the leader plans: it pins the history that the plans read, and
 * applies their patches. The plans themselves are only in the leader's memory, so a new leader does
 * not go on. Confined to the thread of its keyspace, valid within one revision.
 *
 * <pre>
 *   head   00 │ 04 │ has a copy 1 │ reached keys 4 │ revision of the last patch 8
 * </pre>
 *
 * No job of a REWIND without a plan has the bit 04 in its second byte.
 */
public final class PatchJob {
  private static final short KIND = 4;

  private final Keyspace keyspace;
  private final Job job;
  private boolean hasStoredCopy;
  private @Nullable SlicedCopy copy;
  private int reachedCount;
  private long lastRevision;

  private PatchJob(Keyspace keyspace, Job job) {
    this.keyspace = keyspace;
    this.job = job;
  }

  /** Begins a job in this revision, and stores it. */
  public static void begin(Keyspace keyspace, long pinnedRevision, JobLimits limits) {
    new PatchJob(keyspace, Job.begin(keyspace, pinnedRevision, limits)).save();
  }

  /** Null if no job has this id, or if it is of another kind. */
  public static @Nullable PatchJob find(Keyspace keyspace, long id) {
    Job job = Job.find(keyspace, id);
    ByteBuffer in = job == null ? null : job.storedBytes();
    if (job == null || in == null || in.getShort() != KIND) {
      return null;
    }
    PatchJob found = new PatchJob(keyspace, job);
    found.hasStoredCopy = StateWriter.flagIn(in);
    found.copy = found.hasStoredCopy ? new SlicedCopy(job.part(0)) : null;
    found.reachedCount = in.getInt();
    found.lastRevision = in.getLong();
    return found;
  }

  /**
   * Patches the keys whose guards hold, in their order, until a copy has used up the slice. Returns
   * whether it has patched all.
   */
  public boolean apply(List<KeyPatch> patches, CommandKinds kinds) {
    Map<Long, KeyPatch> held = check(patches, kinds);
    PastValues values = new PastValues(keyspace);
    Slice slice = job.slice(0);
    List<KeyPatch> applied = new ArrayList<>();
    for (reachedCount = 0; reachedCount < patches.size(); reachedCount++) {
      KeyPatch patch = held.get(PatchRecord.hashOf(patches.get(reachedCount).key()));
      if (patch != null) {
        if (patch.changesKey() && !tryWrite(patch, kinds, values, slice)) {
          break;
        }
        applied.add(patch);
      }
    }
    if (!applied.isEmpty()) {
      PatchRecord.write(keyspace, job.id(), applied);
    }
    lastRevision = keyspace.context().revision();
    return applied.size() == patches.size();
  }

  /** All history is read before any key is written. A key's sources include theirs in turn. */
  private Map<Long, KeyPatch> check(List<KeyPatch> patches, CommandKinds kinds) {
    Guard guard = new Guard(keyspace, kinds, job.id());
    Map<Long, KeyPatch> held = new TreeMap<>();
    Set<Long> failed = new HashSet<>();
    for (KeyPatch patch : patches) {
      KeyPatch checked = guard.check(patch);
      if (checked == null) {
        failed.add(PatchRecord.hashOf(patch.key()));
      } else {
        held.put(PatchRecord.hashOf(patch.key()), checked);
      }
    }
    held.values().removeIf(patch -> patch.basis().sources().stream().anyMatch(failed::contains));
    return held;
  }

  private boolean tryWrite(KeyPatch patch, CommandKinds kinds, PastValues values, Slice slice) {
    PastValues.Value old =
        patch.base() > KeyPatch.NOTHING ? values.at(patch.base(), patch.key()) : null;
    SlicedCopy finished = null;
    if (old != null && old.entry().hasElementRows()) {
      if (copy == null || !copy.isOf(patch.base(), old.entry())) {
        dropCopy();
        copy = new SlicedCopy(keyspace, patch.base(), old.entry());
      }
      if (!copy.advance(keyspace, old, slice)) {
        return false;
      }
      finished = copy;
      copy = null;
    }
    new KeyPatcher(keyspace, values, patch).apply(kinds.rewind(), finished);
    return true;
  }

  private void dropCopy() {
    if (copy != null) {
      job.drop(copy.objectId);
    }
    copy = null;
  }

  /**
   * How many keys of the last patch it has dealt with. Each of them is patched, or its guard has
   * failed.
   */
  public int reachedCount() {
    return reachedCount;
  }

  /** Tests whether the last patch has acted on a key. */
  public Predicate<byte[]> patchedKeys() {
    PatchRecord record = PatchRecord.last(keyspace, lastRevision - 1, lastRevision);
    return key -> record != null && record.has(PatchRecord.hashOf(key));
  }

  public long pinnedRevision() {
    return job.pinnedRevision();
  }

  /** Stores the job for its next patch. */
  public void save() {
    if (copy != null) {
      job.savePart(0, copy.toPart());
    } else if (hasStoredCopy) {
      keyspace.writer().rows().deleteRow(KeyLayout.jobKey(job.id(), 0));
    }
    StateWriter out = new StateWriter().flags(0).flags(KIND).flag(copy != null);
    job.save(out.count(reachedCount).number(lastRevision).toBuffer(), true);
  }

  public void end() {
    dropCopy();
    job.end(hasStoredCopy ? 1 : 0);
  }
}
