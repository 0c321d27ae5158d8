package heartwood.engine.history.plan;

import heartwood.engine.history.HistoryEvent;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberType;
import heartwood.engine.keyspace.collection.PackedLayout;
import heartwood.engine.keyspace.collection.Unit;
import heartwood.engine.keyspace.collection.UnitType;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A value with a part for each element: a hash, a set or a sorted set. The elements are packed into
 * the key's row, or have a row each. A part's id is the key of that row after the object id.
 */
sealed class UnitVersion extends Version permits StreamVersion {
  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;

  /** No id is longer, and the store can seek a key with this much. */
  private static final int MAX_ID_BYTES = 480;

  /** Longer rows are looked up again, so that {@link #rowsRead} stays small. */
  private static final int MAX_KEPT_ROW_BYTES = 256;

  private final UnitType type;

  /** The rules ask for each written part several times, and a lookup in old history is slow. */
  private final Map<PartId, Optional<Row>> rowsRead = new HashMap<>();

  UnitVersion(Keyspace present, byte[] key, long revision, HistoryEvent event, UnitType type) {
    super(present, key, revision, event);
    this.type = type;
  }

  @Override
  @Nullable Content contentOf(PartId part) {
    if (part.id.length == 0
        || part.id[0] < type.firstUnitKind()
        || part.id[0] > type.lastUnitKind()) {
      return null;
    }
    Unit unit = unitOf(part);
    if (unit == null) {
      return null;
    }
    return new Content(
        unit.kind(),
        ByteBuffer.wrap(unit.name()),
        type.shownContent(unit, true),
        unit.expiry(),
        revision,
        type.isSummary(unit) || type.shownContent(unit, true).size() < unit.content().size());
  }

  private @Nullable Unit unitOf(PartId part) {
    PackedElements packed = event.packed();
    if (packed != null) {
      int position = packed.find(part.names.get(0));
      return position == PackedElements.NONE ? null : ((MemberType) type).unitIn(packed, position);
    }
    byte[] rawKey = rawKeyOf(part.id);
    Row row = rowOf(part);
    if (row == null) {
      return null;
    }
    present.meter().requireFree(2L * row.value().remaining());
    return type.unitIn(view(), entry(), ByteBuffer.wrap(rawKey), row.value().duplicate());
  }

  private @Nullable Row rowOf(PartId part) {
    Optional<Row> known = rowsRead.get(part);
    if (known != null) {
      return known.orElse(null);
    }
    Row row = rows().get(rawKeyOf(part.id));
    remember(part, row);
    return row;
  }

  private void remember(PartId part, @Nullable Row row) {
    if (rowsRead.size() == Write.MAX_PARTS) {
      rowsRead.clear();
    }
    if (row == null) {
      rowsRead.put(part, Optional.empty());
    } else if (row.value().remaining() <= MAX_KEPT_ROW_BYTES) {
      rowsRead.put(
          part, Optional.of(new Row(row.born(), ByteBuffer.wrap(KeyLayout.bytes(row.value())))));
    }
  }

  @Override
  List<PartId> parts(PartId from, int maxCount) {
    PackedElements packed = event.packed();
    if (packed != null) {
      NavigableSet<PartId> all = new TreeSet<>();
      for (int at = packed.first(); at < packed.end(); at = packed.next(at)) {
        all.add(idOf(packed.name(at)));
      }
      return all.tailSet(from).stream().limit(maxCount).toList();
    }
    PartId first = PartId.at(new byte[] {type.firstUnitKind()});
    PartId end = PartId.at(new byte[] {(byte) (type.lastUnitKind() + 1)});
    return scan(from.compareTo(first) < 0 ? first : from, end, maxCount);
  }

  /** The first parts that have rows, with {@code from <= id < end}. */
  final List<PartId> scan(PartId from, PartId end, int maxCount) {
    List<PartId> parts = new ArrayList<>();
    if (from.compareTo(end) >= 0) {
      return parts;
    }
    long nameBytes = 0;
    try (Cursor rows = rows().scan(rawKeyOf(from.id), rawKeyOf(end.id))) {
      while (parts.size() < maxCount && rows.next()) {
        present.budget().onRow();
        byte[] rawKey = KeyLayout.bytes(rows.key());
        List<byte[]> names =
            type instanceof MemberType members
                ? List.of(members.nameIn(rows.key(), rows.value()))
                : List.of();
        PartId part = new PartId(Arrays.copyOfRange(rawKey, OBJECT_BYTES, rawKey.length), names);
        parts.add(part);
        remember(part, new Row(rows.born(), rows.value()));
        nameBytes += part.heapBytes();
        present.meter().requireFree(nameBytes);
      }
    }
    return parts;
  }

