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
 *   lone write ─► look at the applied state ── would write ───────────► log, in its place
 *                   │ no-op             ▲                                ▲
 *                   ├── a logged no-op ─┘ after that entry               │
 *                   │   has its key                                      │
 *                   ├── an earlier, unapplied write has its key ─────────┘
 *                   ▼
 *                 a majority confirms the leader ── fails ────────────► not executed
 *                   ▼
 *                 the reply of the look
 * </pre>
 *
 * <p>A write is never logged after one that arrived later. Its client may have timed out, and an
 * old RPOP would then take a new job. So no write overtakes a look, and the result of a look is
 * final. It is a linearizable read (thesis §6.4): the state has all that was committed at the
 * arrival, and the confirmation follows the arrival. A lease does not replace the confirmation,
 * because no write may depend on clocks.
 *
 * <p>If the client sends more during the confirmation, the reply joins the queue ahead of the new
 * command, and their entry confirms the leader. Holding the new command back instead would let
 * other clients' writes overtake it.
 */
final class LoneWrites {
  /** The raft loop looks at so many writes itself, if the apply thread is idle. */
  private static final int MAX_QUICK_WRITES = 64;

  private static final int MAX_QUICK_BYTES = 64 << 10;

  /** Each argument can be a lookup on the disk, and the raft loop sends no heartbeat meanwhile. */
  private static final int MAX_QUICK_ARGUMENTS = 8;

  /** A look is repeated if entries have outdated it. After so many, its writes are logged. */
  private static final int MAX_LOOKS = 4;

  /** The lone writes of a batch, in their order. */
  private final class Look {
    final CommandBatch batch;
    final List<LoneWrite> lone;

    /** The commit index at their arrival. */
    final long commitIndex = node.core().commitIndex();

    /** The state that was looked at; null if there was no look. */
    AppliedView.@Nullable Point seen;

    int count = 1;

    /** Whether the apply thread has yet to report its result. */
    boolean isRunning;

    /** Whether its writes have gone to the queue, whatever the result. */
    boolean isLogged;

    Look(CommandBatch batch, List<LoneWrite> lone) {
      this.batch = batch;
      this.lone = lone;
    }

    boolean hasOnlyNoOps() {
      return lone.size() == batch.count() && lone.stream().allMatch(write -> write.noOp != null);
    }

    /** An entry that was applied after the look is no longer among the proposed ones. */
    boolean isCurrent(NoOp result) {
      return result.appliedIndex() >= commitIndex && applied.present().equals(seen);
    }

    /** Apply thread. */
    void run() {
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

  /** The looks that wait for the apply thread. Invariant: their batches have only lone writes. */
  private final ArrayDeque<Look> looks = new ArrayDeque<>();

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
    Look look = new Look(batch, lone);
    if (looks.isEmpty() && isQuick(batch, lone) && node.tryRunOnState(look::run)) {
      looks.addLast(look);
      routeFinished();
    } else if (needsEntry) {
      enqueueWhole(look);
    } else {
      looks.addLast(look);
      begin(look, apply);
    }
    return true;
  }

  /** Whether any write waits for a look. */
  boolean isLooking() {
    return !looks.isEmpty();
  }

  /** Ends all looks. Other commands never wait for the apply thread, and never overtake a look. */
  void logAll() {
    while (!looks.isEmpty()) {
      enqueueWhole(looks.removeFirst());
    }
  }

