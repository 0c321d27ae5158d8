package heartwood.engine.types.stream;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.RedisText;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.collection.Unit;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The units of a stream, which an undo restores or keeps separately: each entry, and each group
 * with its consumers and pending entries. A group's content is its last delivered id, its number of
 * pending entries, and then each consumer's name and share of them. Stateless.
 */
final class StreamUnits {
  private static final String ENTRY = "entry";
  private static final String GROUP = "group";

  /**
   * Pending entries are copied in pages of this size, because a write invalidates an open cursor.
   */
  private static final int PAGE_ROWS = 512;

  private StreamUnits() {}

  static Unit decode(Keyspace keyspace, KeyEntry entry, ByteBuffer rawKey, ByteBuffer row) {
    if (StreamLayout.kindOf(rawKey) == StreamLayout.ENTRY) {
      StreamEntry found = StreamEntry.decode(StreamLayout.idOf(rawKey), row).copy();
      return new Unit(ENTRY, textOf(found.id()).array(), found.parts(), KeyEntry.NO_EXPIRY);
    }
    StreamGroup group =
        StreamGroup.decode(keyspace, StreamValue.open(keyspace, entry), rawKey, row);
    List<StreamConsumer> consumers = group.consumers();
    List<ByteBuffer> content = new ArrayList<>();
    content.add(textOf(group.lastDelivered()));
    content.add(textOf(StreamConsumer.pendingCount(consumers) + group.releasedCount()));
    for (StreamConsumer each : consumers) {
      content.add(ByteBuffer.wrap(each.name()));
      content.add(textOf(each.pendingCount()));
    }
    return new Unit(GROUP, group.name(), content, KeyEntry.NO_EXPIRY);
  }

  static List<ByteBuffer> shown(Unit unit) {
    return unit.kind().equals(GROUP) ? unit.content().subList(0, 2) : unit.content();
  }

  static boolean hasPendingEntries(Unit unit) {
    return unit.kind().equals(GROUP) && !unit.content().get(1).equals(textOf(0));
  }

  /** The unit id of the group's last delivered entry. */
  static byte[] positionOf(Unit group) {
    StreamId id = idOf(KeyLayout.bytes(group.content().get(0)));
    byte[] rawKey = StreamLayout.entryKey(0, id);
    return Arrays.copyOfRange(rawKey, KeyLayout.ELEMENT_HEAD - 1, rawKey.length);
  }

  static boolean put(StreamValue draft, Unit unit, StreamValue source) {
    if (unit.kind().equals(GROUP)) {
      remove(draft, unit);
      copy(requireNonNull(source.group(unit.name())), draft);
      return true;
    }
    StreamId id = idOf(unit);
    if (!id.isAfter(draft.lastId())) {
      return draft.replace(id, unit.content());
    }
    draft.add(id, unit.content());
    return true;
  }

  static void remove(StreamValue draft, Unit unit) {
    if (unit.kind().equals(ENTRY)) {
      draft.remove(idOf(unit));
      return;
    }
    StreamGroup group = draft.group(unit.name());
    if (group != null) {
      group.remove(draft::deleteRows);
    }
  }

  /**
   * Whether a write that changed the stream from {@code before} to {@code after} still shows after
   * its undo. It may, because a merged stream keeps its idempotent ids and its highest last id.
   *
   * @param next the stream after the next write that added an entry and is not undone, or null
   */
  static boolean outlastsMerge(
      KeyEntry before, KeyEntry after, @Nullable KeyEntry next, long stampMillis) {
    StreamHead was = headOf(before);
    StreamHead is = headOf(after);
    if (!idempotencyOf(was).equals(idempotencyOf(is))) {
      return true;
    }
    if (is.last.isAfter(was.last)) {
      // A raised last id no longer matters after the next entry, unless it lay in the future and so
      // raised that entry's id too.
      return next == null || Long.compareUnsigned(is.last.millis(), stampMillis) > 0;
    }
    // After a lowered id, the next entry may have an id that would have been refused.
    return was.last.isAfter(is.last)
        && (next == null ? after.exists() : !headOf(next).last.isAfter(was.last));
  }

  static void takeHead(StreamValue stream, KeyEntry old) {
    stream.create();
    StreamId last = Collections.max(List.of(headOf(old).last, stream.lastEntryId()));
    stream.setPast(
        last, stream.entriesAdded(), Collections.min(List.of(stream.highestDeletedId(), last)));
  }

  static List<ByteBuffer> headText(KeyEntry entry) {
    StreamHead head = headOf(entry);
    return Stream.concat(Stream.of(head.last), idempotencyOf(head).stream())
        .map(StreamUnits::textOf)
        .toList();
  }

  private static StreamHead headOf(KeyEntry entry) {
    return entry.type() == StreamType.STREAM
        ? StreamHead.decode(entry.payload())
        : new StreamHead();
  }

  private static List<Long> idempotencyOf(StreamHead head) {
    IdempotentIds.Summary ids = head.idempotentIds;
    return ids == null ? List.of() : List.of(ids.addedCount, ids.seconds, ids.maxPerProducer);
  }

  /**
   * Copies a group with its consumers and pending entries. Its count of read entries becomes
   * unknown, because the merged stream has other entries.
   */
  private static void copy(StreamGroup source, StreamValue draft) {
    draft.addGroup(source.name(), source.lastDelivered(), StreamValue.UNKNOWN);
    StreamGroup copy = requireNonNull(draft.group(source.name()));
    for (StreamConsumer each : source.consumers()) {
      copy.addConsumer(each.name(), each.seenMillis(), each.activeMillis());
    }
    List<PendingEntry> page = new ArrayList<>();
    for (StreamId from = StreamId.ZERO; from != null; ) {
      page.clear();
      source.forEachPending(
          from, StreamId.MAX, false, each -> page.add(each) && page.size() < PAGE_ROWS);
      for (PendingEntry each : page) {
        if (each.isReleased()) {
          copy.release(each.id(), null, each.deliveryCount());
        } else {
          StreamConsumer owner = requireNonNull(copy.consumer(each.consumer()));
          copy.deliver(each.id(), null, owner, each.deliveredMillis(), each.deliveryCount());
        }
      }
      from = page.size() < PAGE_ROWS ? null : page.get(PAGE_ROWS - 1).id().next();
    }
    copy.save();
  }

  private static ByteBuffer textOf(Object value) {
    return ByteBuffer.wrap(RedisText.ascii(value.toString()));
  }

  private static StreamId idOf(Unit entry) {
    return idOf(entry.name());
  }

  private static StreamId idOf(byte[] text) {
    String[] parts = new String(text, StandardCharsets.US_ASCII).split("-", 2);
    return new StreamId(Long.parseUnsignedLong(parts[0]), Long.parseUnsignedLong(parts[1]));
  }
}