  @Override
  @Nullable Set<PartId> writtenSince(Version older, int maxCount) {
    if (older.type() != type) {
      return super.writtenSince(older, maxCount);
    }
    UnitVersion was = (UnitVersion) older;
    boolean isSameObject = event.objectId() == was.event.objectId();
    PackedElements packed = event.packed();
    if (isSameObject && packed != null && was.event.packed() != null) {
      return writtenIn(packed, was.event.packed(), event.size(), was.event.size());
    }
    List<byte[]> marks = isSameObject && was.event.packed() == null ? footprint() : null;
    Set<PartId> parts =
        marks == null ? super.writtenSince(older, maxCount) : marked(marks, was, maxCount);
    if (parts != null) {
      parts.removeIf(part -> !hasWritten(part, was));
    }
    return parts;
  }

  @Override
  boolean hasWritten(PartId part, Version older) {
    return (event.objectId() == older.event.objectId() && hasNewRow(part))
        || !isUnchanged(part, older);
  }

  /** A packed element has the revision that wrote it, so a write of the same value shows too. */
  private Set<PartId> writtenIn(PackedElements is, PackedElements was, long size, long oldSize) {
    Set<PartId> parts = new TreeSet<>();
    long addedCount = 0;
    for (int at = is.first(); at < is.end(); at = is.next(at)) {
      if (is.revision(at) == revision) {
        parts.add(idOf(is.name(at)));
        addedCount += was.find(is.name(at)) == PackedElements.NONE ? 1 : 0;
      }
    }
    for (int at = was.first(); size - addedCount < oldSize && at < was.end(); at = was.next(at)) {
      if (is.find(was.name(at)) == PackedElements.NONE) {
        parts.add(idOf(was.name(at)));
      }
    }
    return parts;
  }

  /** The parts of both versions whose ids begin with a mark, or that a trim has unlinked. */
  private @Nullable Set<PartId> marked(List<byte[]> marks, UnitVersion older, int maxCount) {
    PartId oldFirst = PartId.at(type.firstLinkedId(older.entry()));
    PartId first = PartId.at(type.firstLinkedId(entry()));
    Set<PartId> parts = new TreeSet<>(older.scan(oldFirst, first, maxCount + 1));
    boolean areDistinct = marks.stream().map(ByteBuffer::wrap).distinct().count() == marks.size();
    for (int i = 0; i < marks.size() && parts.size() <= maxCount; i++) {
      byte[] mark = marks.get(i);
      if (mark[0] >= type.firstUnitKind() && mark[0] <= type.lastUnitKind()) {
        PartId end = PartId.at(KeyLayout.after(mark));
        List<PartId> found = scan(PartId.at(mark), end, maxCount + 1);
        parts.addAll(found);
        // Each write leaves a mark. If the only one has put a row, none was deleted.
        if (!areDistinct || found.stream().noneMatch(this::hasNewRow)) {
          parts.addAll(older.scan(PartId.at(mark), end, maxCount + 1));
        }
      }
    }
    return parts.size() > maxCount ? null : parts;
  }

  private boolean hasNewRow(PartId part) {
    Row row = event.packed() == null && part.id.length > 0 ? rowOf(part) : null;
    return row != null
        && row.born() == revision
        && !(type instanceof MemberType && PackedLayout.isCarried(row.value()));
  }

  private boolean isUnchanged(PartId part, Version older) {
    Content was = older.get(part);
    Content is = get(part);
    if (was == null || is == null) {
      return was == null && is == null;
    }
    return was.hasDataOf(is)
        && was.expiry() == is.expiry()
        && (!is.isSummary() || event.objectId() == older.event.objectId());
  }

  private PartId idOf(byte[] member) {
    byte[] rawKey = present.layout().memberKey(0, type.firstUnitKind(), member);
    return new PartId(Arrays.copyOfRange(rawKey, OBJECT_BYTES, rawKey.length), List.of(member));
  }

  private byte[] rawKeyOf(byte[] id) {
    int length = Math.min(id.length, MAX_ID_BYTES);
    return ByteBuffer.allocate(OBJECT_BYTES + length)
        .put(KeyLayout.objectPosition(event.objectId()))
        .put(id, 0, length)
        .array();
  }

  private ReadTxn rows() {
    return entry().linkedRows(view().reads());
  }
}
