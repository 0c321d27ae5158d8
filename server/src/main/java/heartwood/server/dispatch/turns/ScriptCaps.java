package heartwood.server.dispatch.turns;

import heartwood.server.dispatch.turns.WriteScripts.Kind;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.StepBudget;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the cap with which a write is first logged, and remembers the scripts that have passed
 * theirs. Confined to the raft loop.
 *
 * <p>A script that has reached its cap, and has not passed a trial since, gets only a million
 * steps, so that retries hardly delay other clients. A transaction of 1,000 or more scripts gets
 * more than the first cap. The run after a trial gets at least twice the trial's steps, and twice
 * the last cap.
 *
 * <p>A transaction with WATCH gets no trial, because other clients would change its keys meanwhile.
 */
final class ScriptCaps {
  /**
   * The cap of a script that has never exceeded one: about 17 million steps by default. A script
   * that calls commands takes up to half a second for them.
   */
  static final int FIRST_CAP = StepBudget.BUDGET_CAP;

  /**
   * The cap of a script that has exceeded its cap and not passed a trial since: about a million
   * steps by default.
   */
  private static final int SUSPECT_CAP = 1;

  /**
   * The highest cap that passed trials can give a script: eight times the first. If such a script
   * later loops for ever, it blocks other clients for that long, once.
   */
  private static final int MAX_EARNED_CAP = FIRST_CAP + 3;

  /** How long an earned cap lasts without a call that needs it. */
  private static final long EARNED_NANOS = TimeUnit.DAYS.toNanos(1);

  // A transaction's cap doubles at so many scripts, and again at twice as many.
  private static final int MANY_SCRIPTS = 1000;
  private static final int MAX_DOUBLINGS = 2;

  private static final int MAX_SUSPECTS = 4096;

  /** One user's script, or the scripts of its transaction, after a run was discarded. */
  static final class Suspect {
    /** Whether its last trial has failed, or was killed. */
    boolean hasFailed;

    /** The sequence number of its last trial, or 0. */
    long lastTurn;

    /** {@link #SUSPECT_CAP}, or the cap that it has earned since a run was last discarded. */
    private int cap = SUSPECT_CAP;

    private long lastLongNanos;

    void fail() {
      hasFailed = true;
      cap = SUSPECT_CAP;
    }
  }

  private final StepBudget budget;
  private final LongSupplier nanos;

  /** The least recently used first. */
  private final Map<Kind, Suspect> suspects = new LinkedHashMap<>(16, 0.75f, true);

  /**
   * A filter of the suspects' {@link WriteScripts#hint}s, so that the texts of most other scripts
   * need not be hashed. Invariant: it has the hint of each suspect.
   */
  private final BitSet hints = new BitSet();

  ScriptCaps(StepBudget budget, LongSupplier monotonicNanos) {
    this.budget = budget;
    this.nanos = monotonicNanos;
  }

  /** Sets the caps of the writes that have had no trial. */
  void assign(CommandBatch batch, boolean isOn) {
    for (int i = 0; i < batch.count(); i++) {
      if (batch.isWrite(i) && !batch.isTried(i) && WriteScripts.mayRunLua(batch.spec(i))) {
        batch.cap(i, isOn ? capOf(new WriteScripts(batch, i)) : StepBudget.UNCAPPED);
      }
    }
  }

  private int capOf(WriteScripts scripts) {
    // Other clients write during a trial, so a transaction with WATCH might never succeed.
    if (scripts.count() == 0 || scripts.hasWatched()) {
      return StepBudget.UNCAPPED;
    }
    int doublings = Math.min(MAX_DOUBLINGS, scripts.count() / MANY_SCRIPTS);
    Suspect script = find(scripts);
    int cap = script == null ? FIRST_CAP : currentCap(script);
    return Math.max(cap, Math.min(cap, FIRST_CAP) + doublings);
  }

  private @Nullable Suspect find(WriteScripts scripts) {
    return hints.get(scripts.hint()) ? suspects.get(scripts.kind()) : null;
  }

  private int currentCap(Suspect script) {
    if (script.cap > FIRST_CAP && nanos.getAsLong() - script.lastLongNanos >= EARNED_NANOS) {
      script.cap = FIRST_CAP;
    }
    return script.cap;
  }

  /** Gives these scripts the {@link #SUSPECT_CAP}, because a run of them was discarded. */
  Suspect suspect(WriteScripts scripts) {
    Suspect suspect = suspects.computeIfAbsent(scripts.kind(), kind -> new Suspect());
    suspect.cap = SUSPECT_CAP;
    hints.set(scripts.hint());
    if (suspects.size() > MAX_SUSPECTS) {
      suspects.remove(suspects.keySet().iterator().next());
    }
    return suspect;
  }

  /**
   * Records that a script has finished after this many steps, and raises its cap to allow twice as
   * many, up to {@link #MAX_EARNED_CAP}.
   */
  void clear(Suspect script, long steps) {
    // A cap that is still too low would only make each discarded run longer.
    int earned =
        steps > budget.capSteps(MAX_EARNED_CAP)
            ? FIRST_CAP
            : Math.min(MAX_EARNED_CAP, budget.capAfter(FIRST_CAP - 1, steps));
    script.cap = Math.max(currentCap(script), earned);
    script.hasFailed = false;
    script.lastLongNanos = nanos.getAsLong();
  }

  /** Learns from an executed write that no limit has undone. */
  void onExecuted(CommandBatch batch, int operation) {
    boolean replacesTrial = batch.isTried(operation) && batch.cap(operation) == StepBudget.UNCAPPED;
    if (!replacesTrial && batch.steps(operation) <= budget.capSteps(FIRST_CAP)) {
      return;
    }
    Suspect script = find(new WriteScripts(batch, operation));
    if (script != null && replacesTrial) {
      clear(script, batch.steps(operation));
    } else if (script != null) {
      script.lastLongNanos = nanos.getAsLong();
    }
  }

  /** Learns from a write that a limit has undone. */
  void onUndone(CommandBatch batch, int operation) {
    WriteScripts scripts = new WriteScripts(batch, operation);
    if (batch.isTried(operation)) {
      suspect(scripts).fail();
    } else if (batch.steps(operation) > budget.costlySteps()
        && batch.cap(operation) != StepBudget.UNCAPPED) {
      suspect(scripts); // It may run out of memory just below its cap, at each retry.
    } else {
      Suspect script = find(scripts);
      if (script != null) {
        script.cap = Math.min(FIRST_CAP, script.cap);
      }
    }
  }

  /** Forgets the scripts that have the first cap again. No write may be waiting for a trial. */
  void forgetOrdinary() {
    suspects.values().removeIf(each -> currentCap(each) == FIRST_CAP);
    hints.clear();
    suspects.keySet().forEach(kind -> hints.set(kind.hint()));
  }
}
