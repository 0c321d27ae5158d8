package heartwood.engine.history.frozen;

import heartwood.engine.history.ScalarType;
import heartwood.engine.history.rewind.ShownValue;
import heartwood.engine.keyspace.collection.MemberType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds what the writes that an undo selects have added to the numbers in one key, for a report of
 * conflicts. Confined to the thread of its keyspace, for one page.
 */
final class UndoSums {
  /** All sums of a page together read at most this many rows. */
  private static final int MAX_ROWS = 100_000;

  /** The limit inside a write is lower, because the work cannot leave the apply thread. */
  private static final int MAX_ROWS_IN_WRITE = 1000;

  /** Each version of a packed value is decoded whole. This many of its members count as one row. */
  private static final int MEMBERS_A_ROW = 8;

  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,40}(\\.\\d{1,40})?");

  /** The value of one key, field or member at each revision. */
  @FunctionalInterface
  interface Values {
    @Nullable ShownValue at(long revision);
  }

  private final UndoneKey past;
  private long rowCount;

  UndoSums(UndoneKey past) {
    this.past = past;
  }

  /**
   * The sum that a run's selected writes have added, where an absent value counts as 0. Null if a
   * value is no number, or if there are too many versions.
   */
  @Nullable BigDecimal of(WriteRun run, Values values) {
    if (!run.isMixed() && past.rules.needsProof()) {
      return difference(values.at(run.before()), values.at(run.after()));
    }
    long maxRows = past.keyspace.budget().isWrite() ? MAX_ROWS_IN_WRITE : MAX_ROWS;
    BigDecimal[] sum = {BigDecimal.ZERO};
    boolean isWhole =
        past.walk(
            run.before(),
            run.after(),
            (newer, older) -> {
              past.keyspace.budget().willVisit(1);
              long revision = newer.revision();
              if (past.isDamage(revision)) {
                BigDecimal step = difference(values.at(revision - 1), values.at(revision));
                if (step == null) {
                  return false;
                }
                sum[0] = sum[0].add(step);
                rowCount += past.at(revision).entry().isPacked() ? newer.size() / MEMBERS_A_ROW : 0;
              }
              return ++rowCount < maxRows;
            });
    return isWhole ? sum[0] : null;
  }

  private static @Nullable BigDecimal difference(
      @Nullable ShownValue older, @Nullable ShownValue newer) {
    BigDecimal was = numberIn(older);
    BigDecimal is = numberIn(newer);
    return was == null || is == null ? null : is.subtract(was);
  }

  private static @Nullable BigDecimal numberIn(@Nullable ShownValue value) {
    if (value == null) {
      return BigDecimal.ZERO;
    }
    if (value.content().size() != 1
        || !(value.type() instanceof ScalarType || value.type() instanceof MemberType)) {
      return null;
    }
    String text = new String(value.content().get(0), StandardCharsets.US_ASCII);
    return NUMBER.matcher(text).matches() ? new BigDecimal(text) : null;
  }
}
