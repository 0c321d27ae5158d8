package heartwood.server.dispatch.turns;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.turns.ScriptCaps.Suspect;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import heartwood.server.replication.StepBudget;
import heartwood.server.replication.read.Trial;
import heartwood.server.replication.read.Trial.Verdict;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Tries the writes that have passed their caps, one at a time. Meanwhile such a write is first in
 * its client's queue, and that queue is parked in {@link Turns}. Confined to the raft loop.
 *
 * <pre>
 *   discarded ──► waiting ──► running ──► passed, starved: logged again
 *                   │ ▲          ├──────► failed, killed: answered with an error
 *                   │ └──────────┘ cancelled
 *                   └──► dropped with its client
 * </pre>
 *
 * <p>A starved trial counts as failed if its call is among the {@link EndlessCalls}. A kill also
 * answers the waiting writes with the same call.
 *
 * <p>A trial is only advice. Whatever it finds, all nodes apply the same entries.
 *
 * <p>Each attempt at least doubles the cap, and beyond 17 billion steps there is none. So a correct
 * script runs in the end. The trade-off is the second run. Logging the trial's effects instead
 * would need a second format for events, invalidations and ONCE, and the data may have changed
 * since its snapshot.
 *
 * <p>The waiting scripts of different users take turns, and so do the different scripts of one
 * user. Scripts whose last trial has failed come last.
 *
 * <p>A trial may always hold 1/32 of the heap. Beyond that, it shares 5/16 of the heap with recent
 * writes, large reads and the state of clients, and ends when they need the memory.
 *
 * <p>A snapshot keeps old pages, so a trial ends when half of the free space above {@code
 * disk-min-free} is gone.
 */
final class Trials {
  // A client that keeps timing out must not fill the queue with writes that outlive it.
  // Each user has these limits.
  private static final int MAX_DEPARTED = 32;
  private static final long MAX_DEPARTED_BYTES = MemoryBounds.MAX_BACKLOG_BYTES / 16;

  private static final class Candidate {
    /** A retry may take the place of the first client. */
    WaitingClient queue;

    final Suspect script;
    final long callHash;

    /** Identifies the write's retries; null if running it twice is safe. */
    @Nullable LongCall call;

    /**
     * The sequence number of the last trial before it arrived. It keeps newer scripts from
     * overtaking it for ever.
     */
    final long arrivalTurn;

    /** Whether its trial was cancelled for a script that has not failed. That happens only once. */
    boolean hasYielded;

    Candidate(WaitingClient queue, Suspect script, long callHash, long arrivalTurn) {
      this.callHash = callHash;
      this.arrivalTurn = arrivalTurn;
      this.queue = queue;
      this.script = script;
    }
  }

  private static final class Departed {
    int count;
    long bytes;
  }

  private record Running(Candidate candidate, Trial trial) {}

  private final StepBudget budget;
  private final Turns turns;
  private final ScriptCaps caps;
  private final TrialHost host;
  private final EndlessCalls endless;

  /** The writes that wait for a trial or are in one, in the order of their discarded runs. */
  private final Set<Candidate> candidates = new LinkedHashSet<>();

  /** The clients whose trials have ended, while CLIENT PAUSE keeps them parked. */
  private final List<DispatchedClient> paused = new ArrayList<>();

  /** The sequence number of each user's last trial. */
  private final Map<Integer, Long> userTurns = new HashMap<>();

  private long lastTurn;

  /** The current trial. It stays until its thread has ended, even if its write was dropped. */
  private @Nullable Running running;

  /** The tried write that is still to be applied. The next trial must see its effects. */
  private @Nullable Candidate logging;

  Trials(StepBudget budget, Turns turns, ScriptCaps caps, TrialHost host) {
    this.budget = budget;
    this.turns = turns;
    this.caps = caps;
    this.host = host;
    this.endless = new EndlessCalls(host);
  }

  /** Queues a trial for a client's first waiting operation, which has exceeded its cap. */
  void add(DispatchedClient client) {
    WaitingClient queue = turns.park(client);
    WriteScripts scripts = new WriteScripts(queue.first().batch(), queue.first().operation());
    Candidate candidate = new Candidate(queue, caps.suspect(scripts), scripts.callHash(), lastTurn);
    candidate.call = LongCall.of(queue.first().batch(), queue.first().operation());
    candidates.add(candidate);
    host.onWaiting(true);
  }

  /**
   * Lets a retry take the place and the trial of a waiting write, which is dropped. Returns false
   * unless each is its client's only pending command.
   */
  boolean tryReplace(LongCall departed, WaitingClient retry) {
    for (Candidate each : candidates) {
      if (each.call == departed && each.queue.count() == 1 && retry.count() == 1) {
        Cursor old = each.queue.first();
        retry.first().batch().cap(retry.first().operation(), old.batch().cap(old.operation()));
        Turns.markDropped(departed.client);
        turns.unpark(departed.client);
        each.queue = turns.park(retry.client);
        each.call = LongCall.of(retry.first().batch(), retry.first().operation());
        return true;
      }
    }
    return false;
  }

  /** Visits the calls on trial or after one, unless they are about to be dropped. */
  void forEachCall(Consumer<LongCall> visitor) {
    for (Candidate each : candidates) {
      if (each.call != null && !each.script.hasFailed) {
        visitor.accept(each.call);
      }
    }
    LongCall tried = triedCall();
    if (tried != null) {
      visitor.accept(tried);
    }
  }

  /** The call that has had its trial, and is still to be applied. */
  @Nullable LongCall triedCall() {
    return logging == null ? null : logging.call;
  }

