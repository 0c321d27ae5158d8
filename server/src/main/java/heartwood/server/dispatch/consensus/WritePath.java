package heartwood.server.dispatch.consensus;

import heartwood.engine.history.DiskLimit;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ThreadCheck;
import heartwood.server.dispatch.turns.TrialHost;
import heartwood.server.dispatch.turns.WriteQueue;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Cut;
import heartwood.server.replication.EntryFormat;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.EntryProposal.Outcome;
import heartwood.server.replication.EntryProposal.Tries;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.threads.Relay;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Turns batches into entries of the log, and keeps the order of their answers. Confined to the raft
 * loop.
 *
 * <p>There is no timer: when the log is ready for the next entry, everything that the {@link
 * WriteQueue} has admitted becomes that entry. Reads that were sent after unanswered writes join
 * that entry too, even if it has no write. They never join an entry that was already sent: its
 * commit does not show that this node still led when they arrived, and its timestamp is older than
 * they are. A round of heartbeats would prove as much as an entry, but it may take longer than the
 * client's next write, which would then be answered first.
 *
 * <p>Failures keep the order too. The failure of an entry is reported only when every earlier entry
 * is applied or has failed. An entry is proposed only when the log has room for it, so only a lost
 * leadership can make one entry fail and a later one succeed. And commands sent to the leader of
 * one term are never executed by the leader of another. So when a command of a client fails, no
 * later command of that client is executed before the failed one is sent again.
 *
 * <p>{@link LoneWrites} sees each batch first, and takes out the writes that need no entry.
 *
 * <p>Commands that were skipped after a {@link Cut} go back to the queue while their term lasts.
 * After that they are reported as not executed, in their place among the failures.
 */
public final class WritePath {
  /** The retries of blocked commands, which entries carry beside their own commands. */
  public interface Retries {
    /** The most bytes that {@link #retriesFor} may add to an entry. */
    int maxRetryBytes();

    /** Whether there are elements for blocked clients, so that an entry is needed to serve them. */
    boolean isEntryDue();

    /**
     * Chooses the blocked commands that an entry with these batches must retry, and their
     * positions. Marks their clients as being in that entry.
     */
    List<Tries> retriesFor(List<CommandBatch> batches);
  }

  /** No more batches are added to an entry of this size. */
  public static final int MAX_ENTRY_BYTES = 256 * 1024;

  private final RaftNode node;
  private final ReplicatedKeyspace state;
  private final Executor raftLoop;
  private final Executor apply;
  private final BatchCompletion completion;
  private final EntryStamps stamps;
  private final TrialHost trialHost;
  private final CacheBackpressure cache;
  private final Relay<Retries> blocked = new Relay<>();
  private final LoneWrites loneWrites;

  private WriteQueue queue;

  /** The term of the queue's batches; 0 while this node does not lead. */
  private long queueTerm;

  /** The proposed entries, in order, until they have succeeded or their failure is reported. */
  private final ArrayDeque<EntryProposal> proposed = new ArrayDeque<>();

  /** The node's own entries, such as those that advance time, while it {@link #awaitsFloor}. */
  private final ArrayDeque<EntryProposal> held = new ArrayDeque<>();

  private final Consumer<EntryProposal> onRequeued = proposed::remove;
  private final Consumer<EntryProposal> onEnded = this::onOutcome;
  private final Consumer<EntryProposal> onApplied = this::maybeWake;

  /**
   * Whether an applied entry must wake the raft loop. Usually the loop finds out at its next
   * proposal, which saves a thread switch.
   */
  private volatile boolean isAwaitingApply;

  private @Nullable EntryProposal lastSweep;
  private @Nullable EntryProposal lastTime;
  private @Nullable EntryProposal lastEviction;

  /** Commands sent to the leader of this term, or of an earlier one, are not executed any more. */
  private long endedTerm;

  /** Whether the next entry with writes, or for log time, also removes expired keys. */
  private boolean isSweepWaiting;

  private boolean isProposing;
  private Consumer<Iterable<CommandBatch>> beforeCommands = batches -> {};

  public WritePath(
      RaftNode node,
      ReplicatedKeyspace state,
      EngineThreads threads,
      BatchCompletion completion,
      EntryStamps stamps,
      TrialHost trialHost,
      CacheBackpressure cache) {
    this.node = node;
    this.state = state;
    this.raftLoop = threads.raftLoop();
    this.apply = threads.apply();
    this.completion = completion;
    this.stamps = stamps;
    this.trialHost = trialHost;
    this.cache = cache;
    this.loneWrites =
        new LoneWrites(this, node, raftLoop, apply, state.reads().dryRuns(), state.applied());
    limitSteps(StepBudget.DEFAULT);
  }

