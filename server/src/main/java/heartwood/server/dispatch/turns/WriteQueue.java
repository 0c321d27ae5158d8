package heartwood.server.dispatch.turns;

import static java.util.Objects.requireNonNull;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.Cut;
import heartwood.server.replication.EntryProposal;
import heartwood.server.replication.EntryProposal.Outcome;
import heartwood.server.replication.ScheduledRetry;
import heartwood.server.replication.StepBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;

/**
 * Decides which batches the leader may log next, so that the log holds little unapplied work.
 * Confined to the raft loop.
 *
 * <pre>
 *   add ──────────────► admitted ──► unapplied entries ──► executed
 *    │ too much work       ▲               │
 *    └───────► turns ──────┘ a round       │ skipped after a cut
 *                ▲─────────────────────────┘
 * </pre>
 *
 * <p>A write that has passed its cap is skipped too. Its client then waits for {@link Trials}. The
 * retry of a long call waits in the turns, where {@link RetriedCalls} decides about it.
 *
 * <p>Invariants:
 *
 * <ol>
 *   <li>All batches and entries belong to one term.
 *   <li>A client's operations are in its order: in entries, then admitted, then in the turns.
 *   <li>A round begins, and a cut ends, only while no entry with clients is unapplied. So the
 *       leader knows all that was skipped, and what the last round has cost.
 * </ol>
 */
public final class WriteQueue {
  /**
   * No entry is proposed while this many are committed and unapplied. That bounds the work if the
   * estimates are too low, but no entry exceeds its budget.
   */
  private static final int MAX_COMMITTED_ENTRIES = 8;

  private final StepBudget budget;
  private final CostEstimates estimates;
  private final Turns turns;
  private final ScriptCaps caps;
  private final Trials trials;
  private final RetriedCalls retried;
  private final TrialHost trialHost;
  private final Consumer<List<CommandBatch>> onDropped;
  private final ArrayDeque<CommandBatch> admitted = new ArrayDeque<>();

  /** The proposed entries with clients that are neither applied nor failed, in order. */
  private final List<EntryProposal> unapplied = new ArrayList<>();

  /**
   * The entry that has exceeded its step budget or a script's cap, and the later ones, whose
   * operations all nodes have skipped.
   */
  private final List<EntryProposal> cut = new ArrayList<>();

  /** The estimated steps of the admitted batches and of the unapplied entries. */
  private long pendingSteps;

  private boolean mustResume;

  /**
   * @param onDropped gets operations that will never run, because their clients have left
   */
  public WriteQueue(
      StepBudget budget, TrialHost trialHost, Consumer<List<CommandBatch>> onDropped) {
    this.budget = budget;
    this.estimates = new CostEstimates(budget);
    this.turns = new Turns(budget, estimates, this::isRetry);
    this.caps = new ScriptCaps(budget, trialHost::monotonicNanos);
    this.trials = new Trials(budget, turns, caps, trialHost);
    this.retried = new RetriedCalls(budget, turns, trials, trialHost);
    this.trialHost = trialHost;
    this.onDropped = onDropped;
  }

  private boolean isRetry(WaitingClient next) {
    return retried.isRetry(next);
  }

  public StepBudget budget() {
    return budget;
  }

  public void add(CommandBatch batch) {
    long steps = 0;
    retried.onArrived(batch);
    boolean mustWait = !turns.isEmpty() || retried.hasRetry(batch);
    for (int i = 0; i < batch.count() && !mustWait; i++) {
      steps += estimates.of(batch, i);
      mustWait = ((DispatchedClient) batch.client(i)).isDropped || turns.isParked(batch.client(i));
    }
    if (mustWait || pendingSteps + steps > budget.admittedSteps()) {
      turns.addLast(batch);
    } else {
      batch.estimatedSteps(steps);
      pendingSteps += steps;
      admitted.addLast(batch);
    }
  }

  /** The batches for the next entries. */
  public Collection<CommandBatch> admitted() {
    return admitted;
  }

  /** The proposed entries with clients that were not applied at the last {@link #advance}. */
  public List<EntryProposal> unapplied() {
    return unapplied;
  }

  /** Removes the first admitted batches for an entry, and gives their scripts caps. */
  public List<CommandBatch> take(int count) {
    boolean hasCaps = trialHost.isOn();
    List<CommandBatch> batches = new ArrayList<>(count);
    for (int i = 0; i < count; i++) {
      caps.assign(admitted.getFirst(), hasCaps);
      retried.onLogged(admitted.getFirst(), hasCaps);
      batches.add(admitted.removeFirst());
    }
    return batches;
  }

  /** Whether {@link #tick} must be called. */
  public boolean hasTrials() {
    return trials.needsTicks() || retried.needsTicks();
  }

  public void tick() {
    trials.tick();
    retried.tick();
  }

