package heartwood.server.dispatch.consensus;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.RaftNode;
import heartwood.raft.node.ReadRequest;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.LoneWrite;
import heartwood.server.dispatch.consensus.EarlierWrites.Keys;
import heartwood.server.dispatch.consensus.EarlierWrites.Order;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.apply.AppliedView;
import heartwood.server.replication.read.DryRuns;
import heartwood.server.replication.read.DryRuns.NoOp;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * Answers the {@linkplain LoneWrite lone writes} that change nothing, and passes everything else on
 * to the {@link WritePath}'s queue. Confined to the raft loop, except where noted.
 *
 * <pre>
 *   lone write ─► dry run on applied state ─── would write ───────────► log, in its place
 *                   │ no-op             ▲                                ▲
 *                   ├── a logged no-op ─┘ after that entry               │
 *                   │   has its key                                      │
 *                   ├── an earlier, unapplied write has its key ─────────┘
 *                   ▼
 *                 a majority confirms the leader ── fails ────────────► not executed
 *                   ▼
 *                 the reply of the dry run
 * </pre>
 *
 * <p>A write is never logged after one that arrived later. Its client may have timed out, and an
 * old RPOP would then take a new job. So no write overtakes a dry run, and the result of a dry run
 * is final. It is a linearizable read (thesis §6.4): the state has all that was committed at the
 * arrival, and the confirmation follows the arrival. A lease does not replace the confirmation,
 * because no write may depend on clocks.
 *
 * <p>If the client sends more during the confirmation, the reply joins the queue ahead of the new
 * command, and their entry confirms the leader. Holding the new command back instead would let
 * other clients' writes overtake it.
 */
final class LoneWrites {
  /** The most writes whose dry run the raft loop does itself while the apply thread is idle. */
  private static final int MAX_QUICK_WRITES = 64;

  private static final int MAX_QUICK_BYTES = 64 << 10;

  /**
   * The same limit for the arguments of a write. Each can be a lookup on the disk, and the raft
   * loop sends no heartbeat meanwhile. An XREADGROUP of one stream with COUNT and NOACK has ten.
   */
  private static final int MAX_QUICK_ARGUMENTS = 10;

  /** New entries can outdate a dry run. After this many runs, its writes are logged instead. */
  private static final int MAX_RUNS = 4;

  /** The dry run of the lone writes of one batch. */
  private final class DryRun {
    final CommandBatch batch;
    final List<LoneWrite> lone;

    /** The commit index at their arrival. */
    final long commitIndex = node.core().commitIndex();

    /** How far the state was applied during the last run; null if no run has taken place. */
    AppliedView.@Nullable Point seen;

    int count = 1;

    /** Whether the apply thread has yet to report its result. */
    boolean isRunning;

    /** Whether the last run has judged each write within its limits. */
    boolean isComplete;

    /** Whether its writes have gone to the queue, whatever the result. */
    boolean isLogged;

    DryRun(CommandBatch batch, List<LoneWrite> lone) {
      this.batch = batch;
      this.lone = lone;
    }

    boolean hasOnlyNoOps() {
      return lone.size() == batch.count() && lone.stream().allMatch(write -> write.noOp != null);
    }

    /**
     * Whether a result still holds. The state must have had all entries that were committed when
     * the writes arrived. And no entry may have been applied since, because the search for earlier
     * writes would miss it.
     */
    boolean isCurrent(NoOp result) {
      return result.appliedIndex() >= commitIndex && applied.present().equals(seen);
    }

    /** Apply thread. */
    void execute() {
      isComplete =
          dryRuns.look(
              batch,
              () -> {
                seen = applied.present();
                for (LoneWrite write : lone) {
                  write.noOp = write.isClaimed() ? null : dryRuns.judge(batch, write.operation);
                }
              });
    }
  }

  private final WritePath writes;
  private final RaftNode node;
  private final Executor raftLoop;
  private final Executor apply;
  private final DryRuns dryRuns;
  private final AppliedView applied;
  private final EarlierWrites earlier = new EarlierWrites();

  /** The dry runs that wait for the apply thread. Invariant: they have only lone writes. */
  private final ArrayDeque<DryRun> pending = new ArrayDeque<>();

  LoneWrites(
      WritePath writes,
      RaftNode node,
      Executor raftLoop,
      Executor apply,
      DryRuns dryRuns,
      AppliedView applied) {
    this.writes = writes;
    this.node = node;
    this.raftLoop = raftLoop;
    this.apply = apply;
    this.dryRuns = dryRuns;
    this.applied = applied;
  }

