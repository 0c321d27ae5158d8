package heartwood.server.replication;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.data.history.PlannedRewind;
import heartwood.engine.history.SpaceUse;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.resp.Request;
import org.jspecify.annotations.Nullable;

/**
 * A client's write that may take many entries, on the leader that took it. Each step is a batch of
 * its own for the same client, database and term. The reply of a step is dropped if the step leaves
 * its job running. Created on an event loop, then confined to the apply thread.
 *
 * <p>Only this leader goes on with the job, and only while every step succeeds. So a write that is
 * reported as failed or unknown cannot take effect after its last proposed entry. Log time abandons
 * the job that it leaves behind.
 */
public final class SlicedWrite {
  /** How far the write has come. */
  public enum Progress {
    RUNNING,
    /** The write has failed, or has finished while its client still waited. */
    ENDED,
    /** The write has taken effect after its client had left. */
    UNDELIVERED
  }

  private final CommandBatch request;
  private final SliceQueue queue;

  private volatile Progress progress = Progress.RUNNING;

  /** The id of its job, which is the revision of the first step; 0 before that is applied. */
  private long job;

  /** The time that its steps have taken to apply. */
  private long workNanos;

  /**
   * Whether the data exceeded max-data-bytes when the write began. If so, a rewind gets a second
   * step only if it is a dry run.
   */
  private final boolean isOverQuota;

  /** Null unless it is a REWIND that the leader plans. */
  private @Nullable PlannedRewind planned;

  /** The next step of such a REWIND. */
  private @Nullable Arguments patch;

  private boolean hasPatched;

  /**
   * @param request has only the client's command, and is never proposed
   */
  public SlicedWrite(CommandBatch request, SliceQueue queue, boolean isOverQuota) {
    this.isOverQuota = isOverQuota;
    this.request = request;
    this.queue = queue;
  }

  /** Whether a logged command is the first step of a sliced write. */
  public static boolean isBegin(CommandSpec logged) {
    return logged.id() == SlicedRewind.BEGIN || logged.id() == InternalCommand.DROP_BEGIN.id();
  }

  /** Whether a logged command is a step of a sliced write after the first. */
  public static boolean isSlice(CommandSpec logged) {
    return logged.id() == SlicedRewind.SLICE
        || logged.id() == SlicedRewind.PATCH
        || logged.id() == InternalCommand.DROP_SLICE.id();
  }

  /** The batch for the first step. */
  public CommandBatch begin(CommandTable table, Request asked, JobLimits limits) {
    return isDrop()
        ? step(table.get(InternalCommand.DROP_BEGIN), SlicedDrop.begin(asked, limits))
        : step(
            table.get(InternalCommand.REWIND_BEGIN), withSpace(SlicedRewind.begin(asked, limits)));
  }

  CommandBatch nextSlice(CommandTable table) {
    if (patch != null) {
      return step(table.get(InternalCommand.REWIND_PATCH), withSpace(patch));
    }
    return isDrop()
        ? step(table.get(InternalCommand.DROP_SLICE), SlicedDrop.slice(request.arguments(0), job))
        : step(table.get(InternalCommand.REWIND_SLICE), withSpace(SlicedRewind.slice(job)));
  }

  private Arguments withSpace(Arguments step) {
    SpaceUse space = queue.space();
    return SlicedRewind.withSpace(step, isOverQuota ? space.overQuota() : space);
  }

  private CommandBatch step(CommandSpec spec, Request step) {
    return request.withStep(this, spec, step);
  }

  /**
   * Whether the command is FT.DROPINDEX and not REWIND. Each step of a drop takes effect at once,
   * and frees space.
   */
  private boolean isDrop() {
    return request.spec(0).id() == SlicedDrop.DROPINDEX;
  }

  /** The batch with the client's own command. */
  public CommandBatch request() {
    return request;
  }

  /** Any thread. */
  public Progress progress() {
    return progress;
  }

  /** Whether the command is a REWIND that only reports what it would change. Any thread. */
  public boolean isDryRun() {
    return !isDrop() && SlicedRewind.isDryRun(request.arguments(0));
  }

  /**
   * Whether it may have changed keys although it has not ended. Each patch takes effect at once.
   */
  public boolean mayBePartial() {
    return hasPatched;
  }

  /** Whether a step was applied. */
  public boolean hasBegun() {
    return job != 0;
  }

  /** Ends the write, because its latest step was not applied on this node. */
  public void onFailed() {
    progress = Progress.ENDED;
    queue.onStepEnded(this);
  }

  /**
   * Called after a step was applied. If the job has ended or failed, sends that step's reply to the
   * client. Otherwise it drops the reply, and queues the next step unless space is short.
   */
  public void onApplied(CurrentState state, BatchReplies replies, long beginNanos) {
    if (hasBegun()) {
      replies.calls().onBackground();
      hasPatched = planned != null && !isDryRun();
    } else {
      job = state.revision();
    }
    workNanos += System.nanoTime() - beginNanos;
    queue.onStepEnded(this);
    if (replies.isError() || !Jobs.isRunning(state.store().read(), job, state.stampMillis())) {
      boolean isUndelivered = !replies.isError() && request.client(0).hasLeft();
      progress = isUndelivered ? Progress.UNDELIVERED : Progress.ENDED;
      replies.end(request, 0, request.arguments(0), System.nanoTime() - workNanos);
      return;
    }
    replies.cancel();
    String refusal = isDrop() || isOverQuota ? null : queue.refusal();
    if (planned == null
        && !isDrop()
        && job == state.revision()
        && PlannedRewind.isPlanned(state.reading(), job)) {
      planned = queue.newPlan(request.arguments(0), job);
    }
    if (refusal == null && planned != null) {
      queue.addAfterPlan(this, planned, next -> patch = next);
    } else if (refusal == null) {
      queue.add(this);
    } else {
      progress = Progress.ENDED;
      replies.reject(request, 0, refusal);
    }
  }
}
