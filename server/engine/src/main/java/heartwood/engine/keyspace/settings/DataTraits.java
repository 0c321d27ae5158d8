package heartwood.engine.keyspace.settings;

import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;

/**
 * The defaults that a cluster's first entry has fixed for its data. Applications depend on them, so
 * they stay the same through upgrades, restores and new members. Immutable.
 *
 * <pre>
 *   the row   format 1 (1 byte) │ bits 1: plain, 2: users of Redis (1 byte); missing if no bit is set
 * </pre>
 *
 * @param isPlain whether {@code cluster-enabled} is off by default
 * @param hasRedisUsers whether a drop-in reads the users of its configuration as those of a Redis
 */
public record DataTraits(boolean isPlain, boolean hasRedisUsers) {
  /** Also those of all data from before cluster version 12. */
  public static final DataTraits NONE = new DataTraits(false, false);

  private static final byte FORMAT = 1;
  private static final int PLAIN = 1;
  private static final int REDIS_USERS = 2;

  public static DataTraits read(ReadTxn txn) {
    ByteBuffer row = SettingRow.TRAITS.read(txn);
    return row == null ? NONE : ofBits(row.get(1));
  }

  public static DataTraits ofBits(byte bits) {
    return new DataTraits((bits & PLAIN) != 0, (bits & REDIS_USERS) != 0);
  }

  public byte bits() {
    return (byte) ((isPlain ? PLAIN : 0) | (hasRedisUsers ? REDIS_USERS : 0));
  }

  public byte[] encode() {
    return new byte[] {FORMAT, bits()};
  }
}
