package heartwood.engine.command.data.history;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.history.QueueType;
import heartwood.engine.history.plan.Plan;
import heartwood.engine.history.plan.Planner;
import heartwood.engine.history.plan.Reason;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.plan.Verb;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.KeyPast;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.PassedGroups;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoReport.Conflict;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.UndoneWrites;
import heartwood.engine.history.rewind.ValueRestorer;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.GroupedType;
import heartwood.engine.keyspace.limit.LargeChangeException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reports what the plan of one key says. Confined to the thread of its keyspace, valid within one
 * command.
 */
final class PlanReport implements UndoReport {
  /** A verdict looks at this many conflicts. */
  private static final int JUDGED_CONFLICTS = 100;

  /** What all keys of a command share. */
  private record Undo(
      Keyspace keyspace,
      UndoScope scope,
      UndoScope.Operations operations,
      Selection selection,
      Form form,
      Function<Selection, Planner> planners) {}

  private final Undo undo;
  private final Keyspace keyspace;
  private final Selection selection;
  private final byte[] key;

  private PlanReport(Undo undo, byte[] key) {
    this.undo = undo;
    this.key = key;
    keyspace = undo.keyspace;
    selection = undo.selection;
  }

  static Function<byte[], UndoReport> of(
      Arguments args,
      Keyspace keyspace,
      CommandTable table,
      UndoScope.Operations operations,
      UndoScope scope,
      UndoOptions options,
      Form form) {
    Verb.Table verbs = new TableVerbs(table);
    Selection selection = PlanSelection.of(scope, options, key -> !scope.leavesOut(key, keyspace));
    Function<Selection, Planner> newPlanner =
        of -> PlanSelection.plannerOf(args, keyspace, verbs, scope, of);
    // A planner remembers the patches of its database.
    Map<Integer, Planner> planners = new HashMap<>();
    Undo undo =
        new Undo(
            keyspace,
            scope,
            operations,
            selection,
            form,
            of ->
                of.equals(selection)
                    ? planners.computeIfAbsent(
                        keyspace.databases().selected(), database -> newPlanner.apply(of))
                    : newPlanner.apply(of));
    return key -> new PlanReport(undo, key);
  }

  private PlanRows rows(Selection of) {
    return new PlanRows(keyspace, key, of, undo.planners.apply(of).plan(key));
  }

  @Override
  public boolean accepts(byte[] cursor) {
    return PlanRows.accepts(cursor);
  }

  @Override
  public Page page(byte[] cursor, long count) {
    PlanRows rows = rows(selection);
    return undo.form == Form.PREVIEW
        ? rows.changes(cursor, (int) count, ShownValue.MAX_MERGED_BYTES)
        : rows.conflicts(cursor, (int) count, undo.form.hasSums() ? subtracted(rows) : null);
  }

  /** Null if no number would gain from a subtraction. */
  private @Nullable Plan subtracted(PlanRows rows) {
    return rows.conflicts.hasIncrement()
        ? rows(selection.with(UndoScope.Policy.SUBTRACT, selection.requeues())).plan
        : null;
  }

  @Override
  public boolean forEachChange(Consumer<Conflict> visitor) {
    PlanRows rows = rows(selection);
    byte[] cursor = {};
    do {
      long mark = keyspace.meter().collectedBytes();
      Page page = rows.changes(cursor, TimelineCommands.MAX_COUNT, Integer.MAX_VALUE);
      page.rows().forEach(visitor);
      cursor = page.next();
      keyspace.meter().dropCollectedSince(mark);
    } while (cursor.length > 0);
    return true;
  }

  /** A plan obeys earlier undos, so none is in its way. */
  @Override
  public @Nullable Obstacle obstacle() {
    return null;
  }

  /** Also tries a merge, a subtraction and a requeue, to say which of them repairs the key. */
  @Override
  public Finding judge(Result result) {
    Problem ofHistory =
        switch (result.outcome()) {
          case TRIMMED, PURGED, EXCLUDED, FORMER_CACHE -> Problem.valueOf(result.outcome().name());
          default -> null;
        };
    if (ofHistory != null) {
      return new Finding(ofHistory, false, List.of(), null, null, List.of());
    }
    PlanRows own;
    try {
      own = rows(selection);
    } catch (LargeChangeException e) {
      return new Finding(Problem.LARGE, false, List.of(), null, null, List.of());
    }
    Reason reason = own.plan.reason();
    boolean keeps = selection.policy() == UndoScope.Policy.KEEP;
    PlanRows merged =
        keeps && reason != null
            ? rows(selection.with(UndoScope.Policy.MERGE, selection.requeues()))
            : own;
    Plan better = subtracted(merged);
    if (better != null
        && selection.policy() != UndoScope.Policy.SUBTRACT
        && (reason == Reason.KEPT || !own.plan.isLeftAlone())) {
      reason = Reason.INCREMENTED;
    } else if (reason == Reason.QUEUE
        || (reason != null
            && !selection.requeues()
            && selection.parts().isAll()
            && own.conflicts.type() instanceof QueueType)) {
      better = rows(selection.with(selection.policy(), true)).plan;
      Reason withRequeue = better.reason();
      boolean helps = withRequeue == null || (reason == Reason.QUEUE && !better.isLeftAlone());
      reason = helps ? Reason.QUEUE : withRequeue;
    } else if (reason == null
        && result.outcome() == ValueRestorer.Outcome.SKIPPED
        && result.cause() == Cause.DOUBT
        && own.plan.changesKey()) {
      reason = Reason.BUSY;
    }
    List<Conflict> damaged =
        merged.conflicts(new byte[0], JUDGED_CONFLICTS, better).rows().stream()
            .filter(each -> each.cause() != Cause.OVERWRITTEN)
            .toList();
    Conflict example =
        reason == null
            ? null
            : Stream.concat(
                    damaged.stream(),
                    merged.changes(new byte[0], 1, ShownValue.MAX_BYTES).rows().stream())
                .findFirst()
                .orElse(null);
    boolean isRepairable =
        (reason == Reason.KEPT || reason == Reason.INCREMENTED || reason == Reason.QUEUE)
            && (better != null ? better : merged.plan).reason() == null;
    // Only a merge can restore entries that a consumer group has already passed.
    boolean merges = !keeps && selection.policy() != UndoScope.Policy.RESTORE;
    return new Finding(
        reason == null ? null : Problem.valueOf(reason.name()),
        isRepairable,
        damaged,
        example,
        null,
        merges ? groups() : List.of());
  }

  @Override
  public List<PassedGroups.Group> groups() {
    return keyspace.find(key).type() instanceof GroupedType
        ? new PassedGroups(
                new KeyPast(keyspace, key), undo.scope, undo.operations, selectedWrites())
            .find()
        : List.of();
  }

  @Override
  public UndoneWrites writes(Predicate<byte[]> mayRead) {
    return new UndoneWrites(new KeyPast(keyspace, key), undo.scope, mayRead, selectedWrites());
  }

  /** RESTORE would also count the good writes that it drops. */
  private LongPredicate selectedWrites() {
    return undo.planners
        .apply(selection.with(UndoScope.Policy.MERGE, selection.requeues()))
        .selectedWrites(key);
  }
}
