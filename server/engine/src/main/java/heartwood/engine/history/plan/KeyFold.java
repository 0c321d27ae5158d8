package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.patch.PatchRecords;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Reads the history of one key into a {@link Fold}, and notes what ties the key to others. Confined
 * to the thread of its keyspace, valid within one command.
 */
final class KeyFold {
  /** The selected revisions that moved data into the key, since its last replacement. */
  final List<Long> movesIn = new ArrayList<>();

  /** The selected revisions that may have moved data out of it. */
  private final NavigableSet<Long> movesOut = new TreeSet<>();

  /** The last write at which the fold gave up on anything. */
  private long givenUpRevision;

  /** Whether a selected write has deleted the key, and a client has created it again. */
  boolean isCreatedAgain;

  private final Keyspace present;
  private final Selection selection;
  private final byte[] key;
  private final EarlierPatches earlier;
  private final boolean readsText;
  private final LongConsumer onSelected;

  /** Both are null until the first write that this undo or an earlier one has selected. */
  private @Nullable Fold fold;

  private @Nullable ListFold list;
  private boolean isDeleted;
  private boolean isSelectedBeforeCut;

  /** Whether the selection has a write that an earlier undo keeps from being selected again. */
  private boolean hasSettledWrite;

  /**
   * @throws BelowFloorException if the key's history does not reach back to the interval
   */
  KeyFold(
      Keyspace present,
      PatchRecords records,
      Selection selection,
      Verb.Table verbs,
      byte[] key,
      LongConsumer onSelected) {
    this.onSelected = onSelected;
    this.present = present;
    this.selection = selection;
    this.key = key;
    earlier = new EarlierPatches(present, records, selection, key);
    readsText = !selection.parts().paths().isEmpty() || earlier.readsText();
    try (WriteReader writes = new WriteReader(present, key, verbs, earlier.start, readsText)) {
      if (selection.keys().test(key)) {
        writes.readTo(selection.untilRevision(), this::take);
      }
      if (hasSelected() || (selection.keys().test(key) && earlier.withdrawsBeforeLivePatch())) {
        writes.readTo(present.history().lastRevision(), this::take);
        passPatchesBefore(Long.MAX_VALUE);
      }
    }
  }

  private boolean hasSelected() {
    return fold != null && fold.hasSelected();
  }

  private void take(Write write) {
    passPatchesBefore(write.revision);
    boolean isInSelection = selection.matches(write) && !write.isSweep();
    boolean isMatch = isInSelection && earlier.maySelect(write.revision);
    hasSettledWrite |= isInSelection && !isMatch && !write.isRewind();
    write.isWithdrawn = earlier.withdrawn.contains(write.revision);
    Obeyed obeyed = earlier.obeyedAt(write.revision);
    if (earlier.passPatchAt(write.revision)) {
      if (fold != null) {
        fold.takePatch(write, earlier.isComplete(write.revision));
      }
      if (list != null) {
        list.take(write, false, earlier.entryAt(write.revision));
        list = requireNonNull(fold).isSettled() ? null : list;
      }
    } else if (fold != null || isMatch || !obeyed.isEmpty()) {
      fold = fold == null ? new Fold(selection, earlier, write) : fold;
      take(fold, write, isMatch, obeyed);
    }
  }

  private void passPatchesBefore(long revision) {
    if (earlier.passPatchesBefore(revision) && fold != null) {
      fold.passPatch();
    }
  }

  private void take(Fold started, Write write, boolean isMatch, Obeyed obeyed) {
    boolean isOfList =
        write.stored.type() instanceof QueueType || write.newer.type() instanceof QueueType;
    if (list == null && isMatch && isOfList && selection.takesAllOf(write) && started.isSettled()) {
      list = new ListFold(selection, write.older(), earlier.restoredRevisions());
    }
    long unprovenCount = started.unprovenCount();
    Selection.Share share = started.take(write, isMatch, obeyed);
    if (list != null && share == Selection.Share.SOME) {
      list.giveUp();
    } else if (list != null) {
      list.take(write, share == Selection.Share.ALL, earlier.entryAt(write.revision));
    }
    if (list != null
        && list.isSettled()
        && earlier.isStandingListEdit(write.revision)
        && started.tryAcceptList(write)) {
      list = null;
    }
    if (share != Selection.Share.NONE) {
      onSelected.accept(write.revision);
    }
    isSelectedBeforeCut |= share != Selection.Share.NONE && earlier.isBeforeCut(write.revision);
    if (share != Selection.Share.NONE || obeyed.isEmpty()) {
      noteTies(write, share != Selection.Share.NONE);
    }
    if (started.unprovenCount() != unprovenCount) {
      givenUpRevision = write.revision;
    }
  }

  private void noteTies(Write write, boolean isSelected) {
    isCreatedAgain |= isDeleted && write.newer.exists() && !write.isRewind();
    isDeleted = !write.newer.exists() && (isDeleted || (isSelected && write.older().exists()));
    if (!isSelected && write.mark().replacesKey() && !write.isRewind()) {
      movesIn.clear();
      list = null;
    } else if (isSelected) {
      if (write.mark().isTarget() || (write.isReset() && write.newer.exists())) {
        movesIn.add(write.revision);
      }
      if (write.mark().isSource() || write.isReset()) {
        movesOut.add(write.revision);
      }
      present
          .meter()
          .requireFree((long) PartId.OVERHEAD_BYTES * (movesIn.size() + movesOut.size()));
    }
  }

  /**
   * The plan, whatever becomes of the sources of moves. It may be asked for once.
   *
   * @param obstacle says why a list must not get these elements back, or returns null
   */
  Plan finish(Function<Collection<ListFold.Loss>, @Nullable Reason> obstacle) {
    Plan plan = fold != null && hasSelected() ? fold.finish() : Plan.unchanged(now(), selection);
    plan.reading =
        new Plan.Reading(
            earlier.start,
            readsText,
            earlier.withdrawn,
            hasSelected() || hasSettledWrite,
            isCreatedAgain);
    ListFold elements = list;
    if (elements != null) {
      elements.improve(plan, now(), () -> obstacle.apply(elements.losses()));
    }
    if (isSelectedBeforeCut) {
      plan.leaveKey(Reason.REWOUND);
    }
    return plan;
  }

  /**
   * Tests whether this key gets or has the data of a move back, unless a later write replaced it.
   */
  LongPredicate returnedMoves(Plan plan) {
    Set<Long> moves = plan.reason() == null ? movesOut : movesOut.tailSet(givenUpRevision, false);
    boolean keepsData = plan.keepsFoldedData();
    return move -> (keepsData && moves.contains(move)) || earlier.hasTakenBack(move);
  }

  private Version now() {
    long revision = present.history().lastRevision();
    KeyEntry entry = present.find(key);
    return Version.of(present, key, revision, HistoryEvent.of(revision, entry));
  }
}
