package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.history.QueueType;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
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

  /** Both are null until the first selected write. */
  private @Nullable Fold fold;

  private @Nullable ListFold list;
  private boolean isDeleted;

  /**
   * @throws BelowFloorException if the key's history does not reach back to the interval
   */
  KeyFold(Keyspace present, Selection selection, Verb.Table verbs, byte[] key) {
    this.present = present;
    this.selection = selection;
    this.key = key;
    try (WriteReader writes = new WriteReader(present, key, verbs, selection)) {
      if (selection.keys().test(key)) {
        writes.readTo(selection.untilRevision(), this::take);
      }
      if (fold != null) {
        writes.readTo(present.history().lastRevision(), this::take);
      }
    }
  }

  private void take(Write write) {
    boolean isMatch = selection.matches(write) && !write.isSweep();
    if (fold == null && !isMatch) {
      return;
    }
    Fold started = fold == null ? new Fold(selection, write) : fold;
    boolean isOfList =
        write.stored.type() instanceof QueueType || write.newer.type() instanceof QueueType;
    if (list == null && isMatch && isOfList && selection.takesAllOf(write) && started.isSettled()) {
      list = new ListFold(selection, write.older());
    }
    fold = started;
    long unprovenCount = started.unprovenCount();
    Selection.Share share = started.take(write, isMatch);
    if (list != null && share == Selection.Share.SOME) {
      list.giveUp();
    } else if (list != null) {
      list.take(write, share == Selection.Share.ALL);
    }
    noteTies(write, share != Selection.Share.NONE);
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
   * @param areIdsReused tests the elements that a list would get back
   */
  Plan finish(Predicate<Collection<ListFold.Loss>> areIdsReused) {
    if (fold == null) {
      return Plan.unchanged(now());
    }
    Plan plan = fold.finish();
    ListFold elements = list;
    if (elements != null) {
      elements.improve(plan, now(), () -> areIdsReused.test(elements.losses()));
    }
    return plan;
  }

  /** The selected moves whose data this key's plan gets back, unless a later write replaced it. */
  Set<Long> returnedMoves(Plan plan) {
    if (!plan.keepsFoldedData()) {
      return Set.of();
    }
    return plan.reason() == null ? movesOut : movesOut.tailSet(givenUpRevision, false);
  }

  private Version now() {
    long revision = present.history().lastRevision();
    KeyEntry entry = present.find(key);
    return Version.of(present, key, revision, HistoryEvent.of(revision, entry));
  }
}
