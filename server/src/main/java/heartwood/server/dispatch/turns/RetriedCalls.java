package heartwood.server.dispatch.turns;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.ErrorReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import heartwood.server.replication.SlicedWrite;
import heartwood.server.replication.SlicedWrite.Progress;
import heartwood.server.replication.StepBudget;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the retry of a {@link LongCall} from running as a new call. After a timeout, redis-py and
 * go-redis close their connection, and send the same bytes on another one. So a retry is a call
 * with the hash of a long one whose client has left. Confined to the raft loop.
 *
 * <pre>
 *   the old call                                       its retry
 *   waits for a trial, or is in one                    replaces it
 *   the same, and either client has sent more          gets UNCERTAIN
 *   is past its trial, is logged, or runs in slices    gets UNCERTAIN
 *   took effect undelivered, in the last ten seconds   gets UNCERTAIN
 * </pre>
 *
 * <p>Only one refusal counts for each old call, and only if it reaches its client. The application
 * has then seen an error, so its next call is a new one. BUSY would not do, because Redisson
 * retries it.
 *
 * <p>A retry waits in the {@link Turns}, and is decided before a round. No entry with clients is
 * unapplied then. So the old call's outcome is known, and the retry's client has its earlier
 * replies.
 */
final class RetriedCalls {
  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int MAX_UNDELIVERED = 256;

  private record Logged(CommandBatch batch, int operation, LongCall call) {}

  private record Undelivered(LongCall call, long sinceNanos) {}

  private final StepBudget budget;
  private final Turns turns;
  private final Trials trials;
  private final TrialHost host;

  /** The scripts in unapplied entries that may be long, in their order. */
  private final ArrayDeque<Logged> logged = new ArrayDeque<>();

  private final Map<SlicedWrite, LongCall> sliced = new LinkedHashMap<>();

  /** The oldest first. */
  private final ArrayDeque<Undelivered> undelivered = new ArrayDeque<>();

  /** The calls that awaited a retry at the last {@link #findDeparted}. */
  private final List<LongCall> departed = new ArrayList<>();

  RetriedCalls(StepBudget budget, Turns turns, Trials trials, TrialHost host) {
    this.budget = budget;
    this.turns = turns;
    this.trials = trials;
    this.host = host;
  }

  // ---- Following the long calls ----

  void onArrived(CommandBatch batch) {
    SlicedWrite write = batch.sliced();
    LongCall call = write == null ? null : LongCall.of(batch, 0);
    if (write != null && call != null) {
      sliced.put(write, call);
    }
  }

  /**
   * Records the long calls of a batch that goes into an entry. A script whose cap is at most {@link
   * ScriptCaps#FIRST_CAP} cannot run for long there.
   */
  void onLogged(CommandBatch batch, boolean hasCaps) {
    for (int i = 0; batch.maxScriptCount() > 0 && i < batch.count(); i++) {
      LongCall call = null;
      if (batch.isTried(i)) {
        call = trials.triedCall();
      } else if (batch.isWrite(i) && (!hasCaps || batch.cap(i) > ScriptCaps.FIRST_CAP)) {
        call = LongCall.of(batch, i);
      }
      if (call != null) {
        logged.addLast(new Logged(batch, i, call));
      }
    }
  }

  /** The entry of a batch was applied, or has failed. */
  void onEnded(CommandBatch batch) {
    while (!logged.isEmpty() && logged.getFirst().batch == batch) {
      Logged ended = logged.removeFirst();
      int operation = ended.operation;
      boolean wasLong =
          batch.isTried(operation)
              || batch.steps(operation) > budget.capSteps(ScriptCaps.FIRST_CAP);
      if (wasLong && batch.isUndelivered(operation)) {
        keep(ended.call);
      }
    }
  }

  private void keep(LongCall call) {
    call.hash(); // It then needs its batch no longer.
    undelivered.addLast(new Undelivered(call, host.monotonicNanos()));
    if (undelivered.size() > MAX_UNDELIVERED) {
      undelivered.removeFirst();
    }
  }

