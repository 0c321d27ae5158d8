package heartwood.server.command.data.dump;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.EntryId;
import heartwood.rdb.RdbFormat;
import heartwood.rdb.RdbWriter;
import heartwood.rdb.StreamWriter;
import heartwood.server.command.data.common.FoundBytes;
import heartwood.server.keyspace.HashValue;
import heartwood.server.keyspace.KeyEntry;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.ListValue;
import heartwood.server.keyspace.SetValue;
import heartwood.server.keyspace.SortedSetValue;
import heartwood.server.keyspace.StreamConsumer;
import heartwood.server.keyspace.StreamGroup;
import heartwood.server.keyspace.StreamId;
import heartwood.server.keyspace.StreamValue;
import heartwood.server.keyspace.StringValue;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongConsumer;

/** Writes a value as a payload, in the oldest format that can express it. Stateless. */
public final class ValueDump {
  private static final int STRING_PART_BYTES = 256 << 10;

  private ValueDump() {}

  public static byte[] payloadOf(Keyspace keyspace, KeyEntry entry) {
    boolean hasExpiries = hasFieldExpiries(keyspace, entry);
    FoundBytes found = new FoundBytes(keyspace);
    Chunks chunks = new Chunks(found);
    RdbWriter writer =
        RdbWriter.ofPayload(chunks, hasExpiries ? RdbFormat.REDIS : RdbFormat.PORTABLE);
    write(keyspace, entry, hasExpiries, writer, chunks::willBuffer);
    writer.finish();
    return chunks.join();
  }

  public static boolean hasFieldExpiries(Keyspace keyspace, KeyEntry entry) {
    return entry.mayElementsExpire() && hasExpiries(keyspace.hash(entry));
  }

  /**
   * Writes a value element by element.
   *
   * @param hasExpiries see {@link #hasFieldExpiries}
   * @param willBuffer hears of bytes that the writer holds before they reach its stream
   */
  public static void write(
      Keyspace keyspace,
      KeyEntry entry,
      boolean hasExpiries,
      RdbWriter writer,
      LongConsumer willBuffer) {
    switch (requireNonNull(entry.type())) {
      case STRING -> write(keyspace.string(entry), writer);
      case LIST -> write(keyspace.list(entry), writer);
      case SET -> write(keyspace.set(entry), writer);
      case SORTED_SET -> write(keyspace.sortedSet(entry), writer);
      case HASH -> write(keyspace.hash(entry), hasExpiries, writer);
      case STREAM -> write(keyspace.stream(entry), writer, willBuffer);
    }
  }

  private static void write(StringValue string, RdbWriter writer) {
    long length = string.length();
    writer.beginString(length);
    for (long from = 0; from < length; from += STRING_PART_BYTES) {
      int count = (int) Math.min(STRING_PART_BYTES, length - from);
      writer.stringPart(ByteBuffer.wrap(string.range(from, count)));
    }
  }

  private static void write(ListValue list, RdbWriter writer) {
    writer.beginList(list.size());
    list.forEach(0, list.size(), writer::element);
  }

  private static void write(SetValue set, RdbWriter writer) {
    writer.beginSet(set.size());
    set.forEach(member -> writer.element(ByteBuffer.wrap(member)));
  }

  /** Redis loads a sorted set fastest from its highest member down. */
  private static void write(SortedSetValue sortedSet, RdbWriter writer) {
    writer.beginSortedSet(sortedSet.size());
    sortedSet.forEach(
        0, sortedSet.size(), true, each -> writer.member(each.member(), each.score()));
  }

  private static boolean hasExpiries(HashValue hash) {
    boolean[] isFound = {false};
    hash.forEach(
        (field, value) -> isFound[0] = isFound[0] || hash.expiry(field) != KeyEntry.NO_EXPIRY);
    return isFound[0];
  }

  private static void write(HashValue hash, boolean hasExpiries, RdbWriter writer) {
    writer.beginHash(hash.size(), hasExpiries);
    hash.forEach(
        (field, value) ->
            writer.field(field, value, hasExpiries ? hash.expiry(field) : KeyEntry.NO_EXPIRY));
  }

  private static void write(StreamValue stream, RdbWriter writer, LongConsumer willBuffer) {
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
    groups.forEach(group -> write(group, out));
  }

  private static void write(StreamGroup group, StreamWriter out) {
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
          out.pending(idOf(pending.id()), pending.deliveredMillis(), pending.deliveryCount());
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
      out.consumer(each.name(), each.seenMillis(), each.activeMillis(), each.pendingCount());
      group.forEachPendingOf(
          each,
          StreamId.ZERO,
          pending -> {
            out.owned(idOf(pending.id()));
            return true;
          });
    }
  }

  /** The format needs an owner for each pending entry, so released ones get the empty name. */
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

  /** Collects a payload within the limit of its command. Growing copies nothing. */
  private static final class Chunks extends OutputStream {
    private final FoundBytes found;
    private final List<byte[]> chunks = new ArrayList<>();
    private long length;

    /** Bytes that are counted, but that the writer still holds. */
    private long bufferedBytes;

    Chunks(FoundBytes found) {
      this.found = found;
    }

    /** Counts bytes before the writer buffers them. */
    void willBuffer(long bytes) {
      count(bytes);
      bufferedBytes += bytes;
    }

    @Override
    public void write(int oneByte) {
      write(new byte[] {(byte) oneByte}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int byteCount) {
      count(Math.max(0, byteCount - bufferedBytes));
      bufferedBytes = Math.max(0, bufferedBytes - byteCount);
      chunks.add(Arrays.copyOfRange(bytes, offset, offset + byteCount));
      length += byteCount;
    }

    /** Each byte is held twice while the chunks are joined. */
    private void count(long bytes) {
      found.add(2 * bytes);
    }

    byte[] join() {
      ByteBuffer payload = ByteBuffer.allocate(Math.toIntExact(length));
      chunks.forEach(payload::put);
      return payload.array();
    }
  }
}
