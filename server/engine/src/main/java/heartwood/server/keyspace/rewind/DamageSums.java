package heartwood.server.keyspace.rewind;

import heartwood.server.keyspace.collection.MemberType;
import heartwood.server.keyspace.history.ScalarType;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds what a {@link Damage} has added to the numbers in one key. Confined to the thread of its
 * keyspace, for one page.
 */
final class DamageSums {
  /** All sums of a page together read at most this many versions. */
  private static final int MAX_VERSIONS = 100_000;

  private static final Pattern NUMBER = Pattern.compile("-?\\d{1,40}(\\.\\d{1,40})?");

  /** The values of one unit. */
  @FunctionalInterface
  interface Values {
    @Nullable ShownValue at(long revision);
  }

  private final DamagedKey past;
  private int versionCount;

  DamageSums(DamagedKey past) {
    this.past = past;
  }

  /** Null if a value is no number, or if there are too many versions. Absence counts as 0. */
  @Nullable BigDecimal of(WriteRun run, Values values) {
    if (!run.isMixed() && !past.damage.hasLegacyRules()) {
      return difference(values.at(run.before()), values.at(run.after()));
    }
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
              }
              return ++versionCount < MAX_VERSIONS;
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
