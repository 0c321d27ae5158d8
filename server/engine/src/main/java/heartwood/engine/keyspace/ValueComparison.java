package heartwood.engine.keyspace;

import heartwood.engine.keyspace.limit.Slice;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.BiPredicate;
import java.util.function.LongFunction;

/**
 * Compares the current value of a key with an old one, in slices if the values are large. Fields
 * that have expired by now are ignored in both. Confined to the thread of its keyspace, valid until
 * the next write.
 */
public final class ValueComparison {
  /** The position at which a comparison begins. */
  public static final byte[] BEGINNING = {};

  /** The length of a raw key up to the end of its object id. */
  private static final int OBJECT_BYTES = KeyLayout.ELEMENT_HEAD - 1;

  public enum Result {
    SAME,
    DIFFERENT,
    /** The slice is used up. The next one begins at {@link #position}. */
    UNFINISHED;

    public static Result of(boolean isSame) {
      return isSame ? SAME : DIFFERENT;
    }
  }

  private final Keyspace keyspace;
  private final KeyEntry is;
  private final Keyspace then;
  private final KeyEntry was;

  private final Slice slice;

  /** Where the comparison goes on. Among rows, it is the part of a raw key after the object id. */
  private byte[] position;

  /**
   * @param from the values must be the same before this position
   */
  public ValueComparison(
      Keyspace keyspace, KeyEntry is, Keyspace then, KeyEntry was, byte[] from, Slice slice) {
    this.keyspace = keyspace;
    this.is = is;
    this.then = then;
    this.was = was;
    this.position = from;
    this.slice = slice;
  }

  /** Compares the whole values. */
  public static boolean isSame(Keyspace keyspace, KeyEntry is, Keyspace then, KeyEntry was) {
    return new ValueComparison(keyspace, is, then, was, BEGINNING, Slice.unlimited()).compare()
        == Result.SAME;
  }

  public Result compare() {
    if (is.type() != was.type()
        || is.expiry() != was.expiry()
        || (is.hasObject() != was.hasObject() && !ValueOperations.of(is).comparesInlineValues())) {
      return Result.DIFFERENT;
    }
    if (!is.hasObject() && !was.hasObject()) {
      return Result.of(!is.exists() || is.payload().equals(was.payload()));
    }
    if (is.objectId() == was.objectId() && is.version() == was.version()) {
      return Result.SAME; // The key was not written since, so it can only lack expired fields.
    }
    return ValueOperations.of(is).compare(this);
  }

  public byte[] position() {
    return position;
  }

  // For KeyType.compare.

  public Keyspace keyspace() {
    return keyspace;
  }

  public KeyEntry is() {
    return is;
  }

  public Keyspace then() {
    return then;
  }

  public KeyEntry was() {
    return was;
  }

  public Slice slice() {
    return slice;
  }

  /** Ends the slice. The next one begins at the given position. */
  public Result unfinishedAt(byte[] next) {
    position = next;
    return Result.UNFINISHED;
  }

  /** Compares all rows of the two objects, byte by byte. */
  public Result compareRows() {
    return compareRows(
        KeyLayout::objectPosition, (left, right) -> left.value().equals(right.value()));
  }

  /**
   * Merges the rows of both values, so that a slice can also end among expired fields.
   *
   * @param prefixOf gives the prefix of the rows to compare, for an object id
   */
  public Result compareRows(LongFunction<byte[]> prefixOf, BiPredicate<Cursor, Cursor> isSameRow) {
    if (is.size() != was.size() && !is.mayElementsExpire() && !was.mayElementsExpire()) {
      return Result.DIFFERENT;
    }
    try (Cursor left = rows(is.linkedRows(keyspace.reads()), prefixOf.apply(is.objectId()));
        Cursor right = rows(was.linkedRows(then.reads()), prefixOf.apply(was.objectId()))) {
      boolean hasLeft = left.next();
      boolean hasRight = right.next();
      while (hasLeft || hasRight) {
        int order = !hasLeft ? 1 : !hasRight ? -1 : order(tail(left), tail(right));
        Cursor first = order <= 0 ? left : right;
        if (!slice.tryTakeRow((long) first.key().remaining() + first.value().remaining())) {
          return unfinishedAt(KeyLayout.bytes(tail(first)));
        }
        boolean isLeft = order <= 0 && isLasting(left);
        boolean isRight = order >= 0 && isLasting(right);
        if (isLeft != isRight || (isLeft && !isSameRow.test(left, right))) {
          return Result.DIFFERENT;
        }
        hasLeft = order <= 0 ? left.next() : hasLeft;
        hasRight = order >= 0 ? right.next() : hasRight;
      }
      return Result.SAME;
    }
  }

  private boolean isLasting(Cursor row) {
    return !FieldExpiries.isDue(row.key(), row.value(), keyspace.context().stampMillis());
  }

  /** The rows with a prefix, from the position on. */
  private Cursor rows(ReadTxn view, byte[] prefix) {
    byte[] begin = prefix;
    if (position.length > 0) {
      begin = Arrays.copyOf(prefix, OBJECT_BYTES + position.length);
      System.arraycopy(position, 0, begin, OBJECT_BYTES, position.length);
    }
    return view.scan(begin, KeyLayout.after(prefix));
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
