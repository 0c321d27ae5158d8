package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.Errors;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.Moment;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.SpaceUse;
import heartwood.engine.history.UndoHold;
import heartwood.engine.history.frozen.FrozenUndos;
import heartwood.engine.history.patch.PatchJob;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.BelowFloorException;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.engine.keyspace.author.WriteKind;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.resp.ReplySink;
import java.util.List;

/**
 * Runs the internal commands of {@link SlicedRewind}. The slice that ends the job has the reply of
 * REWIND. No client gets the reply of an earlier slice.
 */
final class RewindSlices {
  static final String UNFINISHED = "UNFINISHED";

  private static final String TOO_MANY_JOBS =
      "BUSY " + Jobs.MAX_JOBS + " large REWINDs are running, the command was not executed";

  private static final String ABANDONED =
      "ERR REWIND was abandoned because it made no progress, and changed nothing";

  private final CommandTable table;
  private final UndoScope.Operations operations;

  private RewindSlices(CommandTable table, UndoScope.Operations operations) {
    this.table = table;
    this.operations = operations;
  }

  static void register(CommandTable table, UndoScope.Operations operations) {
    RewindSlices slices = new RewindSlices(table, operations);
    table.register(InternalCommand.REWIND_BEGIN, new Write(slices::begin));
    table.register(InternalCommand.REWIND_SLICE, new Write(slices::slice));
  }

  private void begin(Arguments request, Keyspace keyspace, ReplySink reply) {
    Arguments rewind = SlicedRewind.rewindOf(request);
    String denial = keyspace.rights().refusal(rewind, Rights.Place.TOPLEVEL);
    if (denial != null) {
      throw new CommandException(denial);
    }
    SpaceUse space = SlicedRewind.spaceOf(request);
    if (space.isOverQuota() && !isDryRun(rewind, keyspace)) {
      RewindHolds.onRefused(rewind, keyspace);
      long stampMillis = keyspace.context().stampMillis();
      reply.error(UndoHold.quotaError(UndoHold.allOf(keyspace.reads(), stampMillis)));
      return;
    }
    JobLimits limits = SlicedRewind.limitsOf(request);
    Long planned = RewindPatches.plannedMomentOf(rewind, keyspace, table);
    if (planned != null) {
      Errors.require(Jobs.hasRoom(keyspace), TOO_MANY_JOBS);
      PatchJob.begin(keyspace, planned, limits);
      reply.simpleString(UNFINISHED);
      return;
    }
    RewindJob job =
        RewindAs.matches(rewind, keyspace)
            ? RewindAs.begin(rewind, keyspace, limits, operations)
            : RewindJob.begin(
                keyspace,
                RewindCommand.plan(rewind, keyspace, table, true),
                limits,
                operations,
                FrozenUndos.JOBS);
    RewindHolds holds = RewindHolds.ofBegin(rewind, job, keyspace);
    if (job.advance()) {
      finish(job, space, keyspace, reply);
      holds.onFinished(job.mode());
    } else if (Jobs.hasRoom(keyspace)) {
      job.save();
      holds.onUnfinished();
      reply.simpleString(UNFINISHED);
    } else {
      throw new DiscardException(TOO_MANY_JOBS);
    }
  }

  private boolean isDryRun(Arguments page, Keyspace keyspace) {
    return new RewindOptions(page, SlicedRewind.momentOfPages(page), true, keyspace, table)
        .isDryRun;
  }

  private void slice(Arguments request, Keyspace keyspace, ReplySink reply) {
    RewindJob job =
        RewindJob.find(keyspace, SlicedRewind.jobOf(request), operations, FrozenUndos.JOBS);
    if (job == null) {
      throw new CommandException(ABANDONED);
    }
    RewindHolds holds = RewindHolds.ofSlice(SlicedRewind.jobOf(request), keyspace);
    boolean isReady;
    try {
      requireStillAllowed(job, keyspace);
      isReady = job.advance();
    } catch (CommandException e) {
      abandon(job, holds, e.reply(), reply);
      return;
    } catch (BelowFloorException e) {
      abandon(job, holds, Timeline.belowFloor(e), reply);
      return;
    }
    if (isReady) {
      finish(job, SlicedRewind.spaceOf(request), keyspace, reply);
      holds.onFinished(job.mode());
    } else {
      job.save();
      holds.onUnfinished();
      reply.simpleString(UNFINISHED);
    }
  }

  /**
   * Repeats the checks of REWIND before a slice. Even the job's pinned moment may be gone, because
   * pins do not keep history that is turned off.
   */
  private static void requireStillAllowed(RewindJob job, Keyspace keyspace) {
    new Moments(keyspace).find(new Moment.Revision(job.oldestRevision()));
    if (job.isCopy()) {
      RewindAs.requireAbsent(keyspace, job.key(0));
    }
    if (job.confirmedRevision() != RewindJob.NONE) {
      RewindCommand.requireUnchanged(keyspace, job.confirmedRevision());
      job.confirm(keyspace.history().lastRevision());
    }
  }

  private static void abandon(RewindJob job, RewindHolds holds, String error, ReplySink reply) {
    job.abandon();
    holds.onAbandoned(job.mode());
    reply.error(error);
  }

  private static void finish(RewindJob job, SpaceUse space, Keyspace keyspace, ReplySink reply) {
    keyspace.writer().beginInner(SlicedRewind.REWIND);
    keyspace.writer().recorder().beginWrite(SlicedRewind.REWIND, WriteKind.REPLACES_KEY);
    List<RewindJob.KeyResult> results = job.finish();
    RewindCommand.reply(results, job.mode(), keyspace, reply);
    if (job.mode().measuresSpace()) {
      new RewindSpace(keyspace, job.oldestRevision(), space)
          .reply(job.mode().earlierBytes(), results, reply);
    }
  }
}
