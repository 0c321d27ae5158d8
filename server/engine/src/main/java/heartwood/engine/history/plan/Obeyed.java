package heartwood.engine.history.plan;

import heartwood.engine.history.BytesType;
import heartwood.engine.history.patch.KeyRecord;
import heartwood.engine.history.patch.WriteDecision;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What earlier undos have decided for one write. For each part the newest one counts, so scales
 * never multiply. Immutable.
 */
record Obeyed(List<Entry> newestFirst) {
  static final Obeyed NOTHING = new Obeyed(List.of());

  record Entry(KeyRecord record, WriteDecision decision) {}

  /**
   * @param scale null if the write is left out
   */
  record Choice(@Nullable BigDecimal scale, boolean scalesTtl) {
    static final Choice SKIP = new Choice(null, false);

    static Choice of(Selection selection) {
      return selection.scale() == null
          ? SKIP
          : new Choice(selection.scale(), selection.has(Change.Kind.TTL));
    }
  }

  Obeyed thenOlder(KeyRecord record, WriteDecision decision) {
    return new Obeyed(
        Stream.concat(newestFirst.stream(), Stream.of(new Entry(record, decision))).toList());
  }

  boolean isEmpty() {
    return newestFirst.isEmpty();
  }

  /** Whether the write is left out as a whole. */
  boolean skipsAll() {
    return newestFirst.stream()
        .takeWhile(each -> each.decision.scaled().isEmpty())
        .anyMatch(each -> each.decision.isWhole() && each.record.left().isEmpty());
  }

  /** False if one of those undos has not repaired all its parts. */
  boolean isFinished() {
    return newestFirst.stream().noneMatch(each -> each.record.isUnfinished());
  }

  /** Whether the write was taken back without any conflict. */
  boolean isRepaired() {
    return skipsAll() && isFinished() && !newestFirst.get(0).record.hasConflict();
  }

  /** Null if the write stands for this part. */
  @Nullable Choice of(Write write, PartId part) {
    for (Entry each : newestFirst) {
      boolean isWithinString =
          !each.record.readsText()
              && !part.isExpiry()
              && write.written().type() instanceof BytesType;
      long hash = (isWithinString ? PartId.ROOT : part).storedHash();
      if (each.record.left().contains(hash)) {
        continue;
      }
      if (each.decision.isWhole() || each.decision.skipped().contains(hash)) {
        return Choice.SKIP;
      } else if (each.decision.scaled().contains(hash)) {
        return new Choice(each.decision.scale(), each.decision.scalesTtl());
      }
    }
    return null;
  }
}
