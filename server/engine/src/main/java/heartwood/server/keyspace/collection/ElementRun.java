package heartwood.server.keyspace.collection;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A run of adjacent elements in their stored form: for each, its length as a {@link Varint} and
 * then its bytes. Immutable. An instance that was read from a row is a view of that row, valid
 * until the next write.
 */
public final class ElementRun {
  public static final ElementRun NONE = new ElementRun(ByteBuffer.allocate(0));

  private final ByteBuffer bytes;

  /** Where each element begins, and where the last ends; empty until it is needed. */
  private int[] offsets = {};

  private int count;

  /** The elements between the position and the limit of a buffer. */
  public ElementRun(ByteBuffer bytes) {
    this.bytes = bytes.slice();
  }

  public static ElementRun of(List<ByteBuffer> elements) {
    int length = 0;
    for (ByteBuffer element : elements) {
      length += encodedLength(element.remaining());
    }
    ByteBuffer target = ByteBuffer.allocate(length);
    for (ByteBuffer element : elements) {
      put(target, element);
    }
    return new ElementRun(target.flip());
  }

  /** The encoded size of an element of the given length. */
  public static int encodedLength(int length) {
    return Varint.length(length) + length;
  }

  private static void put(ByteBuffer target, ByteBuffer element) {
    Varint.put(target, element.remaining());
    target.put(element.duplicate());
  }

  public boolean isEmpty() {
    return !bytes.hasRemaining();
  }

  public int byteCount() {
    return bytes.remaining();
  }

  /** The stored bytes. */
  public ByteBuffer bytes() {
    return bytes.duplicate();
  }

  public int count() {
    if (offsets.length == 0) {
      findOffsets();
    }
    return count;
  }

  private void findOffsets() {
    ByteBuffer source = bytes.duplicate();
    int[] found = new int[8];
    int elements = 0;
    while (source.hasRemaining()) {
      int length = (int) Varint.get(source);
      source.position(source.position() + length);
      if (++elements == found.length) {
        found = Arrays.copyOf(found, 2 * elements);
      }
      found[elements] = source.position();
    }
    count = elements;
    offsets = found;
  }

  /** A view of one element. */
  public ByteBuffer get(int index) {
    ByteBuffer part = part(index, index + 1).bytes;
    Varint.get(part);
    return part.slice();
  }

  /** A view of each element, in a list that the caller may change. */
  public List<ByteBuffer> views() {
    List<ByteBuffer> views = new ArrayList<>();
    ByteBuffer source = bytes.duplicate();
    while (source.hasRemaining()) {
      int length = (int) Varint.get(source);
      views.add(source.slice(source.position(), length));
      source.position(source.position() + length);
    }
    return views;
  }

  /** Returns a copy that stays valid after later writes. */
  public ElementRun copy() {
    return new ElementRun(ByteBuffer.wrap(KeyLayout.bytes(bytes)));
  }

  /** A view of the elements {@code from <= index < to}. */
  public ElementRun part(int from, int to) {
    if (from < 0 || from > to || to > count()) {
      throw new IllegalStateException(
          "elements " + from + " to " + to + " of a row that has " + count());
    }
    return new ElementRun(bytes.slice(offsets[from], offsets[to] - offsets[from]));
  }

  /** A copy with one more element at an end. */
  public ElementRun plus(boolean isAtEnd, ByteBuffer element) {
    int length = encodedLength(element.remaining());
    ByteBuffer target = ByteBuffer.allocate(byteCount() + length);
    if (isAtEnd) {
      target.put(bytes.duplicate());
    }
    put(target, element);
    if (!isAtEnd) {
      target.put(bytes.duplicate());
    }
    return new ElementRun(target.flip());
  }
}
