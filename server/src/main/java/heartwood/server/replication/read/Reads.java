package heartwood.server.replication.read;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.statistics.KeyspaceCounters;
import heartwood.engine.pubsub.MessageExchange;
import heartwood.engine.search.command.Cursors;
import heartwood.raft.node.ThreadCheck;
import heartwood.resp.ReplySink;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.Client;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.ReadableState;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.report.NodeStatistics.LongReadCounts;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.ObjIntConsumer;
import org.jspecify.annotations.Nullable;

/** The entry point for reads of the state. Confined to the apply thread, except where noted. */
public final class Reads {
  /** Why a batch may run now. */
  public enum Mode {
    /** This node has confirmed that it leads, and has applied the read index. */
    LEADER,
    /**
     * Like LEADER, and this node is the only member. So it can compute a TTL from its own clock,
     * without an entry.
     */
    ALONE,
    /**
     * The read runs between the writes of an entry. Only then can its client have later writes in
     * flight.
     */
    IN_ENTRY,
    /** This node has applied a read index from its leader. */
    FOLLOWER,
    /** The clients accept a state that is out of date. Such reads never wait for log time. */
    STALE
  }

  private final CurrentState state;
  private final BatchReplies replies;
  private final Readers readers;
  private final ReadRunner runner;
  private final LongReads longReads;
  private final ReadAnswers answers;
  private final ReadScheduler scheduler;
  private final LongSupplier clockMillis;
  private final Cursors cursors;
  private final ColdPages coldPages;
  private final ParallelReads parallelReads;
  private final DryRuns dryRuns;
  private final InlineReads inline;
  private final PlanReads plans;
  private final Set<StateView> views = ConcurrentHashMap.newKeySet();
  private final Set<Trial> trials = ConcurrentHashMap.newKeySet();

  /**
   * The pending checks of blocking reads' keys. Only the oldest runs, so that long reads and trials
   * keep their threads.
   */
  private final Map<ReaderSnapshot, Runnable> checks = new LinkedHashMap<>();

  public Reads(
      CurrentState state,
      CommandTable table,
      BatchReplies replies,
      KeyspaceCounters counters,
      ReadClock clock,
      Readers readers) {
    this.state = state;
    this.replies = replies;
    this.readers = readers;
    this.clockMillis = clock.millis();
    longReads = new LongReads(readers, replies.unobserved(), counters);
    long seed = clockMillis.getAsLong(); // Deterministic in the simulation.
    cursors = new Cursors(clockMillis);
    runner = new ReadRunner(state, cursors, new ReadTimes(clockMillis), seed);
    coldPages = new ColdPages(state, table);
    plans = new PlanReads(state, readers);
    inline = new InlineReads(state, clock.monotonicNanos());
    answers = new ReadAnswers(state, runner, replies, counters, longReads, inline);
    scheduler = new ReadScheduler(state, answers, longReads, inline, replies.unobserved(), clock);
    dryRuns = new DryRuns(state, replies, counters, coldPages, inline, clockMillis);
    parallelReads =
        new ParallelReads(readers, state, runner, replies.unobserved(), coldPages, scheduler);
  }

  /** Any thread. */
  public DryRuns dryRuns() {
    return dryRuns;
  }

  /** Any thread. */
  public PlanReads plans() {
    return plans;
  }

  /** To be called regularly. */
  public void dropExpiredCursors() {
    cursors.dropExpired();
  }

  /** Runs a batch of reads, each after the earlier reads of its client. */
  public void execute(CommandBatch commands, Mode mode) {
    ThreadCheck.requireOn(readers.apply());
    ReadBatch batch = new ReadBatch(commands, mode, clockMillis.getAsLong());
    batch.awaitsReader = parallelReads.isForReader(commands);
    if (batch.awaitsReader) {
      scheduler.add(batch, null);
      parallelReads.add(batch);
    } else {
      coldPages.read(commands, () -> scheduler.add(batch, null));
    }
    replies.flush();
  }

  /** Whether the raft loop should attempt to run a batch itself. Called on the raft loop. */
  public boolean tryAdmitInline(CommandBatch commands) {
    return inline.tryAdmit(commands);
  }

