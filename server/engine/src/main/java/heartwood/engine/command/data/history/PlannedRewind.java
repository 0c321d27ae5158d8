package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandExecutor;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.SilentSink;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.patch.Guard;
import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.PatchJob;
import heartwood.engine.history.plan.NetTotals;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.plan.Verb;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindJob.Mode;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The leader's side of a planned REWIND. Each call of {@link #nextStep} is a read: it learns what
 * the last patch has done, plans further keys, and returns the next patch. None of this runs in the
 * log, so its rules may change in any release. Confined to one thread at a time.
 */
public final class PlannedRewind {

  /** What the first read has found. It refers to no keyspace. */
  private record Page(
      List<byte[]> keys,
      List<RewindEnding.Key> others,
      Mode mode,
      UndoOptions options,
      RewindChoice.Notices notices,
      long indexRevision,
      RewindHolds.@Nullable Held held,
      PlannedKeys planned) {}

  private final CommandTable table;
  private final Verb.Table verbs;
  private final Arguments rewind;
  private final long job;
  private @Nullable Page page;

  /**
   * @param job the revision of the REWIND's first entry
   */
  public PlannedRewind(CommandTable table, Arguments rewind, long job) {
    this.table = table;
    this.rewind = rewind;
    this.job = job;
    verbs = new TableVerbs(table);
  }

  /** Whether a running job waits for patches, and not for slices. */
  public static boolean isPlanned(Keyspace keyspace, long job) {
    return PatchJob.find(keyspace, job) != null;
  }

  /** The request for the next log entry. The state must have all earlier ones. */
  public Arguments nextStep(
      CommandExecutor executor, ReadTxn rows, int database, CommandContext context) {
    List<Arguments> step = new ArrayList<>();
    ReplySink errors =
        new SilentSink(RespVersion.RESP2) {
          @Override
          public void error(String message) {
            step.add(lastStep(message));
          }
        };
    executor.read(
        (args, keyspace, reply) -> step.add(SlicedRewind.patch(job, plan(keyspace).encode())),
        rewind,
        database,
        rows,
        context,
        errors);
    return step.get(0);
  }

  /** The request that ends the job with an error. A hold stays, because a retry may succeed. */
  public Arguments lastStep(String error) {
    return SlicedRewind.patch(
        job, new RewindPatch(List.of(), null, RewindEnding.ofError(error)).encode());
  }

  private RewindPatch plan(Keyspace keyspace) {
    PatchJob stored = PatchJob.find(keyspace, job);
    if (stored == null) {
      return new RewindPatch(List.of(), null, null);
    } // The log replies that it was abandoned.
    boolean isFirst = page == null;
    Page open = page == null ? open(keyspace, stored) : page;
    page = open;
    Selection selection = selectionOf(open.mode, open.options, open.keys, keyspace);
    PlannedKeys.Tools tools =
        new PlannedKeys.Tools(
            keyspace,
            selection,
            PlanSelection.plannerOf(
                rewind, keyspace, verbs, requireNonNull(open.mode.scope()), selection));
    if (!isFirst) {
      open.planned.onApplied(stored, new Guard(keyspace, RewindPatches.kindsIn(table), job), tools);
    }
    List<KeyPatch> keys = open.planned.nextPatch(tools);
    return new RewindPatch(keys, open.held, open.planned.isLastPatch() ? endingOf(open) : null);
  }

  private Page open(Keyspace keyspace, PatchJob stored) {
    RewindChoice choice = RewindCommand.choose(rewind, keyspace, table, true, true);
    RewindJob.Plan chosen = choice.plan();
    Mode mode = chosen.mode();

    List<RewindEnding.Key> others = new ArrayList<>();
    if (choice.options().mayTakeFlush()) {
      RewindJob.droppedIndexes(keyspace, mode, chosen.indexRevision() != RewindJob.NONE)
          .forEach(index -> others.add(new RewindEnding.Key(index, null)));
    }
    chosen.missing().forEach(key -> others.add(PlanResults.ofMissing(key.name(), key.reason())));
    return new Page(
        chosen.keys(),
        others,
        mode,
        choice.options(),
        choice.notices(),
        chosen.indexRevision(),
        RewindHolds.heldBy(rewind, mode, stored.pinnedRevision(), keyspace),
        new PlannedKeys(chosen.keys(), mode.isDryRun(), choice.options().asksForPlan));
  }

  private static Selection selectionOf(
      Mode mode, UndoOptions options, List<byte[]> keys, Keyspace keyspace) {
    UndoScope scope = requireNonNull(mode.scope());
    if (mode.cursor() != RewindJob.NONE) {
      return PlanSelection.of(scope, options, key -> !scope.leavesOut(key, keyspace));
    }
    Set<ByteBuffer> named = keys.stream().map(ByteBuffer::wrap).collect(Collectors.toSet());
    return PlanSelection.of(scope, options, key -> named.contains(ByteBuffer.wrap(key)));
  }

  private static RewindEnding endingOf(Page page) {
    List<RewindEnding.Key> results =
        page.mode.cursor() == RewindJob.NONE
            ? page.keys.stream().map(page.planned::resultOf).toList()
            : Stream.concat(page.planned.results().stream(), page.others.stream()).toList();
    NetTotals totals = page.planned.totals;
    Mode mode = page.mode;
    if (page.options.hasCorrection()) {
      mode =
          new Mode(
              mode.isDryRun(),
              true,
              mode.listsCauses(),
              mode.cursor(),
              mode.untilRevision(),
              null,
              mode.earlierBytes());
    }
    return new RewindEnding(
        null,
        mode,
        results,
        totals == null ? null : totals.rows().stream().map(PlanResults::of).toList(),
        page.notices,
        page.indexRevision);
  }
}
