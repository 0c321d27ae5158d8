package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.patch.CommandKinds;
import heartwood.engine.history.patch.PatchJob;
import heartwood.engine.history.rewind.LaterUndos;
import heartwood.engine.history.rewind.RewindJob;
import heartwood.engine.history.rewind.RewindJob.Mode;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.DestructiveWrites;
import heartwood.engine.version.Feature;
import heartwood.resp.ReplySink;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The logged side of a planned REWIND. Its first entry only begins a {@link PatchJob}. The leader
 * then plans in reads, and logs one {@link RewindPatch} after another until one replies. Stateless.
 */
final class RewindPatches {
  private static final String ABANDONED =
      "ERR REWIND was abandoned because it made no progress. It may have changed some keys, and is safe to repeat";

  private RewindPatches() {}

  static void register(CommandTable table) {
    table.register(
        InternalCommand.REWIND_PATCH,
        new Write((request, keyspace, reply) -> patch(request, keyspace, kindsIn(table), reply)));
  }

  /** These lists are rules of the log. A change needs a new cluster version. */
  static CommandKinds kindsIn(CommandTable table) {
    Function<String, Set<Integer>> ids =
        names ->
            Stream.of(names.split(" ", -1))
                .map(table::named)
                .filter(Objects::nonNull)
                .map(CommandSpec::id)
                .collect(Collectors.toUnmodifiableSet());
    return new CommandKinds(
        SlicedRewind.REWIND,
        ids.apply(
            "incr incrby decr decrby incrbyfloat hincrby hincrbyfloat zincrby json.numincrby"),
        ids.apply("expire expireat pexpire pexpireat persist getex"),
        ids.apply("lpush lpushx lpop blpop"),
        ids.apply("rpush rpushx rpop brpop rpoplpush brpoplpush"),
        ids.apply("lmpop blmpop lmove blmove"));
  }

  /**
   * The revision that a REWIND goes back to, if the leader must plan it; otherwise null. A plain
   * restore needs no plan.
   */
  static @Nullable Long plannedMomentOf(Arguments rewind, Keyspace keyspace, CommandTable table) {
    int time = SlicedRewind.momentOfPages(rewind);
    if (!keyspace.has(Feature.PATCHES) || RewindAs.matches(rewind, keyspace)) {
      return null;
    } else if (time == 0) {
      return RewindCommand.hasOptionsOfKeys(rewind, keyspace, table)
          ? RewindCommand.choose(rewind, keyspace, table, true, true)
              .plan()
              .moments()
              .get(0)
              .context()
              .revision()
          : null;
    }
    RewindOptions options = new RewindOptions(rewind, time, true, keyspace, table);
    return options.undo.isEmpty() ? null : new Moments(keyspace).find(options.moment).revision();
  }

  private static void patch(
      Arguments request, Keyspace keyspace, CommandKinds kinds, ReplySink reply) {
    long id = SlicedRewind.jobOf(request);
    PatchJob job = PatchJob.find(keyspace, id);
    if (job == null) {
      throw new CommandException(ABANDONED);
    }
    RewindPatch patch = RewindPatch.decode(SlicedRewind.patchOf(request), keyspace.types());
    RewindHolds holds = new RewindHolds(keyspace, id, patch.held());
    RewindEnding ending = patch.ending();
    if (job.apply(patch.keys(), kinds) && ending != null) {
      job.end();
      end(ending, keyspace);
      if (ending.mode().scope() == null) {
        holds.endPage(ending.mode().cursor());
      } else {
        holds.onFinished(ending.mode());
      }
      ending.reply(
          keyspace,
          new RewindSpace(keyspace, job.pinnedRevision(), SlicedRewind.spaceOf(request)),
          reply);
    } else {
      job.save();
      holds.onUnfinished();
      reply.simpleString(RewindSlices.UNFINISHED);
    }
  }

  private static void end(RewindEnding ending, Keyspace keyspace) {
    if (ending.mode().isDryRun()) {
      return;
    } else if (ending.indexRevision() != RewindJob.NONE) {
      keyspace
          .participants()
          .indexes()
          .restore(
              keyspace.at(ending.indexRevision(), 0),
              keyspace.at(ending.mode().untilRevision(), 0));
    }
    long revision = keyspace.context().revision();
    DestructiveWrites writes = keyspace.participants().destructiveWrites();
    ending.notices().onBegin(keyspace, revision);
    Mode mode = ending.mode();
    UndoScope scope = mode.scope();
    long damagedCount =
        ending.keys().stream()
            .filter(key -> key.reason() != null && key.result().result().loss() > 0)
            .count();
    if (mode.cursor() != RewindJob.NONE) {
      writes.onLoss(keyspace.databases().selected(), damagedCount);
      if (scope != null) {
        LaterUndos.recordPage(keyspace, scope, damagedCount > 0, mode.cursor() == 0);
      }
    }
    writes.endRewind(revision);
  }
}