  /** Connects the blocked clients, which need this write path to be built. Called once. */
  public void carryRetriesOf(Retries clients) {
    blocked.connect(clients);
  }

  /** Sets the step budget of this node's entries. No command may be pending. */
  public void limitSteps(StepBudget budget) {
    queue = new WriteQueue(budget, trialHost, this::drop);
  }

  /** Takes a batch of an event loop: writes, and commands that must stay behind them. */
  public void submit(CommandBatch batch) {
    ThreadCheck.requireOn(raftLoop);
    cache.onArrived(batch);
    updateQueue();
    if (!loneWrites.tryTake(batch)) {
      enqueue(batch);
    }
    maybePropose();
  }

  /** Runs an action that may {@link #enqueue} batches, and then proposes them together. */
  void update(Runnable action) {
    ThreadCheck.requireOn(raftLoop);
    updateQueue();
    action.run();
    maybePropose();
  }

  void enqueue(CommandBatch batch) {
    if (isOver(batch.term())) {
      giveBack(batch);
    } else if (batch.sliced() != null && batch.client(0).isFenced()) {
      drop(List.of(batch)); // A step may arrive after the fence: it does not pass the dispatcher.
    } else {
      queue.add(batch);
    }
  }

  /** Whether commands are admitted or proposed, and not yet applied. */
  boolean hasUnappliedCommands() {
    return !queue.admitted().isEmpty() || !queue.unapplied().isEmpty();
  }

  /** Whether a step of a {@link SlicedWrite} is proposed, and not known to be applied. */
  public boolean hasUnappliedSlice() {
    return queue.unapplied().stream()
        .flatMap(entry -> entry.batches().stream())
        .anyMatch(batch -> batch.sliced() != null);
  }

  /** Whether a client's write is still to be applied, unless it is parked for a trial. */
  public boolean hasPendingWrites() {
    maybePropose(); // The queue learns only then which entries have ended.
    return loneWrites.hasPendingRuns()
        || hasUnappliedCommands()
        || queue.hasTurns()
        || blocked.get().isEntryDue();
  }

  Iterable<CommandBatch> admittedBatches() {
    return queue.admitted();
  }

  /**
   * The batches of the unapplied entries, with those of their blocked clients. Null if these and
   * the admitted batches may not be all earlier writes, for example while some wait for their turn.
   */
  @Nullable List<CommandBatch> unappliedBatches() {
    if (queue.hasTurns() || !queue.mayPropose() || blocked.get().isEntryDue() || isEvicting()) {
      return null;
    }
    List<CommandBatch> batches = new ArrayList<>();
    for (EntryProposal entry : queue.unapplied()) {
      batches.addAll(entry.batches());
      entry.blocked().forEach(retry -> batches.add(retry.batch()));
    }
    return batches;
  }

  /**
   * Whether an eviction is proposed and not committed. A committed one needs no check, because each
   * dry run must include the commit index.
   */
  private boolean isEvicting() {
    return lastEviction != null && lastEviction.outcome() == Outcome.OPEN;
  }

  /**
   * Proposes an empty entry that advances log time to the clock's time or to {@code atLeastMillis},
   * whichever is later.
   */
  public void proposeTime(long atLeastMillis) {
    if (awaitsFloor() && isMovingTime()) {
      return; // The raise may never come, so held entries must not add up.
    }
    maybeCheckClocks();
    int flags = isSweepWaiting ? EntryFormat.SWEEP : 0;
    lastTime = propose(List.of(), flags, Math.max(stamps.clockMillis(), atLeastMillis));
  }

  /** Proposes a new leader's first entry, which sets log time. */
  public void onElected() {
    stamps.time().requireCheck();
    maybeCheckClocks();
  }

  /** Proposes the entry of the {@link LogTimeKeeper}, if one is due. It precedes held entries. */
  private void maybeCheckClocks() {
    EntryProposal entry =
        node.isLeader() && !awaitsFloor()
            ? stamps.time().dueEntry(stamps.version(), onEnded)
            : null;
    if (entry != null) {
      lastTime = entry;
      proposed.addLast(entry);
      entry.onApplied(onApplied);
      node.propose(entry);
    }
  }

  /** Sets a listener that may propose an entry ahead of the admitted batches. */
  void beforeCommands(Consumer<Iterable<CommandBatch>> listener) {
    beforeCommands = listener;
  }

