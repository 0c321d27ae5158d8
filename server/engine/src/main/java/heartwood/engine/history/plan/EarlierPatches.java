package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.KeyHistory;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.KeyRecord;
import heartwood.engine.history.patch.PatchRecord;
import heartwood.engine.history.patch.PatchRecords;
import heartwood.engine.history.patch.Runs;
import heartwood.engine.history.patch.WriteDecision;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * What earlier undos have done to one key, from their records. The fold starts at the oldest write
 * that they name, and obeys them. So repeating, widening and overlapping undos need no rules of
 * their own. Confined to the thread of its keyspace, valid within one command.
 *
 * <pre>
 *   an earlier patch that             its write           the writes in its record
 *   this undo selects                 is left out         stand again
 *   a later one has taken back        is left out         stand again
 *   is ordinary, or lacks history     is like a REWIND    stand, and cannot be selected
 *   is none of these: it is live      see Fold.rejoin     are left out or scaled again
 * </pre>
 */
final class EarlierPatches {
  private record Open(long revision, KeyRecord record, Runs.Reader decisions) {}

  /** The fold reads the writes after this revision. */
  final long start;

  /** The patches that this undo takes back. */
  final List<Long> withdrawn = new ArrayList<>();

  /** The revisions of the live patches that the fold has not passed yet. */
  private final NavigableSet<Long> livePatches = new TreeSet<>();

  private final Map<Long, PatchRecord.Entry> entries = new HashMap<>();
  private final Set<Long> takenBack = new HashSet<>();

  /** The live patches whose records name a write, the newest first. */
  private final List<Open> live = new ArrayList<>();

  private final List<Runs.Reader> ordinary = new ArrayList<>();

  /** The last patch whose oldest write has left the history, or 0. */
  private long cutRevision;

  private boolean withdrawsBeforeLivePatch;

  EarlierPatches(Keyspace present, PatchRecords records, Selection selection, byte[] key) {
    long hash = PatchRecord.hashOf(key);
    long oldest = selection.toRevision();
    for (int i = 0; i < records.after(oldest).size(); i++) {
      PatchRecord patch = records.after(oldest).get(i);
      if (!patch.has(hash)) {
        continue;
      }
      PatchRecord.Entry entry = patch.entryOf(present, hash);
      KeyRecord record = entry.record();
      present.meter().collect(record.runs().capacity());
      entries.put(patch.revision, entry);
      if (selection.takes(patch)) {
        withdrawn.add(patch.revision);
        withdrawsBeforeLivePatch |= !livePatches.isEmpty();
      } else if (!takenBack.contains(patch.revision)) {
        takenBack.addAll(record.withdrawn());
        if (!entry.elements().isEmpty() && selection.policy() != UndoScope.Policy.RESTORE) {
          continue; // A ListFold follows these edits, so their writes may be selected again.
        }
        if (record.isOrdinary() || !entry.elements().isEmpty()) {
          ordinary.addAll(record.isUnfinished() ? List.of() : List.of(record.decisions()));
        } else if (record.oldestRevision() < new KeyHistory(present, key).horizon()) {
          ordinary.add(record.decisions());
          cutRevision = Math.max(cutRevision, patch.revision);
        } else {
          if (record.runs().hasRemaining() || !record.withdrawn().isEmpty()) {
            live.add(new Open(patch.revision, record, record.decisions()));
          }
          livePatches.add(patch.revision);
          oldest = Math.min(oldest, record.oldestRevision());
        }
      }
    }
    start = oldest;
  }

  /** Null unless the revision is a patch of this key. */
  PatchRecord.@Nullable Entry entryAt(long revision) {
    return entries.get(revision);
  }

  /** The revisions whose whole value a patch has restored. */
  LongStream restoredRevisions() {
    return entries.values().stream()
        .mapToLong(PatchRecord.Entry::base)
        .filter(base -> base > KeyPatch.NOTHING);
  }

  /** Whether a revision is a patch that has edited a list, and that no undo takes back. */
  boolean isStandingListEdit(long revision) {
    PatchRecord.Entry entry = entries.get(revision);
    return entry != null
        && !entry.elements().isEmpty()
        && !takenBack.contains(revision)
        && !withdrawn.contains(revision);
  }

  boolean hasLivePatch() {
    return !livePatches.isEmpty();
  }

  /** Whether a patch that is taken back may have mattered to a later one, in any part. */
  boolean withdrawsBeforeLivePatch() {
    return withdrawsBeforeLivePatch;
  }

  /** Whether a live patch has taken a whole write back, without any conflict. */
  boolean hasTakenBack(long revision) {
    return live.stream()
        .map(Open::record)
        .anyMatch(
            each ->
                !each.isUnfinished()
                    && !each.hasConflict()
                    && WriteDecision.WHOLE.equals(each.decisions().at(revision)));
  }

  boolean readsText() {
    return live.stream().anyMatch(each -> each.record.readsText());
  }

  /**
   * Whether the value at a write may hold damage that an undo has taken back, although its record
   * cannot be obeyed.
   */
  boolean isBeforeCut(long revision) {
    return revision < cutRevision;
  }

  /**
   * Whether this undo may select a write. The following methods must be asked in ascending order.
   */
  boolean maySelect(long revision) {
    return withdrawn.contains(revision)
        || !(takenBack.contains(revision)
            || livePatches.contains(revision)
            || ordinary.stream().anyMatch(each -> each.at(revision) != null));
  }

  /**
   * Passes the live patches before a revision, which have changed nothing in the key. Returns
   * whether one of them {@link #isComplete}.
   */
  boolean passPatchesBefore(long revision) {
    Set<Long> passed = livePatches.headSet(revision);
    boolean isAnyComplete = !passed.isEmpty() && passed.stream().anyMatch(this::isComplete);
    passed.clear();
    return isAnyComplete;
  }

  /**
   * Whether the real value after a live patch has the effect of all records on the writes so far.
   */
  boolean isComplete(long patch) {
    return !requireNonNull(entries.get(patch)).record().isStep()
        && live.stream()
            .noneMatch(each -> each.revision > patch && each.record.oldestRevision() < patch);
  }

  /** Passes a write, and returns whether it is a live patch. */
  boolean passPatchAt(long revision) {
    return livePatches.remove(revision);
  }

  Obeyed obeyedAt(long revision) {
    Obeyed obeyed = Obeyed.NOTHING;
    for (Open each : live) {
      WriteDecision decision = each.decisions.at(revision);
      obeyed = decision == null ? obeyed : obeyed.thenOlder(each.record, decision);
    }
    return obeyed;
  }
}
