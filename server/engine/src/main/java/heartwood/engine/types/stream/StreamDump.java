package heartwood.engine.types.stream;

import heartwood.engine.keyspace.ClockOffset;
import heartwood.rdb.EntryId;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.StreamWriter;
import java.util.List;
import java.util.function.LongConsumer;

/** Writes a stream with its groups in the RDB format. Stateless. */
final class StreamDump {
  private StreamDump() {}

  static void write(
      StreamValue stream, ClockOffset offset, RdbWriter writer, LongConsumer willBuffer) {
    StreamWriter out = writer.beginStream(stream.size());
    stream.forEach(
        StreamId.ZERO,
        StreamId.MAX,
        false,
        entry -> {
          willBuffer.accept(entry.byteCount());
          out.entry(idOf(entry.id()), entry.parts());
          return true;
        });
    List<StreamGroup> groups = stream.groups();
    out.state(
        idOf(stream.lastId()),
        stream.entriesAdded(),
        idOf(stream.highestDeletedId()),
        groups.size());
    groups.forEach(group -> write(group, offset, out));
  }

  private static void write(StreamGroup group, ClockOffset offset, StreamWriter out) {
    List<StreamConsumer> consumers = group.consumers();
    out.group(
        group.name(),
        idOf(group.lastDelivered()),
        group.entriesRead(),
        StreamConsumer.pendingCount(consumers) + group.releasedCount());
    group.forEachPending(
        StreamId.ZERO,
        StreamId.MAX,
        false,
        pending -> {
          out.pending(
              idOf(pending.id()),
              offset.toClockMillis(pending.deliveredMillis()),
              pending.deliveryCount());
          return true;
        });
    boolean hasReleased = group.releasedCount() > 0;
    List<StreamConsumer> named =
        consumers.stream().filter(each -> !hasReleased || each.name().length > 0).toList();
    out.consumers(named.size() + (hasReleased ? 1 : 0));
    if (hasReleased) {
      long ofUnnamed = StreamConsumer.pendingCount(consumers) - StreamConsumer.pendingCount(named);
      writeUnnamed(group, ofUnnamed + group.releasedCount(), out);
    }
    for (StreamConsumer each : named) {
      out.consumer(
          each.name(),
          offset.toClockMillis(each.seenMillis()),
          offset.toClockMillis(each.activeMillis()),
          each.pendingCount());
      group.forEachPendingOf(
          each,
          StreamId.ZERO,
          pending -> {
            out.owned(idOf(pending.id()));
            return true;
          });
    }
  }

  /**
   * Writes a consumer with the empty name. It owns the released entries, because the format needs
   * an owner for each pending entry.
   */
  private static void writeUnnamed(StreamGroup group, long pendingCount, StreamWriter out) {
    out.consumer(new byte[0], 0, 0, pendingCount);
    group.forEachPending(
        StreamId.ZERO,
        StreamId.MAX,
        false,
        pending -> {
          if (pending.consumer().length == 0) {
            out.owned(idOf(pending.id()));
          }
          return true;
        });
  }

  private static EntryId idOf(StreamId id) {
    return new EntryId(id.millis(), id.sequence());
  }
}
