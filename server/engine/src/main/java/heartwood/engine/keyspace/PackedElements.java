package heartwood.engine.keyspace;

import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * The elements of a small hash, set or sorted set, as the payload of its metadata row. Immutable.
 *
 * <pre>
 *   payload   details 1 │ first revision (varint) │ elements, in the order that commands list them
 *   element   length of the name 1 │ length of the value 1 │ name │ value │ written (varint)
 * </pre>
 *
 * <p>The details belong to the type. The value of a set's member is empty, and that of a sorted
 * set's member is its score. "Written" is the revision that wrote the element, less the first
 * revision. So history also sees a write that left the same value.
 *
 * <p>An element is addressed by its position: the offset of its first byte.
 *
 * <p>The limits decide which rows a write leaves. They are rules of cluster version 3, and only a
 * new version may change them.
 *
 * <p>With Redis' limits, one HSET could leave 16 KB of history.
 */
public final class PackedElements {
  /** What {@link #find} returns for a name that no element has. */
  public static final int NONE = -1;

  /** As in Redis' listpacks. */
  public static final int MAX_ELEMENTS = 128;

  private static final int MAX_ELEMENT_BYTES = 64;

  /** Of all names and values. Each write keeps the whole old row as history. */
  public static final int MAX_CONTENT_BYTES = 1024;

  private static final int HEAD_BYTES = 2;

  private final byte[] bytes;
  private final int offset;
  private final int end;

  PackedElements(byte[] bytes, int offset, int length) {
    this.bytes = bytes;
    this.offset = offset;
    this.end = offset + length;
  }

  /** No elements, for a value that begins in a revision. */
  public static PackedElements empty(long revision) {
    ByteBuffer payload = ByteBuffer.allocate(1 + Varint.length(revision));
    Varint.put(payload.put((byte) 0), revision);
    return new PackedElements(payload.array(), 0, payload.capacity());
  }

  /** Makes these the elements of a key. */
  public void storeIn(KeyEntry entry) {
    entry.setPayload(bytes, offset, end - offset);
  }

  /** The revision that created the value, or the value that it is a copy of. */
  public long firstRevision() {
    return varint(offset + 1);
  }

  // Positions.

  public int first() {
    return Varint.skip(bytes, offset + 1);
  }

  public int next(int position) {
    return Varint.skip(bytes, valueEnd(position));
  }

  /** The position after the last element. */
  public int end() {
    return end;
  }

  /** The position of the element with a name, or {@link #NONE}. */
  public int find(byte[] name) {
    for (int at = first(); at < end; at = next(at)) {
      if (bytes[at] == name.length
          && Arrays.equals(bytes, at + HEAD_BYTES, nameEnd(at), name, 0, name.length)) {
        return at;
      }
    }
    return NONE;
  }

  /** The positions of all {@code count} elements. */
  public int[] positions(long count) {
    int[] positions = new int[(int) count];
    for (int i = 0, at = first(); at < end; at = next(at)) {
      positions[i++] = at;
    }
    return positions;
  }

  // One element.

  public byte[] name(int position) {
    return Arrays.copyOfRange(bytes, position + HEAD_BYTES, nameEnd(position));
  }

  /** A view of the value. */
  public ByteBuffer value(int position) {
    return ByteBuffer.wrap(bytes).slice(nameEnd(position), bytes[position + 1]);
  }

  /** The value as a double. */
  public double doubleValue(int position) {
    return ByteBuffer.wrap(bytes).getDouble(nameEnd(position));
  }

  /** Compares an element's name with another, as unsigned bytes. */
  public int compareName(int position, byte[] name) {
    return Arrays.compareUnsigned(
        bytes, position + HEAD_BYTES, nameEnd(position), name, 0, name.length);
  }

  public byte[] copyOfValue(int position) {
    return Arrays.copyOfRange(bytes, nameEnd(position), valueEnd(position));
  }

  /** The revision that wrote the element. */
  public long revision(int position) {
    return firstRevision() + varint(valueEnd(position));
  }

  private int nameEnd(int position) {
    return position + HEAD_BYTES + bytes[position];
  }

  private int valueEnd(int position) {
    return nameEnd(position) + bytes[position + 1];
  }

  private long varint(int position) {
    return Varint.get(ByteBuffer.wrap(bytes).position(position));
  }

  // Changes.

  /**
   * Whether the limits allow one more element, or one in the place of another.
   *
   * @param count the number of elements before the change
   * @param replaced the position of the other element, or {@link #NONE}
   */
  public boolean fits(long count, int replaced, int nameBytes, int valueBytes) {
    if (nameBytes > MAX_ELEMENT_BYTES
        || valueBytes > MAX_ELEMENT_BYTES
        || (replaced == NONE && count == MAX_ELEMENTS)) {
      return false;
    }
    int content = nameBytes + valueBytes;
    if (content + end - offset <= MAX_CONTENT_BYTES) {
      return true;
    }
    for (int at = first(); at < end; at = next(at)) {
      content += at == replaced ? 0 : bytes[at] + bytes[at + 1];
    }
    return content <= MAX_CONTENT_BYTES;
  }

  /** A copy with one element in the place of those between two positions, which may be equal. */
  public PackedElements with(int from, int to, byte[] name, byte[] value, long revision) {
    long written = revision - firstRevision();
    int length = HEAD_BYTES + name.length + value.length + Varint.length(written);
    byte[] copy = copyWithGap(from, to, length);
    ByteBuffer gap = ByteBuffer.wrap(copy, from - offset, length);
    gap.put((byte) name.length).put((byte) value.length).put(name).put(value);
    Varint.put(gap, written);
    return new PackedElements(copy, 0, copy.length);
  }

  /** A copy without the elements between two positions. */
  public PackedElements without(int from, int to) {
    byte[] copy = copyWithGap(from, to, 0);
    return new PackedElements(copy, 0, copy.length);
  }

  public PackedElements withDetails(byte details) {
    byte[] copy = Arrays.copyOfRange(bytes, offset, end);
    copy[0] = details;
    return new PackedElements(copy, 0, copy.length);
  }

  private byte[] copyWithGap(int from, int to, int gapBytes) {
    byte[] copy = new byte[from - offset + gapBytes + end - to];
    System.arraycopy(bytes, offset, copy, 0, from - offset);
    System.arraycopy(bytes, to, copy, from - offset + gapBytes, end - to);
    return copy;
  }

  /** Whether both have the same details, names and values, in the same order. */
  public boolean hasSameContent(PackedElements other) {
    int at = first();
    int otherAt = other.first();
    while (at < end && otherAt < other.end) {
      if (!Arrays.equals(bytes, at, valueEnd(at), other.bytes, otherAt, other.valueEnd(otherAt))) {
        return false;
      }
      at = next(at);
      otherAt = other.next(otherAt);
    }
    return at == end && otherAt == other.end && bytes[offset] == other.bytes[other.offset];
  }
}
