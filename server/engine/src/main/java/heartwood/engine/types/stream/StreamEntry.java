package heartwood.engine.types.stream;

import heartwood.engine.keyspace.collection.ElementRun;
import heartwood.resp.ReplySink;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * An entry of a stream. Immutable. An entry that was read from a row is a view of that row, valid
 * until the next entry is read or the next write.
 *
 * <pre>
 *   entry row   03 │ object id 8 │ 08 │ ms 8 │ sequence 8   →
 *
 *   1        format 1 (high four bits)
 *   varint   place, see {@link StreamHead}
 *   rest     fields and values by turns, see {@link ElementRun}
 * </pre>
 */
public final class StreamEntry {
  private static final byte FORMAT = 1 << 4;

  private final StreamId id;
  private final long place;
  private final ElementRun parts;

  private StreamEntry(StreamId id, long place, ElementRun parts) {
    this.id = id;
    this.place = place;
    this.parts = parts;
  }

  static StreamEntry decode(StreamId id, ByteBuffer row) {
    ByteBuffer value = row.slice();
    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of a stream's entry: " + (format >> 4 & 0xf));
    }
    long place = Varint.get(value);
    return new StreamEntry(id, place, new ElementRun(value));
  }

  static byte[] encode(long place, List<ByteBuffer> parts) {
    ElementRun elements = ElementRun.of(parts);
    ByteBuffer row =
        ByteBuffer.allocate(1 + Varint.length(place) + elements.byteCount()).put(FORMAT);
    Varint.put(row, place);
    return row.put(elements.bytes()).array();
  }

  public StreamId id() {
    return id;
  }

  /**
   * The entry's place: the number of entries added before it, plus any skipped places. See {@link
   * StreamHead}.
   */
  long place() {
    return place;
  }

  /** A field, its value, the next field, and so on. */
  public List<ByteBuffer> parts() {
    return parts.views();
  }

  /** Replies with an array of the {@link #parts}. */
  void replyParts(ReplySink reply) {
    reply.array(parts.count());
    parts.reply(reply);
  }

  /** The bytes of all fields and values, and of their lengths. */
  public int byteCount() {
    return parts.byteCount();
  }

  /** Returns a copy that stays valid after later reads and writes. */
  public StreamEntry copy() {
    return new StreamEntry(id, place, parts.copy());
  }
}
