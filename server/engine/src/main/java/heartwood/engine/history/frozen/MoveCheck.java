package heartwood.engine.history.frozen;

import heartwood.engine.history.ChangeId;
import heartwood.engine.history.ChangeScan;
import heartwood.engine.history.StateWriter;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Namespaces;
import heartwood.engine.keyspace.author.WriteMark;
import heartwood.engine.keyspace.limit.ForbiddenKeyException;
import heartwood.engine.keyspace.limit.Slice;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds out, in slices, whether data that a <i>bad</i> write (one to undo) moved into a key must
 * stay there. After a bad {@code LMOVE source target}, the undo may remove the element from the
 * target only if it also restores the source. Otherwise the target has the only copy. Confined to
 * one thread.
 *
 * <p>A source may be on another page of the undo, so it is judged here by a dry run. A source may
 * itself be the target of a move, so this is a breadth-first search. History does not pair the keys
 * of a revision: each of its sources counts for each of its targets.
 */
final class MoveCheck {
  private static final long NONE = 0;

  /** Limits the names of the sources, which each slice stores. With more, the moved data stays. */
  private static final int MAX_BYTES = 256 << 10;

  private static final int SOURCE_BYTES = 16;

  /** The rows that a slice is charged for beginning the dry run of a source. */
  private static final int SOURCE_ROWS = 10;

  private record Source(int database, ByteBuffer key) {}

  private final UndoneKey target;
  private final KnownMoves known;
  private final long generation;
  private final Set<Source> seen = new LinkedHashSet<>();

  /** The sources that are not finished yet. The first one is being worked on. */
  private final Deque<Source> waiting = new ArrayDeque<>();

  private long bytes;

  /** The target's writes after this revision have been searched for moves. */
  private long targetRevision;

  /** The revision of the move into the target whose sources are being checked. */
  private long targetMove = NONE;

  /**
   * The first waiting source's writes after this revision have been searched for moves; {@link
   * #NONE} until its dry run has ended.
   */
  private long sourceRevision = NONE;

  private @Nullable KeyUndo judge;

  /** The revision whose sources are being listed, and how many of its changes are done. */
  private long move = NONE;

  private long listedCount;
  private boolean isSource;
  private boolean isTarget;
  private boolean mustStay;

  MoveCheck(UndoneKey target, KnownMoves known) {
    this.target = target;
    this.known = known;
    generation = known.generation();
    targetRevision = target.scope.untilRevision();
  }

  MoveCheck(UndoneKey target, KnownMoves known, ByteBuffer in) {
    this.target = target;
    this.known = known;
    generation = in.getLong();
    targetRevision = in.getLong();
    targetMove = in.getLong();
    sourceRevision = in.getLong();
    move = in.getLong();
    listedCount = in.getLong();
    isSource = StateWriter.flagIn(in);
    isTarget = StateWriter.flagIn(in);
    mustStay = StateWriter.flagIn(in);
    for (long count = in.getLong(); count > 0; count--) {
      add(in.getInt(), StateWriter.bytesIn(in));
    }
    for (long count = in.getLong(); waiting.size() > count; ) {
      waiting.remove();
    }
    if (StateWriter.flagIn(in)) {
      ByteBuffer stored = ByteBuffer.wrap(StateWriter.bytesIn(in));
      atSource(source -> judge = new KeyUndo(source, UnitMerge.Place.NOWHERE, null, stored));
    }
  }

  void encode(StateWriter out) {
    out.number(generation).number(targetRevision).number(targetMove).number(sourceRevision);
    out.number(move).number(listedCount).flag(isSource).flag(isTarget).flag(mustStay);
    out.number(seen.size());
    seen.forEach(each -> out.count(each.database()).bytes(KeyLayout.bytes(each.key())));
    out.number(waiting.size()).flag(judge != null);
    if (judge != null) {
      StateWriter stored = new StateWriter();
      judge.save(stored);
      out.bytes(KeyLayout.bytes(stored.toBuffer()));
    }
  }

  boolean mustStay() {
    return mustStay;
  }

  /** Whether a bad write has also moved data out of the target. */
  boolean isSource() {
    return isSource;
  }

  /** Whether a client may have written a source since this check judged it. */
  boolean isStale() {
    return isTarget && !mustStay && generation != known.generation();
  }

