package heartwood.server.keyspace;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * A run of adjacent list elements in their stored form: for each, its length as a {@link Varint}
 * and then its bytes. Immutable. An instance that was read from a row is a view of that row, valid
 * until the next write.
 */
final class ListElements {
  static final ListElements NONE = new ListElements(ByteBuffer.allocate(0));

  private final ByteBuffer bytes;

  /** Where each element begins, and where the last ends; empty until it is needed. */
  private int[] offsets = {};

  private int count;

  /** The elements between the position and the limit of a buffer. */
  ListElements(ByteBuffer bytes) {
    this.bytes = bytes.slice();
  }

  static ListElements of(List<ByteBuffer> elements) {
    int length = 0;
    for (ByteBuffer element : elements) {
      length += encodedLength(element.remaining());
    }
    ByteBuffer target = ByteBuffer.allocate(length);
    for (ByteBuffer element : elements) {
      put(target, element);
    }
    return new ListElements(target.flip());
  }

  /** The encoded size of an element of the given length. */
  static int encodedLength(int length) {
    return Varint.length(length) + length;
  }

  private static void put(ByteBuffer target, ByteBuffer element) {
    Varint.put(target, element.remaining());
    target.put(element.duplicate());
  }

  boolean isEmpty() {
    return !bytes.hasRemaining();
  }

  int byteCount() {
    return bytes.remaining();
  }

  /** The stored bytes. */
  ByteBuffer bytes() {
    return bytes.duplicate();
  }

  int count() {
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
  ByteBuffer get(int index) {
    ByteBuffer part = part(index, index + 1).bytes;
    Varint.get(part);
    return part.slice();
  }

  /** A view of each element, in a list that the caller may change. */
  List<ByteBuffer> views() {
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
  ListElements copy() {
    return new ListElements(ByteBuffer.wrap(KeyLayout.bytes(bytes)));
  }

  /** A view of the elements {@code from <= index < to}. */
  ListElements part(int from, int to) {
    if (from < 0 || from > to || to > count()) {
      throw new IllegalStateException(
          "elements " + from + " to " + to + " of a row that has " + count());
    }
    return new ListElements(bytes.slice(offsets[from], offsets[to] - offsets[from]));
  }

  /** A copy with one more element at an end. */
  ListElements plus(ListEnd end, ByteBuffer element) {
    int length = encodedLength(element.remaining());
    ByteBuffer target = ByteBuffer.allocate(byteCount() + length);
    if (end == ListEnd.RIGHT) {
      target.put(bytes.duplicate());
    }
    put(target, element);
    if (end == ListEnd.LEFT) {
      target.put(bytes.duplicate());
    }
    return new ListElements(target.flip());
  }
}
