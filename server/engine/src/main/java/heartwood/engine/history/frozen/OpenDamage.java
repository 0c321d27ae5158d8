package heartwood.engine.history.frozen;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the <i>open</i> part of a key's history: the part with bad writes (those that this undo
 * selects) which no earlier undo has repaired. A selective undo reads only that part. It works in
 * slices, and is confined to one thread.
 *
 * <pre>
 *   good   flush   undo   bad   good   undo   good   bad   bad
 *          └─ closed ─┘   └─── closed ────┘        │ └ open ─┘
 *                                                start
 * </pre>
 *
 * <p>An undo <i>removes</i> the writes that it takes if it writes the key, leaves no conflict in
 * it, and is not taken back. The {@link #start} is the last revision at which the key's value holds
 * no bad write, and no write that a later undo took. This class reads the key's writes from the
 * newest to the oldest, and moves the start below each such write that was not removed by then.
 */
final class OpenDamage {
  /** Limits {@link #undos}, which each slice stores. Older undos are ignored. */
  private static final int MAX_UNDOS = 64;

  private static final long NEVER = Long.MAX_VALUE;

  private final UndoneKey past;

  /** The revisions of the undos read so far that removed their writes, the newest first. */
  private final List<Long> undos = new ArrayList<>();

  /** The walk has read the events after this revision. */
  private long revision;

  private long start;

  /** Whether a bad write was found that no undo has removed. */
  private boolean exists;

  /** The revision of the newest bad write, or 0. */
  private long lastDamage;

  /** The last undo before the newest bad write, or 0; and the oldest bad write after that undo. */
  private long lastUndo;

  private long firstNewDamage;

  /** The newest write that is good, moved data, or is only partly selected; or 0. */
  private long lastOther;

  /** The newest good write of a client that no undo has removed, or 0. */
  private long lastKept;

  /**
   * An undo with RESTORE may have dropped the writes after this revision, including those of other
   * undos.
   */
  private long droppedAfter = NEVER;

  /** Reads the writes after {@link UndoneKey#start}, up to the revision {@code top}. */
  OpenDamage(UndoneKey past, long top) {
    this.past = past;
    revision = top;
    start = top;
  }

  OpenDamage(UndoneKey past, ByteBuffer in) {
    this.past = past;
    revision = in.getLong();
    start = in.getLong();
    exists = StateWriter.flagIn(in);
    lastDamage = in.getLong();
    lastUndo = in.getLong();
    firstNewDamage = in.getLong();
    lastOther = in.getLong();
    lastKept = in.getLong();
    droppedAfter = in.getLong();
    for (int count = in.get(); count > 0; count--) {
      undos.add(in.getLong());
    }
  }

  void encode(StateWriter out) {
    out.number(revision).number(start).flag(exists).number(lastDamage).number(lastUndo);
    out.number(firstNewDamage)
        .number(lastOther)
        .number(lastKept)
        .number(droppedAfter)
        .flags(undos.size());
    undos.forEach(out::number);
  }

  /** Returns false if the slice is used up before the start is known. */
  boolean advance(Slice slice) {
    while (revision > past.start) {
      if (past.walk(past.start, revision, (newer, older) -> take(newer, older, slice))) {
        revision = past.start;
      } else if (slice.isUsedUp()) {
        return false;
      }
    }
    return true;
  }

  /** Processes the next older event. Returns whether the walk goes on. */
  private boolean take(HistoryEvent newer, HistoryEvent older, Slice slice) {
    if (!slice.tryTakeRow(0)) {
      return false;
    }
    revision = newer.revision() - 1;
    if (past.isWrite(newer, older)) {
      onWrite(newer.revision());
    }
    past.recorded.charge(slice);
    return revision > past.start;
  }

  private void onWrite(long written) {
    WriteMark mark = past.recorded.markOf(written);
    boolean isDamage = past.isIn(past.scope, written);
    UndoScope undo = past.undos.scopeOf(written);
    long removedAt = removalOf(written);
    if (removedAt > start && (isDamage || past.undos.haveTakenAfter(start, written))) {
      start = written - 1;
      exists |= isDamage;
    }
    if (!isDamage || mark.isSource() || mark.isTarget() || past.isPartlySelected(written)) {
      lastOther = Math.max(lastOther, written);
    }
    if (isDamage) {
      onDamage(written);
      lastKept = past.isPartlySelected(written) ? Math.max(lastKept, written) : lastKept;
    } else if (removedAt == NEVER) {
      onGoodWrite(written, mark, undo);
    }
    if (undo != null
        && undo.policy() == UndoScope.Policy.RESTORE
        && !past.undos.isFinished(written)) {
      droppedAfter = Math.min(droppedAfter, undo.toRevision());
    }
  }

  private void onDamage(long written) {
    if (lastDamage == 0) {
      lastDamage = written;
      lastUndo = past.undos.lastBefore(written);
    }
    firstNewDamage = written > lastUndo ? written : firstNewDamage;
  }

  private void onGoodWrite(long written, WriteMark mark, @Nullable UndoScope undo) {
    boolean counts = written <= droppedAfter && !past.undos.haveTakenAfter(written, written);
    if (undo != null && !undo.isOnlyRewound() && counts) {
      if (undos.size() < MAX_UNDOS && past.undos.isFinished(written)) {
        undos.add(written);
      }
      return;
    }
    lastKept = Math.max(lastKept, written);
    if (exists && undo == null && mark.replacesKey() && counts) {
      // This good write replaced the whole key, so older writes do not matter.
      revision = past.start;
    }
  }

  /** The revision of the oldest undo that removed a write, or {@link #NEVER}. */
  private long removalOf(long written) {
    long removedAt = NEVER;
    for (long undo : undos) {
      removedAt = past.isIn(requireNonNull(past.undos.scopeOf(undo)), written) ? undo : removedAt;
    }
    return removedAt;
  }

  // After advance has returned true.

  long start() {
    return start;
  }

  long lastDamage() {
    return lastDamage;
  }

  /**
   * Whether all writes after the start are bad or were removed, so that the key can simply get its
   * value at the start.
   */
  boolean isAllSinceStart() {
    return exists && lastKept <= start && start >= past.scope.toRevision();
  }

  /**
   * The revision to go back to if the older bad writes cannot be undone; or 0. Take a bad write, a
   * good one, an undo that leaves a conflict, and another bad write. The fallback is the revision
   * before that last write. There is none if a good write or a move has followed it.
   */
  long fallback() {
    return lastUndo > start && lastOther < firstNewDamage ? firstNewDamage - 1 : 0;
  }
}
