package heartwood.engine.history.plan;

import static java.util.Objects.requireNonNull;

import heartwood.engine.history.patch.ListEdit;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.KeyType;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Sums up what the plans of a page change, by the kind and name of the part. Confined to one thread
 * at a time.
 */
public final class NetTotals {
  /** Further fields and paths share a row without a name. */
  private static final int MAX_NAMES = 100;

  /** Longer names and examples are cut. */
  private static final int MAX_BYTES = 256;

  private static final int BATCH_PARTS = 1024;

  /**
   * The parts of one kind and name. Immutable.
   *
   * @param sum the planned numbers minus the present ones, where an absent part counts as 0; null
   *     if there is no number
   * @param key that of the example, whose contents are null where it is absent
   */
  public record Row(
      String kind,
      ByteBuffer name,
      long count,
      @Nullable BigDecimal sum,
      ByteBuffer key,
      @Nullable ByteBuffer now,
      @Nullable ByteBuffer planned) {}

  private record Name(String kind, ByteBuffer name) {}

  private final Map<Name, Row> rows = new LinkedHashMap<>();

  public void add(Plan plan) {
    FoldedValue value = plan.value;
    Version real = value.real();
    for (ListEdit edit : plan.listEdits) {
      add(
          new Row(
              "element",
              Content.NO_NAME,
              edit.count(),
              BigDecimal.valueOf(edit.isRemoval() ? -edit.count() : edit.count()),
              cut(ByteBuffer.wrap(real.key)),
              null,
              null));
    }
    if (plan.listEdits.isEmpty() && value.type() != real.type()) {
      add(
          new Row(
              "key",
              Content.NO_NAME,
              1,
              null,
              cut(ByteBuffer.wrap(real.key)),
              nameOf(real.type()),
              nameOf(value.type())));
      return;
    }
    for (PartId from = PartId.ROOT; from != null; ) {
      List<PartId> batch = value.differences(from, BATCH_PARTS + 1, plan.hasPassed);
      batch.stream()
          .limit(BATCH_PARTS)
          .forEach(
              part ->
                  add(
                      real.key,
                      part,
                      Content.alive(real.get(part), plan.hasPassed),
                      Content.alive(value.get(part), plan.hasPassed)));
      from = batch.size() > BATCH_PARTS ? batch.get(BATCH_PARTS) : null;
    }
  }

  private void add(byte[] key, PartId part, @Nullable Content now, @Nullable Content planned) {
    Content any = requireNonNull(planned != null ? planned : now);
    boolean hasName =
        List.of("field", TreeVersion.KIND).contains(any.kind())
            && (rows.size() < MAX_NAMES || rows.containsKey(new Name(any.kind(), cut(any.name()))));
    BigDecimal before = now == null ? BigDecimal.ZERO : Decimals.in(now);
    BigDecimal after = planned == null ? BigDecimal.ZERO : Decimals.in(planned);
    BigDecimal sum =
        before == null || after == null || part.isExpiry() ? null : after.subtract(before);
    add(
        new Row(
            any.kind(),
            hasName ? cut(any.name()) : Content.NO_NAME,
            1,
            sum,
            cut(ByteBuffer.wrap(key)),
            shown(now),
            shown(planned)));
  }

  private void add(Row row) {
    rows.merge(
        new Name(row.kind, row.name),
        row,
        (first, next) -> {
          BigDecimal sum =
              first.sum == null || next.sum == null
                  ? (first.sum == null ? next.sum : first.sum)
                  : first.sum.add(next.sum);
          return new Row(
              first.kind,
              first.name,
              first.count + next.count,
              sum,
              first.key,
              first.now,
              first.planned);
        });
  }

  /** A member of a set has only its name. */
  private static @Nullable ByteBuffer shown(@Nullable Content content) {
    if (content == null) {
      return null;
    }
    return cut(
        content.kind().equals("entry") || content.data().isEmpty()
            ? content.name()
            : content.data().get(0));
  }

  private static @Nullable ByteBuffer nameOf(@Nullable KeyType type) {
    return type == null ? null : Content.bytesOf(type.redisName());
  }

  private static ByteBuffer cut(ByteBuffer bytes) {
    return ByteBuffer.wrap(
        KeyLayout.bytes(bytes.slice(bytes.position(), Math.min(bytes.remaining(), MAX_BYTES))));
  }

  public Collection<Row> rows() {
    return rows.values();
  }
}