  /** Logs encoded reports of subscribers. Returns false if the log or the state is full. */
  boolean tryProposeSubscribers(byte[] reports, Runnable onLost) {
    if (state.store().isFull()
        || !nextEntryHasRoomFor((long) EntryFormat.HEADER_BYTES + reports.length)) {
      return false;
    }
    Consumer<EntryProposal> onEnd =
        entry -> {
          if (entry.outcome() != Outcome.COMMITTED) {
            onLost.run();
          }
          onOutcome(entry);
        };
    byte[] payload =
        EntryFormat.subscribers(reports, stamps.version(), stamps.clockMillis(), stamps.nextSeed());
    propose(new EntryProposal(payload, onEnd));
    return true;
  }

  /** Whether an entry that advances log time is proposed and not finished. */
  boolean isMovingTime() {
    return lastTime != null && lastTime.outcome() == Outcome.OPEN;
  }

  /** Proposes an entry that makes every node remove the same expired keys and deleted rows. */
  public void proposeSweep() {
    propose(List.of(), EntryFormat.SWEEP, stamps.clockMillis());
  }

  /** Sets whether a due sweep shares the next entry, instead of getting one of its own. */
  public void setSweepWaiting(boolean isWaiting) {
    isSweepWaiting = isWaiting;
  }

  /** Proposes a sweep that first sets the factor for the size of history. */
  public void proposeHistoryFactor(int percent) {
    propose(
        new EntryProposal(
            EntryFormat.historyFactor(
                percent, stamps.version(), stamps.clockMillis(), stamps.nextSeed()),
            this::onOutcome));
  }

  /** Proposes a sweep that first sets how much history fits on the disks. */
  public void proposeDiskLimit(DiskLimit limit) {
    propose(
        new EntryProposal(
            EntryFormat.diskLimit(limit, stamps.version(), stamps.clockMillis(), stamps.nextSeed()),
            this::onOutcome));
  }

  /** Proposes a sweep that also does a slice of an index's backfill. */
  public void proposeBackfill() {
    int flags = EntryFormat.SWEEP | EntryFormat.flagsOf(queue.budget());
    propose(List.of(), flags, stamps.clockMillis());
  }

  /**
   * Proposes an entry that evicts cache keys.
   *
   * @param onEnd runs on the apply thread, once the entry is applied or has failed
   */
  public void proposeEviction(byte[] victims, Runnable onEnd) {
    byte[] payload =
        EntryFormat.eviction(victims, stamps.version(), stamps.clockMillis(), stamps.nextSeed());
    EntryProposal proposal = new EntryProposal(payload, this::onOutcome);
    proposal.followUp(onEnd);
    lastEviction = propose(proposal);
  }

  /** Whether a sweep is proposed and not finished. Clients are served between two sweeps. */
  public boolean isSweeping() {
    return lastSweep != null && lastSweep.outcome() == Outcome.OPEN;
  }

  /** Proposes the admitted batches, if the log can take an entry soon and the state has room. */
  public void maybePropose() {
    if (isProposing) {
      return; // A proposal that is rejected at once calls this method again.
    }
    isProposing = true;
    try {
      isAwaitingApply = true; // Set first, so that an entry that ends meanwhile is not missed.
      while (!held.isEmpty() && !awaitsFloor()) {
        maybeCheckClocks();
        node.propose(held.removeFirst());
      }
      do {
        updateQueue();
      } while (tryProposeCommands());
      isAwaitingApply =
          queue.hasTurns() || !queue.mayPropose() || !node.isLeader() || cache.isDelaying();
    } finally {
      isProposing = false;
    }
  }

  public void tick() {
    maybeCheckClocks();
    if (node.isLeader() && stamps.time().tryEndSilence()) {
      proposeTime(0);
    }
    queue.tick();
    maybePropose();
  }

  /** Whether commands wait for {@link #tick}. */
  public boolean needsTicks() {
    return !queue.admitted().isEmpty()
        || queue.hasTurns()
        || !queue.mayPropose()
        || queue.hasTrials()
        || isHolding()
        || (node.isLeader() && stamps.time().awaitsCheck())
        || blocked.get().isEntryDue();
  }

  /** Wakes the raft loop if it waits for this entry, or must handle its cut. Apply thread. */
  private void maybeWake(EntryProposal applied) {
    if (isAwaitingApply || applied.cut() != null) {
      raftLoop.execute(this::maybePropose);
    }
  }

