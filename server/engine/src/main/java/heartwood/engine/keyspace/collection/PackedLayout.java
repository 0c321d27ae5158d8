package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyType;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import java.util.function.IntConsumer;

/**
 * What hashes, sets and sorted sets do alike while their elements are {@link PackedElements}.
 * Confined to the thread of its keyspace, valid within one command.
 *
 * <p>From cluster version 3 on, each of these values begins packed. When it outgrows the limits,
 * its type moves the elements to rows, and it is never packed again. A packed value already has the
 * object id of those rows, so its history and its floors follow it across that conversion.
 *
 * <p>A change only replaces the entry's payload. The row is written once, when the entry is saved.
 */
public final class PackedLayout {

  /** A flag in the first byte of an element's row: the conversion wrote it, and no command did. */
  static final int IS_CARRIED = 4;

  private final Keyspace keyspace;
  private final KeyEntry entry;

  public PackedLayout(Keyspace keyspace, KeyEntry entry) {
    this.keyspace = keyspace;
    this.entry = entry;
    if (entry.isPacked()) {
      entry.detach(); // The command may write another key before it reads this one.
    }
  }

  /**
   * Makes the entry a new value without elements, which is packed if the cluster version allows.
   */
  public void create(KeyType type) {
    entry.setObject(type, keyspace.writer().rows().newObjectId());
    if (keyspace.has(Feature.PACKED_COLLECTIONS)) {
      entry.setPacked(PackedElements.empty(keyspace.command().writes().revision()));
    }
  }

  /** Adds an element before the one at a position, or at the end. */
  public void insert(int position, byte[] name, byte[] value) {
    change(
        entry
            .packed()
            .with(position, position, name, value, keyspace.command().writes().revision()));
    entry.setSize(entry.size() + 1);
  }

  public void replace(int position, byte[] name, byte[] value) {
    PackedElements elements = entry.packed();
    change(
        elements.with(
            position,
            elements.next(position),
            name,
            value,
            keyspace.command().writes().revision()));
  }

  /** Removes an element, and the key with its last one. Returns whether the element existed. */
  public boolean remove(byte[] name) {
    PackedElements elements = entry.packed();
    int position = elements.find(name);
    if (position == PackedElements.NONE) {
      return false;
    }
    cut(position, elements.next(position), 1);
    if (entry.size() == 0) {
      keyspace.writer().removeEmptied(entry);
    }
    return true;
  }

  /** Removes the {@code count} elements between two positions. The key stays. */
  public void cut(int from, int to, long count) {
    change(entry.packed().without(from, to));
    entry.setSize(entry.size() - count);
  }

  private void change(PackedElements changed) {
    keyspace.writer().touch(entry);
    keyspace.writer().rows().onWrite();
    changed.storeIn(entry);
  }

  /** Leaves the value in the layout of rows, and empty. The caller writes the returned elements. */
  public PackedElements unpack() {
    PackedElements elements = entry.packed();
    keyspace.writer().touch(entry);
    entry.setUnpacked();
    return elements;
  }

  /** The flags for the row of an unpacked element. */
  public int flagsOf(PackedElements elements, int position) {
    return elements.revision(position) < keyspace.command().writes().revision() ? IS_CARRIED : 0;
  }

  public static boolean isCarried(ByteBuffer row) {
    return (row.get(row.position()) & IS_CARRIED) != 0;
  }

  /** Whether two rows of elements are equal, apart from {@link #IS_CARRIED}. */
  static boolean isSameElement(ByteBuffer left, ByteBuffer right) {
    return ((left.get(left.position()) ^ right.get(right.position())) & ~IS_CARRIED) == 0
        && afterFlags(left).equals(afterFlags(right));
  }

  private static ByteBuffer afterFlags(ByteBuffer row) {
    return row.slice(row.position() + 1, row.remaining() - 1);
  }

  /** Visits the positions of {@code count} different random elements. Invariant: count <= size. */
  public void randomDistinct(long count, IntConsumer visitor) {
    keyspace.budget().willVisit(entry.size());
    PackedElements elements = entry.packed();
    long wanted = count;
    long left = entry.size();
    for (int at = elements.first(); wanted > 0; at = elements.next(at)) {
      if (keyspace.random().next(left--) < wanted) { // Selection sampling, as in MemberScan.
        visitor.accept(at);
        wanted--;
      }
    }
  }

  /** Visits the positions of {@code count} random elements, which may repeat. */
  public void randomRepeated(long count, IntConsumer visitor) {
    keyspace.budget().willVisit(entry.size() + count);
    int[] positions = entry.packed().positions(entry.size());
    for (long i = 0; i < count; i++) {
      visitor.accept(positions[(int) keyspace.random().next(positions.length)]);
    }
  }
}
