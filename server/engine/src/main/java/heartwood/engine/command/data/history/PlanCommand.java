package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import heartwood.engine.command.OptionCursor;
import heartwood.engine.command.ReplyParts;
import heartwood.engine.command.Timeline;
import heartwood.engine.history.plan.Content;
import heartwood.engine.history.plan.PatchMaker;
import heartwood.engine.history.plan.Plan;
import heartwood.engine.history.plan.Reason;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.plan.Verb;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** TIMELINE PLAN: what a key would be without the selected writes. */
final class PlanCommand {
  private PlanCommand() {}

  static void register(CommandTable table) {
    Verb.Table verbs = new TableVerbs(table);
    table.read(
        "timeline|plan", (args, keyspace, reply) -> plan(args, keyspace, table, verbs, reply));
  }

  /**
   * TIMELINE PLAN key time time [option ...]: replies with the next cursor or 0, the outcome, the
   * reason to check the key, its planned type, and a page of the parts that change or are named.
   */
  private static void plan(
      Arguments args, Keyspace keyspace, CommandTable table, Verb.Table verbs, ReplySink reply) {
    UndoOptions options = new UndoOptions(keyspace, table, true);
    TimelineCommands.PageOptions keys = new TimelineCommands.PageOptions();
    boolean isOnlyRewound = false;

    byte[] cursor = {};
    int count = TimelineCommands.DEFAULT_COUNT;
    for (OptionCursor words = new OptionCursor(args, 5); words.hasNext(); ) {
      if (words.tryTake("onlyrewound")) {
        isOnlyRewound = true;

      } else if (words.tryTake("cursor", 1)) {
        cursor = UndoCommands.parseCursor(words.takeText());
      } else if (words.tryTake("count", 1)) {
        count = (int) HistoryCommand.takeCount(words, TimelineCommands.MAX_COUNT);
      } else if (!options.tryTake(words) && !keys.tryTakePattern(words)) {
        throw Errors.syntax();
      }
    }
    UndoCommands.Interval interval = UndoCommands.Interval.at(args, 3, keyspace, cursor.length);
    Timeline.Point to = interval.to();
    UndoScope scope =
        options.scope(to.revision(), to.stampMillis(), interval.until().revision(), isOnlyRewound);
    Selection selection =
        PlanSelection.of(scope, options, key -> keys.matches(key, keyspace) && options.hasKey(key));
    Plan plan =
        PlanSelection.plannerOf(args, keyspace, verbs, scope, selection).plan(args.bytes(2));
    var unused =
        plan.isSelected() ? PatchMaker.make(plan, selection, false) : null; // It may name the key.
    replyPage(plan, plan.rows(cursor, count + 1), count, reply);
  }

  private static void replyPage(Plan plan, List<Plan.Row> rows, int count, ReplySink reply) {
    String outcome = plan.outcome().name().toLowerCase(Locale.ROOT);
    KeyType type = plan.type();
    reply.array(5);
    reply.bulk(
        rows.size() > count ? HexFormat.of().formatHex(rows.get(count).position().array()) : "0");
    reply.bulk(outcome);
    replyReason(plan.reason(), reply);
    reply.bulk(type == null ? "none" : type.redisName());
    reply.array(Math.min(rows.size(), count));
    rows.stream().limit(count).forEach(row -> replyRow(row, reply));
  }

  private static void replyRow(Plan.Row row, ReplySink reply) {
    reply.array(5);
    reply.bulk(row.kind());
    reply.bulk(row.name());
    replyContent(row.now(), reply);
    replyContent(row.planned(), reply);
    replyReason(row.reason(), reply);
  }

  private static void replyContent(@Nullable Content content, ReplySink reply) {
    if (content == null) {
      reply.nullArray();
      return;
    }
    reply.array(3);
    reply.array(content.data().size());
    content.data().forEach(reply::bulk);
    reply.integer(content.expiry() == KeyEntry.NO_EXPIRY ? -1 : content.expiry());
    reply.integer(content.revision());
  }

  private static void replyReason(@Nullable Reason reason, ReplySink reply) {
    ReplyParts.textOrNull(reply, reason == null ? null : reason.word());
  }
}
