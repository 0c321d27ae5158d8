package heartwood.server.replication.apply;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.PurgedSlots;
import heartwood.engine.history.rewind.PastFlushes;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceEvents;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.keyspace.event.KeyspaceChanges;
import heartwood.engine.keyspace.event.KeyspaceEvent;
import heartwood.engine.keyspace.event.WriteListener;
import heartwood.server.replication.CurrentState;
import heartwood.server.report.SlowLog;
import heartwood.storage.Sender;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listeners of committed revisions. They stay when a snapshot replaces the state. Confined to
 * the apply thread.
 */
public final class CommitListeners {
  private static final Logger logger = LoggerFactory.getLogger(CommitListeners.class);

  private final CurrentState state;
  private final SlowLog slowLog;
  private final MassDeletions deletions;

  private @Nullable WriteListener writes;
  private KeyspaceEvent.@Nullable Listener events;
  private KeyspaceChanges.@Nullable Listener changes;
  private volatile NotificationFlags flags = NotificationFlags.NONE;
  private Consumer<NotificationFlags> onFlags = shared -> {};
  private volatile Consumer<DestructiveWrites.Undo> undone = undo -> {};
  private volatile DestructiveListener destructive = (total, user, revision, stampMillis) -> {};

  private volatile @Nullable Consumer<List<PastFlushes.Flush>> pastFlushes;

  /**
   * Flushes after this revision may still have to be reported to {@link #pastFlushes};
   * Long.MAX_VALUE if there are none.
   */
  private long reportedRevision = Long.MAX_VALUE;

  /** The revision at which purged values were last removed from the slow log. */
  private long purgedRevision;

  /** Gets the flushes, rewinds and purges that this node applies. Called on the apply thread. */
  @FunctionalInterface
  public interface DestructiveListener {
    void onApplied(DestructiveWrites.Total total, String user, long revision, long stampMillis);
  }

  CommitListeners(CurrentState state, SlowLog slowLog, CommandTable table) {
    this.deletions = new MassDeletions(table, state::reading);
    this.slowLog = slowLog;
    this.state = state;
  }

  void onLoaded() {
    reportedRevision = 0;
    deletions.onMayHaveUndone();
    purgeSlowLog(); // A snapshot may include a purge.
    state.keyspace().events().listener(events);
    state.keyspace().participants().changes().listener(changes);
    state.keyspace().participants().changes().listenToWrites(writes);
    if (changes != null) {
      changes.onAllChanged(); // A snapshot does not say what has changed.
    }
    followFlags();
  }

  /** Sets the listener that wakes blocked clients. Must be called before any entry is applied. */
  public void onWrites(WriteListener listener) {
    writes = listener;
    state.keyspace().participants().changes().listenToWrites(listener);
  }

  /** Makes all blocked clients check again, because a new cluster version may give one a reply. */
  void onVersionRaised() {
    if (writes != null) {
      IntStream.range(0, Keyspace.DEFAULT_DATABASES).forEach(writes::onReplaced);
    }
  }

  /** Called after each entry. */
  void onApplied() {
    if (writes != null) {
      writes.onApplied();
    }
    try {
      deletions.onApplied();
    } catch (RuntimeException e) {
      onNoticeFailure(e);
    }
  }

  /** Lets {@link MassDeletions} do the work that it has put off. Called regularly. */
  public void updateMassDeletions() {
    try {
      deletions.onTick();
    } catch (RuntimeException e) {
      onNoticeFailure(e);
    }
  }

  /** Only logs the failure, because a notice of a mass deletion is not worth stopping the node. */
  private static void onNoticeFailure(RuntimeException e) {
    logger.warn("cannot follow the mass deletions", e);
  }

  /** Any thread. */
  public MassDeletions massDeletions() {
    return deletions;
  }

  /** Sets the listener for changed keys. Must be called before any entry is applied. */
  public void onChangedKeys(KeyspaceChanges.Listener listener) {
    changes = listener;
    state.keyspace().participants().changes().listener(listener);
  }

  /** Sets the listener for the events of revisions that are committed from now on. */
  public void onEvents(KeyspaceEvent.Listener listener) {
    events = listener;
    state.keyspace().events().listener(listener);
  }