  /**
   * Whether a call is running. It is remembered for ten seconds from when this loop sees it end, so
   * the loop must keep checking.
   */
  boolean needsTicks() {
    return !logged.isEmpty() || !sliced.isEmpty();
  }

  void tick() {
    if (!sliced.isEmpty()) {
      sliced.entrySet().removeIf(each -> tryEnd(each.getKey().progress(), each.getValue()));
    }
    while (!undelivered.isEmpty()
        && host.monotonicNanos() - undelivered.getFirst().sinceNanos >= KEPT_NANOS) {
      undelivered.removeFirst();
    }
  }

  private boolean tryEnd(Progress progress, LongCall call) {
    if (progress == Progress.UNDELIVERED) {
      keep(call);
    }
    return progress != Progress.RUNNING;
  }

  void endTerm() {
    logged.clear();
    sliced.clear();
    departed.clear();
  }

  // ---- Finding retries ----

  /** Whether a new batch has a retry, so that it must wait in the {@link Turns}. */
  boolean hasRetry(CommandBatch batch) {
    if (batch.maxScriptCount() == 0 && batch.sliced() == null) {
      return false;
    }
    findDeparted(false);
    for (int i = 0; !departed.isEmpty() && i < batch.count(); i++) {
      if (originalOf(batch, i) != null) {
        return true;
      }
    }
    return false;
  }

  /** Whether the first operation of a batch is a retry. No entry with clients may be unapplied. */
  boolean beginsWithRetry(CommandBatch batch) {
    findDeparted(true);
    return originalOf(batch, 0) != null;
  }

  /** Whether a client's next operation is a retry, by what was known before this round. */
  boolean isRetry(WaitingClient next) {
    return originalOf(next.first().batch(), next.first().operation()) != null;
  }

  /**
   * Collects the calls whose clients have left in {@link #departed}.
   *
   * @param isAllApplied whether no entry with clients is unapplied. A call that the turns will drop
   *     can then no longer take effect, and is left out
   */
  private void findDeparted(boolean isAllApplied) {
    tick();
    departed.clear();
    trials.forEachCall(call -> addPending(call, isAllApplied));
    sliced.values().forEach(call -> addPending(call, isAllApplied));
    logged.forEach(each -> addIfDeparted(each.call));
    undelivered.forEach(each -> addIfDeparted(each.call));
  }

  private void addPending(LongCall call, boolean isAllApplied) {
    if (!isAllApplied || !willBeDropped(call.client)) {
      addIfDeparted(call);
    }
  }

  private void addIfDeparted(LongCall call) {
    if (call.awaitsRetry()) {
      departed.add(call);
    }
  }

  private static boolean willBeDropped(DispatchedClient client) {
    return client.isDropped || client.isFenced();
  }

  /** The call that an operation repeats; null if there is none. */
  private @Nullable LongCall originalOf(CommandBatch batch, int operation) {
    LongCall call =
        departed.isEmpty() || batch.isTried(operation) ? null : LongCall.of(batch, operation);
    if (call == null || willBeDropped(call.client)) {
      return null;
    }
    for (LongCall old : departed) {
      if (old.client != call.client && old.hash() == call.hash()) {
        return old;
      }
    }
    return null;
  }

  // ---- Deciding ----

  /** Decides about each retry that is its client's next operation. */
  void beforeRound() {
    findDeparted(true);
    if (departed.isEmpty()) {
      return;
    }
    for (WaitingClient next : turns.clients()) {
      Cursor first = next.first();
      LongCall original = originalOf(first.batch(), first.operation());
      if (original != null) {
        if (!trials.tryReplace(original, next)) {
          refuse(next, original);
        }
        findDeparted(true);
      }
    }
  }

  private void refuse(WaitingClient retry, LongCall original) {
    CommandBatch write = turns.removeFirst(retry);
    sliced.remove(write.sliced());
    if (undelivered.removeIf(each -> each.call == original)) {
      keep(original); // This reply may stay undelivered too.
    }
    host.refuse(write, ErrorReplies.REPEATED_CALL, original.onRefused(retry.client));
  }
}
