package heartwood.engine.command.data.history;

import static heartwood.engine.command.ReplyParts.field;
import static heartwood.engine.command.ReplyParts.fieldOrNull;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.summary.Listing;
import heartwood.engine.history.summary.NumberRules;
import heartwood.engine.history.summary.PartChange;
import heartwood.engine.history.summary.RowUndo;
import heartwood.engine.history.summary.Summary;
import heartwood.engine.history.summary.SummaryRow;
import heartwood.engine.history.summary.WriteSpan;
import heartwood.engine.keyspace.limit.ReadBudget;
import heartwood.resp.ReplySink;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Writes the last field of a reply of TIMELINE SUMMARY. Confined to one command. */
record SummaryReply(CommandTable table, UndoScope scope, ReadBudget budget, ReplySink reply) {
  private static final List<String> EXPIRY_COMMANDS =
      List.of("expire", "pexpire", "expireat", "pexpireat", "persist");

  /**
   * Writes the field "rows", which is empty on all pages but the last.
   *
   * @param getsUndo whether a row is shown with the options that undo it
   */
  void rows(Summary summary, boolean isLast, Predicate<SummaryRow> getsUndo) {
    List<SummaryRow> rows = isLast ? summary.rows() : List.of();
    reply.bulk("rows");
    reply.array(rows.size());
    RowUndo.Finder undos = new RowUndo.Finder(summary, scope, budget);
    for (SummaryRow row : rows) {
      reply.map(18);
      field(reply, "db", row.database());
      field(reply, "pattern", row.pattern());
      part(row.example(), row.field());
      field(reply, "keys", row.keyCount());
      field(reply, "values", row.valueCount());
      NumberRules.Rule rule = row.rule();
      field(reply, "estimated", row.isEstimate() ? 1 : 0);
      field(reply, "key", row.exampleKey());
      fieldOrNull(reply, "name", row.example().part().name());
      values(row.example());
      rule(row, rule);
      writers(row, rule);
      texts("suspects", row.suspects());
      interval(row.spanOfFactor());
      undo(getsUndo.test(row) ? undos.of(row) : null);
    }
  }

  private void part(PartChange change, byte @Nullable [] name) {
    field(reply, "type", change.type());
    field(reply, "part", change.part().kind().word());
    fieldOrNull(reply, "field", name);
    field(reply, "change", change.kind().word());
  }

  private void values(PartChange change) {
    fieldOrNull(reply, "old", change.before());
    fieldOrNull(reply, "new", change.after());
  }

  private void rule(SummaryRow row, NumberRules.@Nullable Rule rule) {
    reply.bulk("rule");
    if (rule == null) {
      reply.nullArray();
      return;
    }
    reply.map(4);
    field(reply, "kind", rule.kind.word());
    field(reply, "amount", rule.amount());
    field(reply, "unexplained", row.valueCount() - rule.count());
    field(reply, "estimated", rule.isEstimate() ? 1 : 0);
  }

  private void writers(SummaryRow row, NumberRules.@Nullable Rule rule) {
    reply.bulk("writers");
    reply.array(row.countsByAddress().size());
    row.countsByAddress().entrySet().stream()
        .sorted(Map.Entry.comparingByKey())
        .forEach(
            each -> {
              reply.array(3);
              reply.bulk(each.getKey());
              reply.integer(each.getValue());
              reply.integer(rule == null ? 0 : rule.countOf(each.getKey()));
            });
  }

  private void interval(@Nullable WriteSpan span) {
    reply.bulk("interval");
    if (span == null) {
      reply.nullArray();
      return;
    }
    reply.array(2);
    reply.integer(span.first() - 1);
    reply.integer(span.last());
  }

  private void undo(@Nullable RowUndo undo) {
    List<String> commands = undo == null ? null : commandsOf(undo);
    reply.bulk("undo");
    if (undo == null || commands == null) {
      reply.nullArray();
      return;
    }
    reply.map(11);
    field(reply, "to", undo.toRevision());
    field(reply, "until", scope.untilRevision());
    field(reply, "match", undo.match());
    field(reply, "exclude", undo.excluded());
    field(reply, "fields", undo.fields());
    field(reply, "paths", undo.paths());
    texts("commands", commands);
    field(reply, "deleted", undo.isOnlyDeleted() ? 1 : 0);
    field(reply, "requeue", undo.requeues() ? 1 : 0);
    textOrNull(reply, "on-conflict", undo.subtracts() ? "subtract" : null);
    field(reply, "wider", undo.isWider() ? 1 : 0);
  }

  /**
   * The commands that an undo must select in place of the request's; empty if it needs no others.
   * Null if none would do, as for the deletions of a REWIND.
   */
  private @Nullable List<String> commandsOf(RowUndo undo) {
    List<String> asked = selectableNames(scope.selector().commands());
    if (undo.isOfExpiries()) {
      List<String> shared =
          EXPIRY_COMMANDS.stream().filter(each -> asked.isEmpty() || asked.contains(each)).toList();
      return shared.isEmpty() ? null : shared;
    }
    List<String> removing = selectableNames(undo.commands());
    if (undo.isOnlyDeleted() && removing.isEmpty()) {
      return null;
    }
    boolean isNeeded = undo.needsCommands() || (undo.isOnlyDeleted() && !asked.isEmpty());
    return isNeeded ? removing : List.of();
  }

  private List<String> selectableNames(List<Integer> commands) {
    return commands.stream()
        .map(table::byId)
        .filter(Objects::nonNull)
        .filter(SelectorLists::isSelectable)
        .map(CommandSpec::name)
        .toList();
  }

  void changes(Listing listing) {
    reply.bulk("changes");
    reply.array(listing.entries().size());
    for (Listing.Entry each : listing.entries()) {
      reply.map(10);
      field(reply, "db", each.database());
      field(reply, "key", each.key());
      part(each.change(), each.change().part().name());
      values(each.change());
      field(reply, "cut", each.isCut() ? 1 : 0);
      textOrNull(reply, "address", each.change().address());
    }
  }

  static void textOrNull(ReplySink reply, String name, @Nullable String text) {
    fieldOrNull(reply, name, text == null ? null : text.getBytes(UTF_8));
  }

  private void texts(String name, List<String> texts) {
    field(reply, name, texts.stream().map(each -> each.getBytes(UTF_8)).toList());
  }
}