  /** Also queues the reply to each no-op that its client has followed with another command. */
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
      if (batch.isLone(i) && (!isBusy || client.noOpOdds.isWorthALook())) {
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
   * @param when runs the look on the apply thread
   */
  private void begin(Look look, Executor when) {
    look.isRunning = true;
    when.execute(
        () -> {
          look.run();
          raftLoop.execute(() -> writes.update(() -> onLooked(look)));
        });
  }

  private void onLooked(Look look) {
    if (look.isLogged) {
      return;
    }
    look.isRunning = false;
    // A real write does not wait for the repeated looks before it.
    while (looks.getFirst() != look && !look.hasOnlyNoOps()) {
      enqueueWhole(looks.removeFirst());
    }
    routeFinished();
  }

  /** Routes the looks in their order, up to the first that has no valid result. */
  private void routeFinished() {
    while (!looks.isEmpty() && !looks.getFirst().isRunning) {
      if (shouldRepeat(looks.getFirst())) {
        looks.forEach(this::maybeRepeat);
      } else {
        route(looks.removeFirst());
      }
    }
  }

  /** Whether a batch may need no entry once the proposed ones are applied. */
  private boolean shouldRepeat(Look look) {
    if (look.count >= MAX_LOOKS || !look.hasOnlyNoOps() || writes.isOver(look.batch.term())) {
      return false;
    }
    boolean mustWait = !look.isCurrent(requireNonNull(look.lone.get(0).noOp));
    if (!writes.hasUnappliedCommands()) {
      return mustWait;
    }
    List<CommandBatch> proposed = writes.unappliedBatches();
    if (proposed == null) {
      return false;
    }
    Keys none = new Keys();
    for (int i = 0; i < look.batch.count(); i++) {
      Order order = earlier.orderOf(look.batch, i, none, writes.admittedBatches(), proposed);
      if (order == Order.LOGGED) {
        return false;
      }
      mustWait |= order == Order.AFTER_ENTRIES;
    }
    return mustWait;
  }

  private void maybeRepeat(Look look) {
    if (!look.isRunning) {
      look.count++;
      begin(look, writes::afterOpenEntries);
    }
  }

  private void enqueueWhole(Look look) {
    look.isLogged = true;
    look.lone.forEach(LoneWrite::claim);
    writes.enqueue(look.batch);
  }

  /** Sends the no-ops of a batch to their confirmation, and the rest to the queue. */
  private void route(Look look) {
    CommandBatch batch = look.batch;
    boolean hasNoOp = false;
    for (LoneWrite write : look.lone) {
      hasNoOp |= write.noOp != null;
      write.client.noOpOdds.onLooked(write.noOp != null);
    }
    List<CommandBatch> proposed = hasNoOp ? writes.unappliedBatches() : null;
    if (proposed == null || writes.isOver(batch.term())) {
      enqueueWhole(look);
      return;
    }
    Keys keys = new Keys();
    Map<@Nullable NodeId, Confirmation> confirmations = new LinkedHashMap<>();
    int next = 0;
    for (int i = 0; i < batch.count(); i++) {
      boolean isLone = next < look.lone.size() && look.lone.get(next).operation == i;
      LoneWrite write = isLone ? look.lone.get(next++) : null;
      if (write == null || write.noOp == null) {
        earlier.add(keys.ofChanges(), batch, i);
        continue;
      }
      Order order = earlier.orderOf(batch, i, keys, writes.admittedBatches(), proposed);
      if (order != Order.FREE || !look.isCurrent(write.noOp)) {
        earlier.add(keys.ofNoOps(), batch, i);
      } else {
        write.isWaiting = true;
        confirmations
            .computeIfAbsent(write.client.forwardedBy(), peer -> new Confirmation(batch))
            .add(write);
      }
    }
    enqueueRest(look, keys);
    confirmations.forEach((peer, confirmation) -> confirmation.begin(peer));
  }

  /** Passes on the operations that do not wait for a confirmation. */
  private void enqueueRest(Look look, Keys keys) {
    boolean[] isLeftOut = new boolean[look.batch.count()];
    int restCount = isLeftOut.length;
    for (LoneWrite write : look.lone) {
      if (write.isWaiting) {
        isLeftOut[write.operation] = true;
        restCount--;
      } else {
        write.claim();
      }
    }
    if (restCount > 0) {
      CommandBatch rest =
          restCount == isLeftOut.length ? look.batch : look.batch.copyOf(i -> !isLeftOut[i]);
      earlier.remember(rest, keys);
      writes.enqueue(rest);
    }
  }

  /** An entry confirms the leader too. If there is none, the write comes back as not executed. */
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
     * @param peer has forwarded the writes, with tickets of this term. So it confirms the leader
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