  /** Answers each read of a batch with {@code refusal}, after the earlier reads of its client. */
  public void refuse(CommandBatch commands, ObjIntConsumer<CommandBatch> refusal) {
    scheduler.add(new ReadBatch(commands, Mode.STALE, 0), refusal);
  }

  /** Whether reads wait for an entry that moves the log's time forward. Any thread. */
  public boolean isTimeWanted() {
    return scheduler.isTimeWanted();
  }

  /** Refuses each read that waits for log time, and the later reads of its client. */
  public void failAwaitingTime(ObjIntConsumer<CommandBatch> refusal) {
    scheduler.failAwaitingTime(refusal);
  }

  /** Any thread. */
  public LongReadCounts longReadCounts() {
    return longReads.counts();
  }

  /**
   * Opens the current state for another thread, between two entries.
   *
   * @param check runs regularly on that thread while it reads, and may throw
   */
  public StateView openView(Runnable check) {
    ThreadCheck.requireOn(readers.apply());
    StateView view = new StateView(state, check, views::remove);
    views.add(view);
    return view;
  }

  /**
   * Like {@link #openView}, but called on the thread that will read. It runs {@code check} while it
   * waits, because a failed apply thread runs no task. If the caller gives up, the view is closed
   * by whichever of the two threads comes second.
   */
  public StateView awaitView(Executor apply, Runnable check) throws InterruptedException {
    CompletableFuture<StateView> opened = new CompletableFuture<>();
    apply.execute(
        () -> {
          StateView view = openView(check);
          if (!opened.complete(view)) {
            view.close();
          }
        });
    try {
      while (!opened.isDone()) {
        check.run();
        Thread.sleep(1);
      }
      return opened.join();
    } catch (RuntimeException | InterruptedException e) {
      if (!opened.cancel(false)) {
        opened.join().close();
      }
      throw e;
    }
  }

  /**
   * Begins a trial on the current state, between two entries.
   *
   * @param onEnded runs once, on any thread, when the trial has closed its snapshot
   */
  public void begin(Trial trial, Runnable onEnded) {
    ThreadCheck.requireOn(readers.apply());
    trials.add(trial);
    trial.begin(
        state,
        replies,
        readers,
        () -> {
          trials.remove(trial);
          onEnded.run();
        });
  }

  /** Answers a batch's only write, whose trial has failed or was killed. */
  public void fail(CommandBatch write, Trial trial) {
    trial.fail(write, replies);
  }

  /** Answers a batch's only write with an error, instead of running it. */
  public void reject(CommandBatch write, String error) {
    SlicedWrite sliced = write.sliced();
    if (sliced != null) {
      sliced.onFailed();
    }
    replies.reject(sliced == null ? write : sliced.request(), 0, error);
    replies.flush();
  }

  /** Ends the reads on other threads, before the store is closed. */
  public void stopReaders() {
    longReads.endAll();
    parallelReads.endAll();
    plans.endAll();
    views.forEach(StateView::end);
    trials.forEach(Trial::cancel);
    checks.keySet().stream().filter(ReaderSnapshot::tryTake).forEach(ReaderSnapshot::close);
    checks.keySet().forEach(ReaderSnapshot::awaitClosed);
    checks.values().stream().skip(1).forEach(Runnable::run); // They only report their failure.
    checks.clear();
  }

  // ---- For the state machine ----

  /** Runs a task on the raft loop, and leaves its larger reads to the apply thread. */
  public void runInline(Runnable task) {
    inline.runTask(task);
    if (scheduler.hasMovedReads()) {
      readers.apply().execute(scheduler::runMovedReads);
    }
  }

  /** Enables PUBLISH and the other commands in batches of reads that involve all nodes. */
  public void attachTo(MessageExchange exchange) {
    answers.attachTo(exchange, readers);
  }

  /** Runs a read at its place in an entry. It waits for no log time. */
  public void executeOne(CommandBatch batch, int operation) {
    byte[] known = batch.knownReply();
    if (known != null) {
      dryRuns.answer(batch, operation, known, 0);
    } else {
      scheduler.add(new PendingRead(new ReadBatch(batch, Mode.IN_ENTRY, 0), operation));
    }
  }

