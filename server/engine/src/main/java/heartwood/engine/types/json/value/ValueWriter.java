package heartwood.engine.types.json.value;

import heartwood.storage.history.Varint;
import java.util.Arrays;
import java.util.function.LongConsumer;

/**
 * Stores and changes values in the pages of one document. Its methods return the bytes that stand
 * for a value in its parent. Confined to the thread of its keyspace.
 *
 * <p>Invariant: those bytes are few. A value that outgrows {@link #MAX_INLINE_BYTES} moves to a
 * {@link PageTree} of its own, and stays there until it is empty or replaced.
 */
record ValueWriter(Pages pages) {
  /** Logged commands depend on this size. */
  static final int MAX_INLINE_BYTES = 2040;

  private static final int MAX_HEAD_BYTES = 1 + 2 * Varint.MAX_BYTES;

  /** Copies a literal into the document. */
  byte[] store(JsonValue literal) {
    if (literal.end - literal.at <= MAX_INLINE_BYTES) {
      return Arrays.copyOfRange(literal.bytes, literal.at, literal.end);
    }
    Run entries = new Run(literal.bytes, literal.firstEntry(), literal.end);
    boolean hasLargeChild = false;
    for (JsonValue child : literal.children()) {
      hasLargeChild |= child.end - child.at > MAX_INLINE_BYTES;
    }
    if (!hasLargeChild) {
      return valueOf(literal.tag, literal.size(), entries);
    }
    Bytes stored = new Bytes(pages.meter, 64);
    for (JsonValue child : literal.children()) {
      stored.add(child.bytes, child.entryAt, child.at).add(store(child));
    }
    return valueOf(literal.tag, literal.size(), stored.finishAsRun());
  }

  /**
   * Replaces the entries {@code from <= i < to} of a value. The caller frees the old ones, and
   * keeps the {@link NameIndex} of an object that already has one.
   */
  byte[] splice(JsonValue value, int from, int to, byte[] entries, int entryCount) {
    int size = value.size() - (to - from) + entryCount;
    if (value.isPaged() && size > 0) {
      value.tree().splice(from, to, entries, entryCount);
      return reference(value.tag, size, value.tree().root());
    }
    Bytes out = new Bytes(pages.meter, value.end - value.at + entries.length);
    if (value.isPaged()) {
      forEachOwnPage(value, pages::delete);
    } else {
      int begin = Encoding.skipEntries(value.tag, value.bytes, value.firstEntry(), from);
      int end = Encoding.skipEntries(value.tag, value.bytes, begin, to - from);
      out.add(value.bytes, value.firstEntry(), begin).add(entries).add(value.bytes, end, value.end);
      pages.meter.steps(100 + 2L * to + out.length / 4);
    }
    return valueOf(value.tag, size, out.finishAsRun());
  }

  /** Deletes the pages of a value and of all values in it. */
  void free(JsonValue value) {
    forEachPage(value, pages::delete);
  }

  /** Visits the pages of a value and of all values in it, each after it was read. */
  static void forEachPage(JsonValue value, LongConsumer visitor) {
    for (JsonValue child : value.children()) {
      forEachPage(child, visitor);
    }
    if (value.isPaged()) {
      forEachOwnPage(value, visitor);
    }
  }

  private static void forEachOwnPage(JsonValue value, LongConsumer visitor) {
    value.tree().forEachPage(visitor);
    if (value.tag == Encoding.OBJECT) {
      value.names().forEachPage(visitor);
    }
  }

  private byte[] valueOf(byte tag, int size, Run entries) {
    int length = (tag == Encoding.STRING ? 0 : Varint.length(size)) + entries.to() - entries.from();
    int totalBytes = 1 + Varint.length(length) + length;
    if (totalBytes <= MAX_INLINE_BYTES) {
      Bytes out = new Bytes(pages.meter, totalBytes).add(tag).addVarint(length);
      if (tag != Encoding.STRING) {
        out.addVarint(size);
      }
      return out.add(entries.bytes(), entries.from(), entries.to()).finish();
    }
    byte[] reference = reference(tag, size, PageTree.create(pages, tag, entries, size).root());
    if (tag == Encoding.OBJECT) {
      JsonValue object = JsonValue.stored(pages, reference);
      object.names().create(object.children());
    }
    return reference;
  }

  private byte[] reference(byte tag, int size, long page) {
    return new Bytes(pages.meter, MAX_HEAD_BYTES)
        .add((byte) (tag + Encoding.PAGED))
        .addVarint(Varint.length(size) + Varint.length(page))
        .addVarint(size)
        .addVarint(page)
        .finish();
  }
}