  /** Tells the queue of a new term and of the entries that have ended, and reports failures. */
  private void updateQueue() {
    long term = node.isLeader() ? node.core().currentTerm() : 0;
    if (term != queueTerm) {
      queueTerm = term;
      queue.endTerm().forEach(this::giveBack);
    }
    queue.advance(onRequeued);
    reportEnded();
  }

  /**
   * Proposes the next entry with commands, if one is due and may go. Returns whether it took any
   * batch from the queue.
   */
  private boolean tryProposeCommands() {
    if (loneWrites.hasPendingRuns() && blocked.get().isEntryDue()) {
      loneWrites.logAll(); // A blocking command such as BLMOVE must not overtake a dry run either.
    }
    boolean hasBatches = !queue.admitted().isEmpty();
    // Retries wait for the next round. Their own entries could keep it from ever beginning.
    boolean isDue = hasBatches || (blocked.get().isEntryDue() && !queue.hasTurns());
    if (!isDue || !queue.mayPropose() || !node.hasProposalSlot() || state.store().isFull()) {
      return false;
    }
    if (isHolding()) {
      return false;
    }
    maybeCheckClocks();
    beforeCommands.accept(queue.admitted());
    int count = nextEntryCount();
    if (count < 0 || cache.shouldDelay(queue.admitted(), count, proposed)) {
      return false;
    }
    proposeCommands(queue.take(count));
    return hasBatches;
  }

  /**
   * Whether the leader that a batch was sent to has lost its leadership. This node may lead again,
   * but later commands of the same clients must not be executed before those that failed.
   */
  boolean isOver(long term) {
    return term > 0 && !(node.isLeader() && node.core().currentTerm() == term);
  }

  /** Gives up operations of clients that have left. None of their operations may be in an entry. */
  void drop(List<CommandBatch> batches) {
    apply.execute(() -> completion.giveBack(batches));
  }

  /**
   * Returns a batch to its clients as not executed. That is reported after the proposed entries,
   * since some of them may still succeed.
   */
  private void giveBack(CommandBatch batch) {
    EntryProposal never =
        new EntryProposal(List.of(batch), 0, 0, stamps.clockMillis(), 0, this::onOutcome);
    proposed.addLast(never);
    never.notExecuted();
  }

  /** How many admitted batches fit into the next entry; -1 while the log has no room for it. */
  private int nextEntryCount() {
    int count = 0;
    long bytes = 0;
    long steps = 0;
    int scriptCount = 0;
    long payloadBytes = EntryFormat.HEADER_BYTES;
    for (CommandBatch batch : queue.admitted()) {
      steps += batch.estimatedSteps();
      scriptCount += batch.maxScriptCount();
      boolean isFull =
          steps > queue.budget().admittedSteps() || scriptCount > CommandBatch.MAX_SCRIPTS;
      if (count > 0 && (isFull || mustBeginEntry(batch, bytes))) {
        break;
      }
      bytes += batch.bytes();
      payloadBytes += batch.maxLoggedBytes();
      count++;
    }
    return nextEntryHasRoomFor(payloadBytes) ? count : -1;
  }

  /**
   * Whether a batch must be the first of its entry, because it does not fit or is a slice. After
   * large commands, a slice could fail for lack of budget, and all earlier slices of its job would
   * be wasted.
   */
  private static boolean mustBeginEntry(CommandBatch batch, long entryBytes) {
    return entryBytes + batch.bytes() > MAX_ENTRY_BYTES
        || (batch.sliced() != null && SlicedWrite.isSlice(batch.spec(0)));
  }

  /** Whether the log has room for this many bytes plus the retries of blocked clients. */
  private boolean nextEntryHasRoomFor(long payloadBytes) {
    return node.core().hasRoomFor(payloadBytes + blocked.get().maxRetryBytes());
  }

  private void proposeCommands(List<CommandBatch> batches) {
    int flags = EntryFormat.flagsOf(queue.budget());
    flags |= queue.mustResume() ? EntryFormat.RESUME : 0;
    if (isSweepWaiting && batches.stream().anyMatch(batch -> batch.writeCount() > 0)) {
      flags |= EntryFormat.SWEEP; // Without a write, these flags would mean a backfill.
    }
    propose(stamps.entryOf(batches, blocked.get().retriesFor(batches), flags, this::onOutcome));
  }

  private EntryProposal propose(List<CommandBatch> batches, int flags, long stampMillis) {
    return propose(
        new EntryProposal(
            batches, flags, stamps.version(), stampMillis, stamps.nextSeed(), this::onOutcome));
  }