  /**
   * Sees each new batch first. Returns false if it has no lone write to examine, and then the
   * caller must queue it.
   */
  boolean tryTake(CommandBatch batch) {
    List<LoneWrite> lone = findLoneWrites(batch);
    boolean needsEntry = lone.size() < batch.count() || writes.isOver(batch.term());
    if (needsEntry) {
      logAll();
    }
    if (lone.isEmpty()) {
      return false;
    }
    DryRun run = new DryRun(batch, lone);
    boolean hasRun = pending.isEmpty() && isQuick(batch, lone) && node.tryRunOnState(run::execute);
    if (hasRun && (run.isComplete || needsEntry)) {
      pending.addLast(run);
      routeFinished();
    } else if (needsEntry) {
      enqueueWhole(run);
    } else {
      pending.addLast(run);
      begin(run, apply);
    }
    return true;
  }

  /** Whether any write waits for a dry run. */
  boolean hasPendingRuns() {
    return !pending.isEmpty();
  }

  /**
   * Queues the writes of all pending dry runs for the log. Other commands may then follow, without
   * waiting for the apply thread and without overtaking those writes.
   */
  void logAll() {
    while (!pending.isEmpty()) {
      enqueueWhole(pending.removeFirst());
    }
  }

  /**
   * The writes of a batch that get a dry run. If a client has sent another command after a no-op
   * that waits for its confirmation, this also queues the reply to that no-op.
   */
  private List<LoneWrite> findLoneWrites(CommandBatch batch) {
    List<LoneWrite> lone = new ArrayList<>();
    boolean isBusy = batch.count() > 1 || writes.hasUnappliedCommands();
    for (int i = 0; i < batch.count(); i++) {
      DispatchedClient client = (DispatchedClient) batch.client(i);
      LoneWrite before = client.loneWrite;
      if (before != null) {
        client.loneWrite = null;
        CommandBatch unanswered = before.claim();
        if (unanswered == batch) {
          lone.remove(lone.lastIndexOf(before));
        } else if (unanswered != null && before.isWaiting) {
          enqueueReply(before, unanswered);
        }
      }
      if (batch.isLone(i) && (!isBusy || client.noOpOdds.isWorthADryRun())) {
        client.loneWrite = new LoneWrite(batch, i);
        lone.add(client.loneWrite);
      }
    }
    return lone;
  }

  private static boolean isQuick(CommandBatch batch, List<LoneWrite> lone) {
    if (lone.size() > MAX_QUICK_WRITES || batch.writeLength() > MAX_QUICK_BYTES) {
      return false;
    }
    Arguments arguments = new Arguments();
    for (LoneWrite write : lone) {
      if (batch.arguments(write.operation, arguments).count() > MAX_QUICK_ARGUMENTS) {
        return false;
      }
    }
    return true;
  }

  /**
   * Starts a dry run on the apply thread.
   *
   * @param when runs it there: at once, or after the open entries
   */
  private void begin(DryRun run, Executor when) {
    run.isRunning = true;
    when.execute(
        () -> {
          run.execute();
          raftLoop.execute(() -> writes.update(() -> onDryRunEnded(run)));
        });
  }

  private void onDryRunEnded(DryRun run) {
    if (run.isLogged) {
      return;
    }
    run.isRunning = false;
    // A real write does not wait for the repeated dry runs before it.
    while (pending.getFirst() != run && !run.hasOnlyNoOps()) {
      enqueueWhole(pending.removeFirst());
    }
    routeFinished();
  }

  /** Acts on the dry runs in their order, up to the first that has no valid result. */
  private void routeFinished() {
    while (!pending.isEmpty() && !pending.getFirst().isRunning) {
      if (shouldRepeat(pending.getFirst())) {
        pending.forEach(this::maybeRepeat);
      } else {
        route(pending.removeFirst());
      }
    }
  }

  /** Whether to repeat a dry run, since its batch may need no entry after the proposed ones. */
  private boolean shouldRepeat(DryRun run) {
    if (run.count >= MAX_RUNS || !run.hasOnlyNoOps() || writes.isOver(run.batch.term())) {
      return false;
    }
    boolean mustWait = !run.isCurrent(requireNonNull(run.lone.get(0).noOp));
    if (!writes.hasUnappliedCommands()) {
      return mustWait;
    }
    List<CommandBatch> proposed = writes.unappliedBatches();
    if (proposed == null) {
      return false;
    }
    Keys none = new Keys();
    for (int i = 0; i < run.batch.count(); i++) {
      Order order = earlier.orderOf(run.batch, i, none, writes.admittedBatches(), proposed);
      if (order == Order.LOGGED) {
        return false;
      }
      mustWait |= order == Order.AFTER_ENTRIES;
    }
    return mustWait;
  }

