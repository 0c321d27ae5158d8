package heartwood.engine.history.plan;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.storage.Hash64;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Names one part of a key, such as a field. Parts are ordered by their ids, and a part's id begins
 * with that of the part that contains it. Immutable.
 */
final class PartId implements Comparable<PartId> {
  /** The value of a string or list, the root of a document, or the last id of a stream. */
  static final PartId ROOT = new PartId(new byte[0], List.of());

  static final PartId EXPIRY = new PartId(new byte[] {(byte) 0xff}, List.of());

  /** About the memory that a part in a set takes, without its id and names. */
  static final int OVERHEAD_BYTES = 160;

  final byte[] id;

  /** The name of a field or member, or the path in a document. Otherwise it is empty. */
  final List<byte[]> names;

  /** The first bytes of the id. They decide most comparisons, without a load of the array. */
  private final long head;

  PartId(byte[] id, List<byte[]> names) {
    head = ByteBuffer.wrap(Arrays.copyOf(id, Long.BYTES)).getLong();
    this.id = id;
    this.names = names;
  }

  /** A place in the order of parts, at which a page begins. */
  static PartId at(byte[] id) {
    return new PartId(id, List.of());
  }

  static PartId ofPath(List<byte[]> names) {
    ByteBuffer id =
        ByteBuffer.allocate(names.stream().mapToInt(name -> Integer.BYTES + name.length).sum());
    names.forEach(name -> id.putInt(name.length).put(name));
    return new PartId(id.array(), List.copyOf(names));
  }

  /** Its own name, without those of its containers. */
  ByteBuffer shownName() {
    return names.isEmpty() ? Content.NO_NAME : ByteBuffer.wrap(names.get(names.size() - 1));
  }

  long heapBytes() {
    return OVERHEAD_BYTES + id.length + names.stream().mapToLong(name -> name.length).sum();
  }

  /** What a record of a patch has in place of its name. */
  long storedHash() {
    return Hash64.hash(0, id);
  }

  boolean isExpiry() {
    return equals(EXPIRY);
  }

  /** The expiry in a content of this part: that of the key, or a field's own. */
  long expiryIn(@Nullable Content content) {
    if (content == null) {
      return KeyEntry.NO_EXPIRY;
    }
    return isExpiry() ? Long.parseLong(content.text()) : content.expiry();
  }

  Content withExpiry(Content content, long expiry) {
    return isExpiry() ? content.withText(expiry) : content.withExpiry(expiry);
  }

  /** Whether this is the other part, or one within it. */
  boolean isWithin(PartId other) {
    return !isExpiry()
        && id.length >= other.id.length
        && Arrays.equals(id, 0, other.id.length, other.id, 0, other.id.length);
  }

  @Override
  public int compareTo(PartId other) {
    return head != other.head
        ? Long.compareUnsigned(head, other.head)
        : Arrays.compareUnsigned(id, other.id);
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof PartId part && Arrays.equals(id, part.id);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(id);
  }
}
