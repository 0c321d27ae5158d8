package heartwood.engine.history.plan;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.GroupedType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A stream. Its parts are its entries, its consumer groups, and its last id, which is {@link
 * PartId#ROOT} and exists as long as the stream does.
 */
final class StreamVersion extends UnitVersion {
  private final GroupedType type;

  StreamVersion(Keyspace present, byte[] key, long revision, HistoryEvent event, GroupedType type) {
    super(present, key, revision, event, type);
    this.type = type;
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    if (!part.equals(PartId.ROOT)) {
      return super.contentOf(part);
    }
    return new Content(
        "last-id", Content.NO_NAME, type.headOf(entry()), KeyEntry.NO_EXPIRY, revision, false);
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    return from.equals(PartId.ROOT)
        ? Stream.concat(Stream.of(from), super.parts(from, maxCount - 1).stream()).toList()
        : super.parts(from, maxCount);
  }

  @Override
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    Set<PartId> parts = super.writtenSince(older, maxCount);
    if (parts != null && !Content.isSame(older.get(PartId.ROOT), get(PartId.ROOT))) {
      parts.add(PartId.ROOT);
    }
    return parts;
  }

  @Override
  @Nullable PartId containerOf(PartId part) {
    return part.equals(PartId.ROOT) ? null : PartId.ROOT;
  }

  /**
   * A new last id stands if it is higher than the folded one. But if the real one lay in the
   * future, it may have raised the new one.
   */
  @Override
  boolean ignoresDifference(
      PartId part, @Nullable Content folded, @Nullable Content was, Write write) {
    Content is = get(part);
    if (!part.equals(PartId.ROOT) || is == null || is.data().size() > 1) {
      return false; // Further data sums up the ids of idempotent producers.
    }
    return (folded == null || (folded.data().size() == 1 && compare(folded, is) < 0))
        && (was == null || Long.compareUnsigned(numberOf(was, 0), write.stampMillis()) <= 0);
  }

  boolean isEntry(PartId part) {
    return part.id.length > 0 && part.id[0] == type.firstUnitKind();
  }

  /** Whether an entry's id is higher than the last id, so that the entry can be appended. */
  boolean endsBefore(Content entry) {
    Content last = requireNonNull(get(PartId.ROOT));
    return compare(last, last.withText(US_ASCII.decode(entry.name().duplicate()))) < 0;
  }

  private static int compare(Content left, Content right) {
    int order = Long.compareUnsigned(numberOf(left, 0), numberOf(right, 0));
    return order != 0 ? order : Long.compareUnsigned(numberOf(left, 1), numberOf(right, 1));
  }

  /** The time of an id, at position 0, or its sequence number. */
  private static long numberOf(Content lastId, int position) {
    return Long.parseUnsignedLong(lastId.text().split("-", -1)[position]);
  }
}
