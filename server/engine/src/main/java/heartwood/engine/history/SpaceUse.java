package heartwood.engine.history;

import java.nio.ByteBuffer;

/**
 * How full the leader's state is. Nodes differ in that, so the leader logs it with each step of a
 * REWIND. Immutable.
 *
 * <pre>
 *   used 8 │ history 8 │ disk 8 │ is over the quota 1      big endian
 * </pre>
 *
 * @param usedBytes the data and its history, with the writes in memory, but without what the cache
 *     can evict
 * @param historyBytes the part of that which is history
 * @param diskBytes a state of up to this size leaves enough of the disk free to accept writes
 * @param isOverQuota whether max-data-bytes refuses the step
 */
public record SpaceUse(long usedBytes, long historyBytes, long diskBytes, boolean isOverQuota) {
  public static final SpaceUse UNKNOWN = new SpaceUse(0, 0, Long.MAX_VALUE, false);

  public SpaceUse overQuota() {
    return new SpaceUse(usedBytes, historyBytes, diskBytes, true);
  }

  public byte[] encode() {
    ByteBuffer bytes = ByteBuffer.allocate(3 * Long.BYTES + 1);
    bytes.putLong(usedBytes).putLong(historyBytes).putLong(diskBytes);
    return bytes.put((byte) (isOverQuota ? 1 : 0)).array();
  }

  public static SpaceUse decode(ByteBuffer bytes) {
    return new SpaceUse(bytes.getLong(), bytes.getLong(), bytes.getLong(), bytes.get() == 1);
  }
}