  /**
   * Sets which keyspace notifications are collected.
   *
   * @param initial the flags to use until CONFIG SET has set a value for all nodes
   * @param listener gets the value that all nodes share, now and whenever it changes
   */
  public void onNotificationFlags(NotificationFlags initial, Consumer<NotificationFlags> listener) {
    flags = initial;
    onFlags = listener;
    followFlags();
  }

  /** Whether writes publish keyspace notifications. Any thread. */
  public boolean isNotifying() {
    return !flags.published().isEmpty();
  }

  /** Sets the listener for flushes, rewinds and purges. Any thread. */
  public void onDestructiveWrites(DestructiveListener listener) {
    destructive = listener;
  }

  /** Sets the listener for completed rewinds of whole databases. Any thread. */
  public void onUndo(Consumer<DestructiveWrites.Undo> listener) {
    undone = listener;
  }

  /** Sets the listener for the flushes in the history of a loaded state. Any thread. */
  public void onPastFlushes(Consumer<List<PastFlushes.Flush>> listener) {
    pastFlushes = listener;
  }

  /**
   * Reports the flushes in the history to their listener. Called regularly, but reads the history
   * only after a start, a snapshot or an undecided flush.
   */
  public void maybeReportPastFlushes() {
    Consumer<List<PastFlushes.Flush>> listener = pastFlushes;
    if (reportedRevision == Long.MAX_VALUE || listener == null) {
      return;
    }
    long afterRevision = reportedRevision;
    reportedRevision = Long.MAX_VALUE;
    try {
      if (state.isInitialized()) {
        PastFlushes flushes = new PastFlushes(state.reading(), SlicedRewind::isRewind);
        listener.accept(flushes.find(afterRevision));
        reportedRevision = flushes.decidedRevision();
      }
    } catch (RuntimeException e) { // Damage in old history must not keep a node from starting.
      logger.warn("cannot read the flushes in the history", e);
    }
  }

  /**
   * Reports the flushes, rewinds, purges and deletions of the last write to their listeners. {@code
   * user} is the number of the write's user.
   */
  void reportDestructiveWrites(int user) {
    if (state.keyspace().participants().destructiveWrites().takeUndecidedFlush()) {
      reportedRevision = Math.min(reportedRevision, state.revision() - 1);
    }
    List<DestructiveWrites.Total> totals =
        state.keyspace().participants().destructiveWrites().take();
    boolean hasSavedKey = state.keyspace().writer().hasSavedKey();
    boolean isRewind = false;
    for (int i = 0; i < totals.size(); i++) {
      isRewind |= totals.get(i).kind() == DestructiveWrites.Kind.REWIND;
      if (totals.get(i).kind() == DestructiveWrites.Kind.PURGE) {
        purgeSlowLog();
        deletions.onMayHaveUndone();
      }
      String name = state.users().numbered(user).name();
      DestructiveWrites.Total total = totals.get(i).besideWrites(hasSavedKey);
      destructive.onApplied(total, name, state.revision(), state.stampMillis());
    }
    DestructiveWrites.Undo undo = state.keyspace().participants().destructiveWrites().takeUndo();
    if (undo != null) {
      undone.accept(undo);
      deletions.onUndo(undo);
    }
    Sender sender = state.keyspace().history().sender();
    if (isRewind) {
      deletions.onMayHaveUndone();
    } else if (sender.isKnown() && !state.keyspace().history().rules().settings().isOff()) {
      try {
        deletions.onWrite(
            state.keyspace().writer().deletedKeys(), sender, state.revision(), state.stampMillis());
      } catch (RuntimeException e) {
        onNoticeFailure(e);
      }
    }
  }

  private void purgeSlowLog() {
    slowLog.purge(slot -> PurgedSlots.isPurgedAfter(state.store().read(), slot, purgedRevision));
    purgedRevision = state.revision();
  }

  /**
   * Applies the shared flags for keyspace notifications. Called after each write, which may have
   * changed them.
   */
  void followFlags() {
    KeyspaceEvents current = state.keyspace().events();
    NotificationFlags shared = current.shared();
    if (shared != null && !shared.equals(flags)) {
      flags = shared;
      onFlags.accept(shared);
    }
    current.want(flags.published());
  }
}