  /** Returns false if the slice is used up before the answer is known. */
  boolean advance(Slice slice) {
    while (!mustStay && (targetMove != NONE || targetRevision > target.start)) {
      if (slice.isUsedUp()) {
        return false;
      } else if (move != NONE) {
        listSources(slice);
      } else if (!waiting.isEmpty()) {
        atSource(source -> search(source, slice));
      } else if (targetMove != NONE) {
        endTargetMove();
      } else {
        beginTargetMove(slice);
      }
    }
    endTargetMove();
    forgetSources();
    return true;
  }

  private void beginTargetMove(Slice slice) {
    targetRevision = findMove(target, targetRevision, slice);
    isTarget |= move != NONE;
    Boolean result = known.mustStay(move);
    if (result != null) {
      mustStay = result;
      move = NONE;
    }
    targetMove = move;
    if (bytes > MAX_BYTES / 2) {
      forgetSources();
    }
  }

  private void endTargetMove() {
    if (targetMove != NONE && generation == known.generation()) {
      known.put(targetMove, mustStay);
    }
    targetMove = NONE;
  }

  private void forgetSources() {
    seen.clear();
    waiting.clear();
    judge = null;
    bytes = 0;
  }

  /**
   * Walks back to the next bad write that moved data into a key, and sets {@link #move} to it.
   * Returns the revision at which to go on.
   */
  private long findMove(UndoneKey key, long from, Slice slice) {
    long[] next = {from};
    listedCount = 0;
    boolean isWhole =
        key.walk(
            key.start,
            from,
            (newer, older) -> {
              if (!slice.tryTakeRow(0)) {
                return false;
              }
              long revision = newer.revision();
              next[0] = revision - 1;
              if (revision != targetMove && key.isDamage(revision)) {
                WriteMark mark = key.recorded.markOf(revision);
                key.recorded.charge(slice);
                isSource |= key == target && mark.isSource();
                move = mark.isTarget() ? revision : NONE;
              }
              return move == NONE;
            });
    return isWhole ? key.start : next[0];
  }

  private void listSources(Slice slice) {
    try (ChangeScan changes =
        new ChangeScan(target.keyspace, new ChangeId(move, listedCount), move)) {
      for (; !mustStay && changes.next(); listedCount++) {
        if (!slice.tryTakeRow(0)) {
          return;
        }
        if (!changes.isReset()
            && KeyPast.markIn(changes.markedOperation(), target.operations).isSource()) {
          add(changes.database(), changes.key());
          mustStay =
              bytes > MAX_BYTES
                  // History lists only the last command on the source. If that is not selected, the
                  // source may not be restored.
                  || !target.scope.selector().takesCommand(changes.operation())
                  || changes.isTruncated()
                  || changes.database() == Namespaces.NO_DATABASE;
        }
      }
    }
    move = NONE;
  }

  private void add(int database, byte[] key) {
    Source source = new Source(database, ByteBuffer.wrap(key));
    if (seen.add(source)) {
      waiting.add(source);
      bytes += SOURCE_BYTES + key.length;
    }
  }

  private void search(UndoneKey source, Slice slice) {
    if (sourceRevision != NONE) {
      sourceRevision = findMove(source, sourceRevision, slice);
      if (sourceRevision <= source.start) {
        sourceRevision = NONE;
        waiting.remove();
      }
    } else if (judge == null) {
      slice.takeRows(SOURCE_ROWS, 0);
      judge = new KeyUndo(source, UnitMerge.Place.NOWHERE, null);
    } else if (judge.advance(slice)) {
      mustStay =
          !judge.restoresAllUnits()
              || (judge.hasWork() && source.scope.leavesOut(source.key, source.keyspace));
      judge = null;
      sourceRevision = source.scope.untilRevision();
    }
  }

  /**
   * Works on the first waiting source, in its database. If its history cannot be read, the moved
   * data must stay.
   */
  private void atSource(Consumer<UndoneKey> work) {
    Keyspace keyspace = target.keyspace;
    Source source = waiting.element();
    int database = keyspace.databases().selected();
    long collectedBytes = keyspace.meter().collectedBytes();
    keyspace.databases().select(source.database());
    try {
      work.accept(
          new UndoneKey(
              keyspace,
              target.scope,
              target.operations,
              KeyLayout.bytes(source.key()),
              target.records));
    } catch (BelowFloorException | ForbiddenKeyException e) {
      mustStay = true;
    } finally {
      keyspace.databases().select(database);
      keyspace.meter().dropCollectedSince(collectedBytes);
    }
  }
}