  /** Whether the log may take another entry with clients. */
  public boolean mayPropose() {
    return cut.isEmpty()
        && (unapplied.size() < MAX_COMMITTED_ENTRIES
            || unapplied.get(MAX_COMMITTED_ENTRIES - 1).outcome() == Outcome.OPEN);
  }

  /** Whether operations wait for a round. */
  public boolean hasTurns() {
    return !turns.isEmpty();
  }

  /**
   * Whether the next entry with clients must carry the flag that makes nodes execute commands again
   * after a cut.
   */
  public boolean mustResume() {
    return mustResume;
  }

  /** An entry with clients is proposed. */
  public void onProposed(EntryProposal entry) {
    mustResume = false;
    unapplied.add(entry);
  }

  /**
   * Learns from the entries that have ended, and admits the next round if it is due.
   *
   * @param onRequeued gets each entry of a cut, once its skipped operations wait here again
   */
  public void advance(Consumer<EntryProposal> onRequeued) {
    while (!unapplied.isEmpty() && hasEnded(unapplied.get(0))) {
      onEnded(unapplied.remove(0));
    }
    if (!cut.isEmpty() && unapplied.isEmpty()) {
      requeueSkipped();
      cut.forEach(onRequeued);
      cut.clear();
    }
    if (!turns.isEmpty() && unapplied.isEmpty() && admitted.isEmpty()) {
      admitRound();
    }
    trials.maybeBegin();
  }

  private static boolean hasEnded(EntryProposal entry) {
    return entry.isApplied()
        || (entry.outcome() != Outcome.OPEN && entry.outcome() != Outcome.COMMITTED);
  }

  private void onEnded(EntryProposal entry) {
    long estimatedSteps = estimateOf(entry.batches());
    pendingSteps -= estimatedSteps;
    long steps = 0;
    for (CommandBatch batch : entry.batches()) {
      retried.onEnded(batch);
      steps += learnFrom(batch, entry.cut() != null);
    }
    if (entry.cut() != null) {
      cut.add(entry);
    } else if (steps > 2 * estimatedSteps + budget.admittedSteps() / 4) {
      revokeAdmitted(); // Their estimates may be as wrong.
    } else if (turns.isEmpty() && admitted.isEmpty()) {
      turns.forgetUsers();
    }
  }

  private long learnFrom(CommandBatch batch, boolean isRequeued) {
    long sum = 0;
    for (int i = 0; i < batch.count(); i++) {
      int steps = batch.steps(i);
      if (steps > 0) {
        estimates.learn(batch, i);
        trials.onExecuted(batch, i);
      } else if (batch.isTried(i) && !isRequeued) {
        trials.onLost();
      }
      if (steps > budget.costlySteps()) {
        turns.onCostly((DispatchedClient) batch.client(i), steps);
      }
      sum += steps;
    }
    return sum;
  }

  private void requeueSkipped() {
    revokeAdmitted();
    List<CommandBatch> skipped = new ArrayList<>();
    for (EntryProposal entry : cut) {
      Cut parts = requireNonNull(entry.cut());
      skipped.addAll(parts.skipped());
      parts.unserved().forEach(ScheduledRetry::skipped);
    }
    turns.addFirst(skipped);
    if (requireNonNull(cut.get(0).cut()).isOverCap()) {
      onOverCap(skipped.get(0));
    }
    mustResume = true;
  }

  /**
   * Queues a trial for a write that has exceeded its cap, unless it is a retry. The leader may have
   * learned only now that an earlier call's client has left.
   */
  private void onOverCap(CommandBatch batch) {
    if (!retried.beginsWithRetry(batch)) {
      trials.add((DispatchedClient) batch.client(0));
    }
  }

  private void revokeAdmitted() {
    pendingSteps -= estimateOf(admitted);
    turns.addFirst(admitted);
    admitted.clear();
  }

  private void admitRound() {
    List<CommandBatch> dropped = new ArrayList<>();
    retried.beforeRound();
    turns.takeRound(admitted, dropped);
    pendingSteps += estimateOf(admitted);
    if (!dropped.isEmpty()) {
      onDropped.accept(dropped);
    }
  }

  private static long estimateOf(Collection<CommandBatch> batches) {
    long steps = 0;
    for (CommandBatch batch : batches) {
      steps += batch.estimatedSteps();
    }
    return steps;
  }

  /** Forgets the term's entries, and returns the operations that are in none. */
  public List<CommandBatch> endTerm() {
    List<CommandBatch> unlogged = new ArrayList<>(admitted);
    trials.endTerm();
    retried.endTerm();
    turns.drainTo(unlogged);
    admitted.clear();
    unapplied.clear();
    cut.clear();
    pendingSteps = 0;
    mustResume = false;
    return unlogged;
  }
}
