package heartwood.server.keyspace;

import java.nio.ByteBuffer;

/**
 * Compares a packed value with a value of the same type in rows. Confined to the thread of its
 * keyspace, for one comparison.
 */
final class LayoutComparison {
  /** A value with more rows counts as different, even if all other rows are expired fields. */
  static final int MAX_ROWS = 2 * PackedElements.MAX_ELEMENTS;

  private static final ByteBuffer NO_VALUE = ByteBuffer.allocate(0);

  private final KeyEntry packed;
  private final boolean doesOrderCount;
  private boolean isSame = true;
  private long count;
  private int lastPosition = PackedElements.NONE;

  /**
   * @param doesOrderCount whether the other value must list the elements in the packed order
   */
  LayoutComparison(KeyEntry packed, boolean doesOrderCount) {
    this.packed = packed;
    this.doesOrderCount = doesOrderCount;
  }

  /**
   * @param stampMillis fields that have expired by this time are ignored
   */
  boolean isSameAs(Keyspace keyspace, KeyEntry rows, long stampMillis) {
    if (rows.size() > MAX_ROWS || rows.size() < packed.size()) {
      return false;
    }
    switch (rows.requireType()) {
      case HASH -> {
        HashValue hash = keyspace.hash(rows);
        hash.forEach(
            (field, value) -> {
              long expiry = rows.expiringElements() == 0 ? KeyEntry.NO_EXPIRY : hash.expiry(field);
              if (expiry == KeyEntry.NO_EXPIRY) {
                match(field, value);
              } else if (expiry > stampMillis) {
                isSame = false;
              }
            });
      }
      case SET -> keyspace.set(rows).forEach(member -> match(member, NO_VALUE));
      default -> keyspace.sortedSet(rows).forEach(0, rows.size(), false, this::match);
    }
    return isSame && count == packed.size();
  }

  private void match(ScoredMember each) {
    match(each.member(), ByteBuffer.allocate(Double.BYTES).putDouble(0, each.score()));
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
