package heartwood.engine.keyspace.collection;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.ValueComparison;
import heartwood.engine.keyspace.ValueComparison.Result;
import java.nio.ByteBuffer;

/**
 * Compares a packed value with another value of its type, packed or in rows. Confined to the thread
 * of its keyspace, for one comparison.
 */
final class LayoutComparison {
  /** A value with more rows counts as different, even if all other rows are expired fields. */
  private static final int MAX_ROWS = 2 * PackedElements.MAX_ELEMENTS;

  private final KeyEntry packed;
  private final boolean doesOrderCount;
  private boolean isSame = true;
  private long count;
  private int lastPosition = PackedElements.NONE;

  /**
   * @param doesOrderCount whether the other value must list the elements in the packed order
   */
  private LayoutComparison(KeyEntry packed, boolean doesOrderCount) {
    this.packed = packed;
    this.doesOrderCount = doesOrderCount;
  }

  /** The order of an old packed value counts, so that a rewind brings it back. Rows have none. */
  static Result compare(MemberType type, ValueComparison values) {
    KeyEntry is = values.is();
    KeyEntry was = values.was();
    if (is.isPacked() && was.isPacked()) {
      return Result.of(is.packed().hasSameContent(was.packed()));
    }
    if (!values.slice().tryTakeRows(Math.min(was.size(), MAX_ROWS))) {
      return Result.UNFINISHED;
    }
    long stampMillis = values.keyspace().context().stampMillis();
    return Result.of(
        was.isPacked()
            ? new LayoutComparison(was, true).isSameAs(type, values.keyspace(), is, stampMillis)
            : new LayoutComparison(is, false).isSameAs(type, values.then(), was, stampMillis));
  }

  /**
   * @param stampMillis fields that have expired by this time are ignored
   */
  private boolean isSameAs(MemberType type, Keyspace keyspace, KeyEntry rows, long stampMillis) {
    if (rows.size() > MAX_ROWS || rows.size() < packed.size()) {
      return false;
    }
    type.forEach(
        keyspace,
        rows,
        (name, value, expiry) -> {
          if (expiry == KeyEntry.NO_EXPIRY) {
            match(name, value);
          } else if (expiry > stampMillis) {
            isSame = false;
          }
        });
    return isSame && count == packed.size();
  }

  private void match(byte[] name, ByteBuffer value) {
    PackedElements elements = packed.packed();
    int position = elements.find(name);
    isSame &=
        position != PackedElements.NONE
            && elements.value(position).equals(value)
            && (!doesOrderCount || position > lastPosition);
    lastPosition = position;
    count++;
  }
}