  /**
   * Answers a blocking read. Returns false if it must first wait, for example until the log's time
   * has reached its arrival.
   */
  public boolean tryExecuteBlocked(CommandBatch blocked, long sinceMillis) {
    ThreadCheck.requireOn(readers.apply());
    ReadBatch batch = new ReadBatch(blocked, Mode.LEADER, sinceMillis);
    return scheduler.tryAddBlocked(new PendingRead(batch, 0));
  }

  /**
   * Checks the keys of a blocking read on a reader, with a snapshot of the current state. Returns
   * false if too many checks are in progress.
   *
   * @param check returns what the apply thread does next
   * @param failure runs instead if the store was closed meanwhile
   */
  public boolean tryCheckOnReader(Function<ReadableState, Runnable> check, Runnable failure) {
    if (checks.size() >= Readers.MAX_CHECKS) {
      return false;
    }
    ReaderSnapshot snapshot = new ReaderSnapshot(state, state.store().snapshot(() -> {}));
    checks.put(snapshot, () -> runCheck(snapshot, check, failure));
    if (checks.size() == 1) {
      beginOldestCheck();
    }
    return true;
  }

  private void beginOldestCheck() {
    checks.values().stream().findFirst().ifPresent(readers.forLongReads()::execute);
  }

  /** On a reader thread. */
  private void runCheck(
      ReaderSnapshot snapshot, Function<ReadableState, Runnable> check, Runnable failure) {
    if (!snapshot.tryTake()) {
      readers.apply().execute(failure);
      return;
    }
    Runnable next;
    try (snapshot) {
      next = check.apply(snapshot);
    } catch (RuntimeException | Error e) {
      readers.onFailure().accept(e);
      return;
    }
    readers
        .apply()
        .execute(
            () -> {
              if (checks.remove(snapshot) == null) {
                failure.run();
              } else {
                beginOldestCheck();
                next.run();
              }
            });
  }

  /**
   * Requests an entry with this stamp or a later one, for a blocking read.
   *
   * @param retry runs when the log's time has moved, perhaps not far enough
   * @param failure runs instead if no leader moves it
   */
  public void awaitTime(long millis, Runnable retry, Runnable failure) {
    scheduler.awaitTime(millis, retry, failure);
  }

  /** Runs a read in an entry's format, without counting it. Returns false if it is a long read. */
  public boolean tryReadNow(CommandSpec spec, byte[] command, ReplySink reply) {
    try {
      runner.run(
          spec, command, state.users().rightsOf(CommandHeader.user(command, 0), null), reply);
      return true;
    } catch (LongReadException e) {
      return false;
    }
  }

  /** Runs an intact entry. While pages are cold, it first requests those of the entry's keys. */
  public void withReadAhead(byte[] payload, @Nullable EntryProposal proposal, Runnable entry) {
    coldPages.apply(payload, proposal, entry);
  }

  /** Runs a client's reads that wait for memory, so that they do not see its write. */
  public void beforeWriteOf(Client client) {
    scheduler.hurry(client);
  }

  /**
   * Like {@link #beforeWriteOf} for all clients, before an entry that is applied without its
   * proposal. Such an entry may contain writes whose outcome this node has reported as unknown.
   */
  public void beforeUnknownWrites() {
    scheduler.hurryAllFromEntries();
  }

  /** Called when the state or its horizon has changed. Drops the cached view of history. */
  public void onChanged() {
    runner.forgetHistory();
  }

  /** Called after each entry. Wakes the reads that wait for the log's time. */
  public void onApplied() {
    scheduler.onApplied();
  }

  /**
   * Called when a snapshot has replaced the state. Waiting reads run on the new state. Those from
   * entries fail instead, because the new state may contain later writes of their clients.
   */
  public void onLoaded() {
    runner.forgetHistory();
    scheduler.onLoaded();
  }

  /** Whether any read waits. */
  public boolean hasWaiting() {
    return scheduler.hasWaiting();
  }
}