  /** Learns from a write that has run, whether or not it was tried. */
  void onExecuted(CommandBatch batch, int operation) {
    if (batch.isTried(operation)) {
      logging = null;
    }
    if (!batch.isUndone(operation)) {
      caps.onExecuted(batch, operation);
    } else if (WriteScripts.mayRunLua(batch.spec(operation))) {
      caps.onUndone(batch, operation);
      if (batch.cap(operation) == StepBudget.UNCAPPED
          && batch.steps(operation) > budget.costlySteps()) {
        endless.add(new WriteScripts(batch, operation).callHash());
      }
    }
  }

  /** The entry with a tried write has failed. */
  void onLost() {
    logging = null;
  }

  boolean needsTicks() {
    return !candidates.isEmpty() || !paused.isEmpty();
  }

  /** Follows what other threads change: departures, kills, pauses and the disk. */
  void tick() {
    if (!needsTicks()) {
      return;
    }
    dropDeparted();
    maybeUnpark();
    if (candidates.isEmpty()) {
      onEmpty();
    }
    if (running != null) {
      maybeEnd(running);
    }
  }

  private void onEmpty() {
    userTurns.clear();
    caps.forgetOrdinary();
    host.onWaiting(false);
  }

  private void dropDeparted() {
    Map<Integer, Departed> byUser = new HashMap<>();
    for (Iterator<Candidate> all = candidates.iterator(); all.hasNext(); ) {
      Candidate each = all.next();
      DispatchedClient client = each.queue.client;
      if (!client.hasLeft()) {
        continue;
      }
      each.script.hasFailed |= client.state().isKilled() && isRunning(each);
      Departed departed = byUser.computeIfAbsent(each.queue.userNumber, user -> new Departed());
      boolean isTooMany =
          (departed.count >= MAX_DEPARTED || departed.bytes >= MAX_DEPARTED_BYTES)
              && !isRunning(each);
      if (each.script.hasFailed || client.state().isKilled() || client.isFenced() || isTooMany) {
        all.remove();
        Turns.markDropped(client);
        turns.unpark(client);
      } else {
        departed.count++;
        departed.bytes += each.queue.bytes();
      }
    }
  }

  private boolean isRunning(Candidate candidate) {
    return running != null && running.candidate == candidate;
  }

  private void maybeUnpark() {
    if (!host.isPaused()) {
      paused.forEach(turns::unpark);
      paused.clear();
    }
  }

  private void maybeEnd(Running now) {
    Candidate candidate = now.candidate;
    if (!candidates.contains(candidate)) {
      now.trial.tryEnd(Verdict.CANCELLED);
    } else if (host.lacksDisk()) {
      now.trial.tryEnd(Verdict.STARVED);
    } else if (candidate.script.hasFailed && !candidate.hasYielded && !next().script.hasFailed) {
      candidate.hasYielded = true;
      now.trial.tryEnd(Verdict.CANCELLED);
    }
  }

  void maybeBegin() {
    if (running != null
        || candidates.isEmpty()
        || (logging != null && !logging.queue.client.isDropped)) {
      return;
    }
    Candidate next = next();
    next.script.lastTurn = ++lastTurn;
    userTurns.put(next.queue.userNumber, lastTurn);
    Cursor write = next.queue.first();
    running = new Running(next, host.begin(write.batch(), write.operation(), this::onEnded));
  }

  /**
   * The candidate for the next trial. Scripts that have failed come last. Users take turns, and so
   * do each user's scripts.
   */
  private Candidate next() {
    return Collections.min(
        candidates,
        Comparator.<Candidate, Boolean>comparing(each -> each.script.hasFailed)
            .thenComparingLong(each -> userTurns.getOrDefault(each.queue.userNumber, 0L))
            .thenComparingLong(each -> Math.max(each.arrivalTurn, each.script.lastTurn))
            .thenComparingLong(each -> each.script.lastTurn));
  }

  private void onEnded() {
    Running ended = requireNonNull(running);
    running = null;
    if (ended.trial.verdict() == Verdict.KILLED) {
      killSameCalls(ended);
    } else if (ended.trial.verdict() != Verdict.CANCELLED && candidates.contains(ended.candidate)) {
      follow(ended.trial, ended.candidate);
    }

    tick();
  }

  private void killSameCalls(Running killed) {
    for (Candidate each : List.copyOf(candidates)) {
      if (each.callHash == killed.candidate.callHash) {
        follow(killed.trial, each);
      }
    }
  }

  private void follow(Trial trial, Candidate candidate) {
    WaitingClient queue = candidate.queue;
    candidates.remove(candidate);
    paused.add(queue.client);
    boolean mayRun =
        trial.verdict() == Verdict.PASSED
            || (trial.verdict() == Verdict.STARVED && !endless.contains(candidate.callHash));
    if (!mayRun) {
      candidate.script.fail();
      host.fail(queue.removeFirst(), trial);
      return;
    }
    Cursor write = queue.first();
    int cap = StepBudget.UNCAPPED;
    if (trial.verdict() == Verdict.PASSED) {
      caps.clear(candidate.script, trial.steps());
      endless.remove(candidate.callHash);
      cap = budget.capAfter(write.batch().cap(write.operation()), trial.steps());
    }
    write.batch().onTried(write.operation(), cap);
    logging = candidate;
  }

  /** Forgets all writes. {@link Turns} gives them back, except those whose kill was confirmed. */
  void endTerm() {
    if (running != null
        && !running.trial.tryEnd(Verdict.CANCELLED)
        && running.trial.verdict() == Verdict.KILLED) {
      killSameCalls(running);
    }
    candidates.clear();
    paused.clear();
    logging = null;
    onEmpty();
  }
}
