package heartwood.server.replication.apply;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RevisionCauses;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.spec.AclCategory;
import heartwood.engine.history.RevisionAuthors;
import heartwood.engine.history.writers.Deletion;
import heartwood.engine.history.writers.DeletionFinder;
import heartwood.engine.history.writers.MissingKeyCheck;
import heartwood.engine.history.writers.MissingKeyCheck.Progress;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.author.Author;
import heartwood.engine.keyspace.author.SenderText;
import heartwood.engine.keyspace.event.DeletedKeys;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.server.report.MassDeletion;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Supplier;

/**
 * Keeps a notice of each mass deletion that the {@link DeletionFinder} finds, until it is undone.
 * It refuses nothing, because it cannot tell a cleanup from a mistake. Each node follows the writes
 * that it applies, and stores nothing. Confined to the apply thread, unless a method says
 * otherwise.
 */
public final class MassDeletions {
  public static final int MAX_NOTICES = 10;

  /** How many changes one step reads when it checks whether a notice's keys are still missing. */
  private static final int CHECKED_CHANGES = 10_000;

  /** Gets a mass deletion when it is noticed, when it grows, and when it is undone. */
  @FunctionalInterface
  public interface Listener {
    /**
     * @param replaced the earlier reports of the same deletion, which this one replaces
     */
    void onChanged(
        MassDeletion deletion, List<MassDeletion> replaced, String user, boolean isUndone);
  }

  private record Notice(
      Deletion deletion, MassDeletion report, String user, MissingKeyCheck check) {}

  private final CommandTable table;
  private final Supplier<Keyspace> reading;
  private final DeletionFinder finder = new DeletionFinder(this::isOfWholeKeys);

  /** The mass deletions that are not undone, the newest first. */
  private final List<Notice> notices = new ArrayList<>();

  /** The notices to check, because a rewind, a purge or a snapshot may have settled them. */
  private final List<Notice> unchecked = new ArrayList<>();

  private final List<DestructiveWrites.Undo> undos = new ArrayList<>();
  private boolean mayHaveUndone;
  private boolean hasNewRemovals;
  private volatile List<MassDeletion> open = List.of();
  private volatile Listener listener = (deletion, replaced, user, isUndone) -> {};

  /**
   * @param reading opens the current state for reads
   */
  MassDeletions(CommandTable table, Supplier<Keyspace> reading) {
    this.table = table;
    this.reading = reading;
  }

  /** Any thread. */
  public void listen(Listener newListener) {
    listener = newListener;
  }

  /**
   * The mass deletions that are not undone and that end after the horizon, the newest first. Any
   * thread.
   */
  public List<MassDeletion> open(long horizonRevision) {
    return open.stream().filter(each -> each.revision() > horizonRevision).toList();
  }

  /** Records the keys that a client's committed write has deleted. Not called for rewinds. */
  void onWrite(DeletedKeys keys, Sender sender, long revision, long stampMillis) {
    List<DeletedKeys.Counts> all = keys.counts();
    for (int i = 0; i < all.size(); i++) {
      finder.add(all.get(i), sender, revision, stampMillis);
      hasNewRemovals |= all.get(i).deletedCount() > 0;
    }
  }

  /** Called after a rewind, a purge or a snapshot. */
  void onMayHaveUndone() {
    mayHaveUndone = true;
  }

  /** Called after each entry. */
  void onApplied() {
    if (hasNewRemovals || mayHaveUndone) {
      update(!mayHaveUndone);
    }
  }

  /** Called regularly. It does the work that {@link #onApplied} has put off. */
  void onTick() {
    update(false);
  }

  private void update(boolean isCheap) {
    hasNewRemovals = false;
    finder.poll(isCheap).forEach(this::notice);
    if (mayHaveUndone) {
      mayHaveUndone = false;
      undos.forEach(this::endCovered);
      undos.clear();
      unchecked.clear();
      unchecked.addAll(notices);
    }
    for (Notice each : isCheap ? List.<Notice>of() : List.copyOf(unchecked)) {
      unchecked.remove(each); // A check that fails is not repeated.
      Progress progress = each.check.step(reading.get(), CHECKED_CHANGES);
      if (progress == Progress.UNFINISHED) {
        unchecked.add(each);
      } else if (progress == Progress.NONE_IS_MISSING) {
        end(each);
      }
    }
  }

  private void notice(Deletion deletion) {
    MassDeletion report = reportOf(deletion);
    List<Notice> replaced =
        notices.stream().filter(each -> each.deletion.isSameAs(deletion)).toList();
    if (replaced.size() == 1 && replaced.get(0).report.equals(report)) {
      return;
    }
    String user = replaced.isEmpty() ? userOf(deletion) : replaced.get(0).user;
    Notice notice =
        new Notice(deletion, report, user, new MissingKeyCheck(deletion, SlicedRewind::isRewind));
    notices.removeAll(replaced);
    if (unchecked.removeAll(replaced)) {
      unchecked.add(notice);
    }
    if (notices.size() == MAX_NOTICES) {
      // Routine cleanups must not push out a larger mistake, and the latest always stay.
      Notice smallest =
          Collections.min(
              notices.subList(MAX_NOTICES / 2, MAX_NOTICES),
              Comparator.comparingLong((Notice each) -> each.report.keys())
                  .thenComparingLong(each -> each.report.firstRevision()));
      notices.remove(smallest);
      unchecked.remove(smallest);
    }
    notices.add(0, notice);
    publish();
    listener.onChanged(report, replaced.stream().map(Notice::report).toList(), user, false);
  }

  private String userOf(Deletion deletion) {
    Keyspace keyspace = reading.get();
    Author author =
        deletion.lastRevision() > keyspace.history().past().horizon()
            ? new RevisionAuthors(keyspace).of(deletion.lastRevision())
            : null;
    return author == null ? "unknown" : author.user();
  }

  /**
   * Records a completed rewind of a whole database. It can end notices only if it has left no key
   * damaged.
   */
  void onUndo(DestructiveWrites.Undo undo) {
    if (undo.leftCount() == 0) {
      undos.add(undo);
      mayHaveUndone = true;
    }
  }

  /**
   * Ends the notices whose revisions a rewind has undone, without checking their keys. Keys that
   * were created after the rewind's moment rightly stay missing.
   */
  private void endCovered(DestructiveWrites.Undo undo) {
    for (Notice each : List.copyOf(notices)) {
      if (each.report.database() == undo.database()
          && undo.toRevision() < each.report.firstRevision()
          && each.report.revision() <= undo.untilRevision()) {
        end(each);
      }
    }
  }

  private void end(Notice notice) {
    if (!notices.remove(notice)) {
      return;
    }
    unchecked.remove(notice);
    publish();
    listener.onChanged(notice.report, List.of(notice.report), notice.user, true);
    // The finder must forget it, or it would report it again.
    finder.end(notice.report.database()).stream()
        .filter(each -> !each.isSameAs(notice.deletion))
        .forEach(this::notice);
  }

  private void publish() {
    open = notices.stream().map(Notice::report).toList();
  }

  private MassDeletion reportOf(Deletion deletion) {
    return new MassDeletion(
        deletion.firstRevision(),
        deletion.lastRevision(),
        deletion.firstMillis(),
        deletion.keyCount(),
        deletion.database(),
        SenderText.connection(deletion.firstConnection()),
        deletion.commands().stream().map(id -> RevisionCauses.name(id, table)).toList(),
        deletion.hasOtherWrites());
  }

  private boolean isOfWholeKeys(int command) {
    CommandSpec spec = table.byId(command);
    return spec != null && spec.isIn(AclCategory.KEYSPACE);
  }
}
