package heartwood.engine.command.data.history;

import heartwood.engine.history.patch.KeyPatch;
import heartwood.engine.history.patch.ListEdit;
import heartwood.engine.history.plan.Conflicts;
import heartwood.engine.history.plan.NetTotals;
import heartwood.engine.history.plan.PatchSteps;
import heartwood.engine.history.plan.Plan;
import heartwood.engine.history.plan.Reason;
import heartwood.engine.history.plan.Selection;
import heartwood.engine.history.rewind.Cause;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.RewindJob.KeyResult;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.engine.history.rewind.ValueRestorer.Result;
import heartwood.engine.keyspace.FloorReason;
import heartwood.engine.keyspace.KeyType;
import java.math.BigDecimal;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Words a plan as the result that REWIND replies for its key. Stateless. */
final class PlanResults {
  private PlanResults() {}

  /**
   * @param steps null if the key gets no patch
   */
  static RewindEnding.Key of(
      byte[] key, Plan plan, Selection selection, @Nullable PatchSteps steps) {
    Reason reason = plan.reason();
    KeyPatch patch = steps == null || !steps.patch().changesKey() ? null : steps.patch();
    Conflicts conflicts = new Conflicts(plan, selection);
    boolean isExpired = reason == Reason.EXPIRED || reason == Reason.NOT_RENEWED;
    long count = conflicts.count();
    Outcome outcome;
    if (patch != null) {
      boolean isOld =
          plan.restoresOldValue()
              || (count == 0 && patch.base() > KeyPatch.NOTHING && patch.parts().isEmpty());
      outcome = plan.type() == null ? Outcome.DELETED : isOld ? Outcome.RESTORED : Outcome.MERGED;
    } else if (isExpired
        || (count == 0 && plan.hasExpiredAnyway() && selection.onExpired() != OnExpired.DELETE)) {
      outcome = Outcome.EXPIRED;
    } else {
      outcome = count > 0 ? Outcome.SKIPPED : Outcome.UNCHANGED;
    }
    long loss =
        (isExpired || count > 0) && patch == null && conflicts.isWhole
            ? conflicts.oldSize()
            : selection.policy() == UndoScope.Policy.RESTORE ? 0 : count;
    Result result =
        new Result(
            outcome,
            conflicts.origin(),
            conflicts.type(),
            count,
            loss,
            count > 0 && plan.isRecreated(),
            count == 0
                ? Cause.NONE
                : causeOf(
                    reason == Reason.KEPT && conflicts.hasIncrement()
                        ? Reason.INCREMENTED
                        : reason),
            patch != null && (plan.presentType() == null || plan.isRecreated()));
    List<Long> sources = patch == null ? List.of() : copiedRevisionsOf(patch);
    return new RewindEnding.Key(
        new KeyResult(key, result, sources.isEmpty() && plan.presentType() != null, sources),
        reason == null ? null : reason.word());
  }

  /** The versions from which a patch copies a whole value, or elements of a list. */
  private static List<Long> copiedRevisionsOf(KeyPatch patch) {
    return Stream.concat(Stream.of(patch.base()), patch.elements().stream().map(ListEdit::source))
        .filter(revision -> revision > KeyPatch.NOTHING)
        .distinct()
        .toList();
  }

  /** For a key that has no plan, or whose plan could not be carried out. */
  static RewindEnding.Key ofFailure(byte[] key, @Nullable KeyType type, Reason reason) {
    return new RewindEnding.Key(
        new KeyResult(
            key, new Result(Outcome.SKIPPED, 0, type, 1, 1, false, causeOf(reason), false)),
        reason.word());
  }

  static RewindEnding.Key ofMissing(byte[] key, FloorReason reason) {
    String word =
        reason == FloorReason.CACHE
            ? null
            : reason.name().toLowerCase(Locale.ROOT).replace('_', '-');
    return new RewindEnding.Key(
        new KeyResult(key, new Result(Outcome.valueOf(reason.name()), 0)), word);
  }

  static RewindEnding.Key ofUnselected(byte[] key) {
    return new RewindEnding.Key(new KeyResult(key, new Result(Outcome.UNCHANGED, 0)), null);
  }

  static RewindEnding.Total of(NetTotals.Row row) {
    BigDecimal sum = row.sum();
    return new RewindEnding.Total(
        row.kind(),
        row.name(),
        row.count(),
        sum == null ? null : sum.stripTrailingZeros().toPlainString(),
        List.of(
            Optional.of(row.key()),
            Optional.ofNullable(row.now()),
            Optional.ofNullable(row.planned())));
  }

  /**
   * @param reason null for a conflict that leaves nothing wrong
   */
  static Cause causeOf(@Nullable Reason reason) {
    if (reason == null) {
      return Cause.OVERWRITTEN;
    }
    return switch (reason) {
      case EXPIRED, NOT_RENEWED -> Cause.NONE;
      case INCREMENTED -> Cause.INCREMENTED;
      case KEPT, QUEUE, RESAVED, AMENDED, POPPED, UNSCALED -> Cause.AMENDED;
      case DOUBT, REWOUND, BUSY, LARGE -> Cause.DOUBT;
      case MOVE, IN_FLIGHT -> Cause.MOVE;
      case COMMANDS -> Cause.COMMANDS;
      case EXISTENCE -> Cause.EXISTENCE;
      case IDS -> Cause.IDS;
    };
  }
}
