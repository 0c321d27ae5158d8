package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.resp.ReplySink;
import heartwood.storage.history.Varint;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A run of adjacent elements in their stored form: for each, its length as a {@link Varint} and
 * then its bytes. Immutable. An instance that was read from a row is a view of that row, valid
 * until the next write.
 */
public final class ElementRun {
  public static final ElementRun NONE = new ElementRun(ByteBuffer.allocate(0));

  /** In a run of up to this size, the length of each element takes one byte. */
  private static final int MAX_SHORT_BYTES = 1 + Byte.MAX_VALUE;

  /** Only read by absolute offsets, so runs share it. */
  private final ByteBuffer source;

  private final int begin;
  private final int end;

  /** Where each element begins; null until it is needed. */
  private int @Nullable [] offsets;

  /** The elements between the position and the limit of a buffer. Its limit must not change. */
  public ElementRun(ByteBuffer bytes) {
    this(bytes, bytes.position(), bytes.limit());
  }

  /** The elements between two offsets of a buffer. */
  public ElementRun(ByteBuffer source, int begin, int end) {
    this.source = source;
    this.begin = begin;
    this.end = end;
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
    int length = element.remaining();
    Varint.put(target, length);
    element.get(
        element.position(), target.array(), target.arrayOffset() + target.position(), length);
    target.position(target.position() + length);
  }

  public boolean isEmpty() {
    return begin == end;
  }

  public int byteCount() {
    return end - begin;
  }

  /** The stored bytes. */
  public ByteBuffer bytes() {
    return source.slice(begin, byteCount());
  }

  /** Appends the stored bytes to a buffer. */
  public ByteBuffer putInto(ByteBuffer target) {
    int at = target.position();
    return target.put(at, source, begin, byteCount()).position(at + byteCount());
  }

  public int count() {
    int count = 0;
    for (int at = begin; at < end; at = skip(at, 1)) {
      count++;
    }
    return count;
  }

  /** The offset after a number of elements. */
  private int skip(int offset, int count) {
    int at = offset;
    for (int i = 0; i < count; i++) {
      if (at >= end) {
        throw new IllegalStateException("a row ends " + (count - i) + " elements too early");
      }
      byte first = source.get(at);
      at += first >= 0 ? 1 + first : encodedLength(lengthAt(at));
    }
    return at;
  }

  private int lengthAt(int offset) {
    byte first = source.get(offset);
    return first >= 0 ? first : (int) Varint.get(source.slice(offset, end - offset));
  }

  private ByteBuffer viewAt(int offset) {
    int length = lengthAt(offset);
    return source.slice(offset + Varint.length(length), length);
  }

  /** A view of one element. */
  public ByteBuffer get(int index) {
    if (index == 0 && !isEmpty()) {
      return viewAt(begin);
    }
    if (offsets == null) {
      offsets = new int[count()];
      for (int i = 0, at = begin; at < end; at = skip(at, 1)) {
        offsets[i++] = at;
      }
    }
    return viewAt(offsets[index]);
  }

  /** Visits a view of each element. */
  public void forEach(Consumer<ByteBuffer> visitor) {
    for (int at = begin; at < end; ) {
      ByteBuffer element = viewAt(at);
      at += encodedLength(element.remaining());
      visitor.accept(element);
    }
  }

  /** Replies with each element. A short run is passed whole, which is faster. */
  public void reply(ReplySink reply) {
    if (byteCount() > MAX_SHORT_BYTES) {
      forEach(reply::bulk);
      return;
    }
    byte[] values = new byte[byteCount()];
    source.get(begin, values);
    reply.shortBulks(values);
  }

  /** A view of each element, in a list that the caller may change. */
  public List<ByteBuffer> views() {
    List<ByteBuffer> views = new ArrayList<>();
    forEach(views::add);
    return views;
  }

  /** Returns a copy that stays valid after later writes. */
  public ElementRun copy() {
    return new ElementRun(ByteBuffer.wrap(KeyLayout.bytes(bytes())));
  }

  /** A view of the elements {@code from <= index < to}. */
  public ElementRun part(int from, int to) {
    int first = skip(begin, from);
    return new ElementRun(source, first, skip(first, to - from));
  }

  /** A copy after some elements were pushed at an end, one by one. */
  public ElementRun plus(boolean isAtEnd, List<ByteBuffer> elements, int encodedBytes) {
    ByteBuffer target = ByteBuffer.allocate(byteCount() + encodedBytes);
    if (isAtEnd) {
      putInto(target);
    }
    for (int i = 0; i < elements.size(); i++) {
      put(target, elements.get(isAtEnd ? i : elements.size() - 1 - i));
    }
    if (!isAtEnd) {
      putInto(target);
    }
    return new ElementRun(target.flip());
  }
}
