package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Compares the current value of a key with an old one, in slices if the values are large. Fields
 * that have expired by now are ignored in both. Confined to the thread of its keyspace, valid until
 * the next write.
 */
final class ValueComparison {
  /** The position at which a comparison begins. */
  static final byte[] BEGINNING = {};

  /** The length of a raw key up to the end of its object id. */
  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;

  /** What an element of a list costs in addition to its bytes. One row holds many of them. */
  private static final int LIST_ELEMENT_BYTES = 8;

  enum Result {
    SAME,
    DIFFERENT,
    /** The slice is used up. The next one begins at {@link #position}. */
    UNFINISHED
  }

  private final Keyspace keyspace;
  private final KeyEntry is;
  private final Keyspace then;
  private final KeyEntry was;

  /** The index of a list's element, or the part of a raw key after the object id. */
  private byte[] position = BEGINNING;

  ValueComparison(Keyspace keyspace, KeyEntry is, Keyspace then, KeyEntry was) {
    this.keyspace = keyspace;
    this.is = is;
    this.then = then;
    this.was = was;
  }

  /** Compares the whole values. */
  boolean isSame() {
    return compare(BEGINNING, Slice.unlimited()) == Result.SAME;
  }

  /**
   * @param from the values must be the same before this position
   */
  Result compare(byte[] from, Slice slice) {
    if (is.type() != was.type()
        || is.expiry() != was.expiry()
        || is.hasObject() != was.hasObject()) {
      return Result.DIFFERENT;
    }
    if (is.isPacked() != was.isPacked()) {
      return compareLayouts(slice);
    }
    if (is.isPacked()) {
      return is.packed().hasSameContent(was.packed()) ? Result.SAME : Result.DIFFERENT;
    }
    if (!is.hasObject()) {
      return is.payload().equals(was.payload()) ? Result.SAME : Result.DIFFERENT;
    }
    if (is.objectId() == was.objectId() && is.version() == was.version()) {
      return Result.SAME; // The key was not written since, so it can only lack expired fields.
    }
    if (is.type() == KeyType.STREAM && !is.payload().equals(was.payload())) {
      return Result.DIFFERENT; // It has other ids, even if it has the same entries.
    }
    if (is.size() != was.size() && !is.mayElementsExpire() && !was.mayElementsExpire()) {
      return Result.DIFFERENT;
    }
    return is.type() == KeyType.LIST ? compareLists(from, slice) : compareRows(from, slice);
  }

  byte[] position() {
    return position;
  }

  /** The order of an old packed value counts, so that a rewind brings it back. Rows have none. */
  private Result compareLayouts(Slice slice) {
    if (!slice.tryTakeRows(Math.min(was.size(), LayoutComparison.MAX_ROWS))) {
      return Result.UNFINISHED;
    }
    long stampMillis = keyspace.context().stampMillis();
    boolean isSame =
        was.isPacked()
            ? new LayoutComparison(was, true).isSameAs(keyspace, is, stampMillis)
            : new LayoutComparison(is, false).isSameAs(then, was, stampMillis);
    return isSame ? Result.SAME : Result.DIFFERENT;
  }

  /** Compares by index, because the same elements may be in other rows. */
  private Result compareLists(byte[] from, Slice slice) {
    ListWalk left = keyspace.list(is).walk();
    ListWalk right = then.list(was).walk();
    for (long i = from.length == 0 ? 0 : ByteBuffer.wrap(from).getLong(); i < is.size(); i++) {
      left.moveTo(i);
      ByteBuffer element = left.get(i);
      if (!slice.tryTake(LIST_ELEMENT_BYTES + (long) element.remaining())) {
        position = ByteBuffer.allocate(Long.BYTES).putLong(i).array();
        return Result.UNFINISHED;
      }
      right.moveTo(i);
      if (!element.equals(right.get(i))) {
        return Result.DIFFERENT;
      }
    }
    return Result.SAME;
  }

  /** Merges the rows of both values, so that a slice can also end among expired fields. */
  private Result compareRows(byte[] from, Slice slice) {
    try (Cursor left = rows(keyspace, is, from);
        Cursor right = rows(then, was, from)) {
      boolean hasLeft = left.next();
      boolean hasRight = right.next();
      while (hasLeft || hasRight) {
        int order = !hasLeft ? 1 : !hasRight ? -1 : order(tail(left), tail(right));
        Cursor first = order <= 0 ? left : right;
        if (!slice.tryTakeRow((long) first.key().remaining() + first.value().remaining())) {
          position = KeyLayout.bytes(tail(first));
          return Result.UNFINISHED;
        }
        boolean isLeft = order <= 0 && isLasting(left);
        boolean isRight = order >= 0 && isLasting(right);
        if (isLeft != isRight || (isLeft && !isSameRow(left.value(), right.value()))) {
          return Result.DIFFERENT;
        }
        hasLeft = order <= 0 ? left.next() : hasLeft;
        hasRight = order >= 0 ? right.next() : hasRight;
      }
      return Result.SAME;
    }
  }

  private boolean isSameRow(ByteBuffer left, ByteBuffer right) {
    boolean mayBeCarried = is.type() != KeyType.STRING && is.type() != KeyType.STREAM;
    return left.equals(right) || (mayBeCarried && PackedLayout.isSameElement(left, right));
  }

  private boolean isLasting(Cursor row) {
    return !FieldExpiries.isDue(row.key(), row.value(), keyspace.context().stampMillis());
  }

  /**
   * The rows that make up a value, from a position on. A sorted set's tree rows are left out,
   * because they are derived from its member rows.
   */
  private static Cursor rows(Keyspace keyspace, KeyEntry entry, byte[] from) {
    byte[] prefix =
        entry.type() == KeyType.SORTED_SET
            ? KeyLayout.elementPosition(entry.objectId(), KeyLayout.SORTED_SET_MEMBER)
            : KeyLayout.objectPosition(entry.objectId());
    byte[] begin = prefix;
    if (from.length > 0) {
      begin = Arrays.copyOf(prefix, OBJECT_BYTES + from.length);
      System.arraycopy(from, 0, begin, OBJECT_BYTES, from.length);
    }
    return keyspace.reads().scan(begin, KeyLayout.after(prefix));
  }

  /** The part of a row's raw key after the object id. */
  private static ByteBuffer tail(Cursor row) {
    ByteBuffer rawKey = row.key();
    return rawKey.slice(rawKey.position() + OBJECT_BYTES, rawKey.remaining() - OBJECT_BYTES);
  }

  /** The order of the store. No raw key is the beginning of another. */
  private static int order(ByteBuffer left, ByteBuffer right) {
    int mismatch = left.mismatch(right);
    return mismatch < 0 ? 0 : Byte.compareUnsigned(left.get(mismatch), right.get(mismatch));
  }
}