  private EntryProposal propose(EntryProposal proposal) {
    if (proposal.isSweep()) {
      lastSweep = proposal;
      isSweepWaiting = false;
    }
    proposed.addLast(proposal);
    proposal.onApplied(onApplied);
    if (proposal.hasClients()) {
      queue.onProposed(proposal);
    }
    if (isHolding()) {
      held.addLast(proposal);
    } else {
      node.propose(proposal);
    }
    return proposal;
  }

  /**
   * Whether this node leads, and {@link ClusterUpgrade} has yet to create the state, or to upgrade
   * it to the oldest supported version.
   */
  private boolean awaitsFloor() {
    return !state.applied().isAtFloor() && node.isLeader();
  }

  private boolean isHolding() {
    return !held.isEmpty() || awaitsFloor();
  }

  /**
   * Runs an action on the apply thread once all currently open entries are applied or have failed.
   */
  public void afterOpenEntries(Runnable action) {
    Iterator<EntryProposal> lastFirst = proposed.descendingIterator();
    while (lastFirst.hasNext()) {
      EntryProposal each = lastFirst.next();
      if (each.outcome() == Outcome.OPEN) {
        each.followUp(action);
        return;
      }
    }
    apply.execute(action);
  }

  private void onOutcome(EntryProposal proposal) {
    if (proposal.hasFailedAfterCommit() && followsCut(proposal)) {
      proposal.followUps().forEach(apply::execute);
      proposal.applied(Cut.after(0, proposal, Set.of(), false));
    } else if (proposal.hasFailedAfterCommit()) {
      // Report this at once, even if an entry from an earlier term is still open ahead of it,
      // because later entries are already being applied and answered.
      reportUnknown(proposal);
    }
    if (proposal.outcome() != Outcome.COMMITTED) {
      isAwaitingApply = true; // Its report may wait for an earlier entry.
    }
    reportEnded();
  }

  /**
   * Whether all nodes skip a committed entry, because an earlier entry of its term has exceeded its
   * step budget or a cap, and no entry has resumed after that cut.
   */
  private boolean followsCut(EntryProposal entry) {
    return entry.hasClients()
        && (entry.term() == endedTerm
            || proposed.stream()
                .takeWhile(each -> each != entry)
                .anyMatch(each -> each.cut() != null && each.term() == entry.term()));
  }

  private void reportEnded() {
    while (!proposed.isEmpty() && hasEnded(proposed.getFirst())) {
      EntryProposal done = proposed.removeFirst();
      Cut cut = done.cut();
      if (cut != null) {
        endedTerm = Math.max(endedTerm, done.term());
        cut.unserved().forEach(each -> each.failed(false));
        apply.execute(() -> completion.giveBack(cut.skipped()));
      } else if (done.outcome() != Outcome.COMMITTED && !done.hasFailedAfterCommit()) {
        reportFailure(done);
      }
    }
  }

  private boolean hasEnded(EntryProposal entry) {
    if (entry.outcome() == Outcome.OPEN) {
      return false; // It may be applied already, but this loop is still to mark it as committed.
    }
    if (entry.isApplied()) {
      return entry.cut() == null || isOver(entry.term());
    }
    return entry.outcome() != Outcome.COMMITTED || !entry.hasClients();
  }

  /**
   * Tells the clients of a failed entry that it was not executed, or that its outcome is unknown.
   * If another leader has replaced an earlier entry of the same term, it has replaced this one too,
   * whether or not this node has seen that (Raft §5.3, log matching). Likewise, the entries after a
   * cut are skipped, whether or not they are committed.
   */
  private void reportFailure(EntryProposal failed) {
    List<CommandBatch> batches = failed.batches();
    long term = failed.term();
    if (failed.outcome() == Outcome.UNKNOWN && (term == 0 || term != endedTerm)) {
      reportUnknown(failed);
      return;
    }
    endRetries(failed, false);
    if (!batches.isEmpty() && isOver(term)) {
      endedTerm = Math.max(endedTerm, term);
      apply.execute(() -> completion.giveBack(batches));
    } else {
      apply.execute(() -> completion.notExecuted(batches));
    }
  }

  private void reportUnknown(EntryProposal failed) {
    apply.execute(() -> completion.unknown(failed.batches()));
    endRetries(failed, true);
  }

  private void endRetries(EntryProposal failed, boolean isUnknown) {
    failed.blocked().forEach(each -> each.failed(isUnknown));
    failed.followUps().forEach(apply::execute);
  }
}