  private void maybeRepeat(DryRun run) {
    if (!run.isRunning) {
      run.count++;
      begin(run, writes::afterOpenEntries);
    }
  }

  private void enqueueWhole(DryRun run) {
    run.isLogged = true;
    run.lone.forEach(LoneWrite::claim);
    writes.enqueue(run.batch);
  }

  /** Sends the no-ops of a batch to their confirmation, and the rest to the queue. */
  private void route(DryRun run) {
    CommandBatch batch = run.batch;
    boolean hasNoOp = false;
    for (LoneWrite write : run.lone) {
      hasNoOp |= write.noOp != null;
      write.client.noOpOdds.onDryRunEnded(write.noOp != null);
    }
    List<CommandBatch> proposed = hasNoOp ? writes.unappliedBatches() : null;
    if (proposed == null || writes.isOver(batch.term())) {
      enqueueWhole(run);
      return;
    }
    Keys keys = new Keys();
    Map<@Nullable NodeId, Confirmation> confirmations = new LinkedHashMap<>();
    int next = 0;
    for (int i = 0; i < batch.count(); i++) {
      boolean isLone = next < run.lone.size() && run.lone.get(next).operation == i;
      LoneWrite write = isLone ? run.lone.get(next++) : null;
      if (write == null || write.noOp == null) {
        earlier.add(keys.ofChanges(), batch, i);
        continue;
      }
      Order order = earlier.orderOf(batch, i, keys, writes.admittedBatches(), proposed);
      if (order != Order.FREE || !run.isCurrent(write.noOp)) {
        earlier.add(keys.ofNoOps(), batch, i);
      } else {
        write.isWaiting = true;
        confirmations
            .computeIfAbsent(write.client.forwardedBy(), peer -> new Confirmation(batch))
            .add(write);
      }
    }
    enqueueRest(run, keys);
    confirmations.forEach((peer, confirmation) -> confirmation.begin(peer));
  }

  /** Passes on the operations that do not wait for a confirmation. */
  private void enqueueRest(DryRun run, Keys keys) {
    boolean[] isLeftOut = new boolean[run.batch.count()];
    int restCount = isLeftOut.length;
    for (LoneWrite write : run.lone) {
      if (write.isWaiting) {
        isLeftOut[write.operation] = true;
        restCount--;
      } else {
        write.claim();
      }
    }
    if (restCount > 0) {
      CommandBatch rest =
          restCount == isLeftOut.length ? run.batch : run.batch.copyOf(i -> !isLeftOut[i]);
      earlier.remember(rest, keys);
      writes.enqueue(rest);
    }
  }

  /**
   * Queues the known reply of a no-op, so that the next entry confirms the leader for it. If that
   * entry fails, the write comes back as not executed.
   */
  private void enqueueReply(LoneWrite write, CommandBatch batch) {
    writes.enqueue(batch.answered(write.operation, requireNonNull(write.noOp).reply()));
  }

  /** The no-ops of one batch that came through the same node, until the leader is confirmed. */
  private final class Confirmation implements ReadRequest {
    private final CommandBatch batch;
    private final List<LoneWrite> noOps = new ArrayList<>();

    Confirmation(CommandBatch batch) {
      this.batch = batch;
    }

    void add(LoneWrite write) {
      noOps.add(write);
    }

    /**
     * Asks Raft to confirm that this node still leads.
     *
     * @param peer the node that has forwarded the writes in this term, which counts as its
     *     confirmation; or null
     */
    void begin(@Nullable NodeId peer) {
      if (peer == null) {
        node.readIndex(this);
      } else {
        node.readIndex(this, peer, batch.term());
      }
    }

    @Override
    public void ready() {
      for (LoneWrite write : noOps) {
        if (write.claim() != null) {
          NoOp noOp = requireNonNull(write.noOp);
          dryRuns.answer(batch, write.operation, noOp.reply(), noOp.nanos());
        }
      }
      dryRuns.flush();
    }

    @Override
    public void failed() {
      raftLoop.execute(() -> writes.update(this::enqueueReplies));
    }

    private void enqueueReplies() {
      for (LoneWrite write : noOps) {
        if (write.claim() != null) {
          enqueueReply(write, batch);
        }
      }
    }

    @Override
    public boolean mayUseLease() {
      return false;
    }

    @Override
    public boolean isQuick() {
      return true;
    }

    @Override
    public int count() {
      return noOps.size();
    }
  }
}
