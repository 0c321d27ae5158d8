package heartwood.engine.keyspace.settings;

import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;

/**
 * The defaults that a cluster's first entry has fixed for its data. Applications depend on them, so
 * they stay the same through upgrades, restores and new members. Immutable.
 *
 * <pre>
 *   the row   format 1 (1 byte) │ bits (1 byte); missing if no bit is set
 *   bits      1: plain, 2: users of Redis, 4: guarded history, 8: replies zero
 * </pre>
 *
 * @param isPlain whether {@code cluster-enabled} is off by default
 * @param hasRedisUsers whether a drop-in reads the users of its configuration as those of a Redis
 * @param guardsHistory whether {@code +@all} includes history only for a user with all rights
 * @param repliesZero whether {@code publish-uncertain} is {@code zero} by default
 */
public record DataTraits(
    boolean isPlain, boolean hasRedisUsers, boolean guardsHistory, boolean repliesZero) {
  /** Also those of all data from before cluster version 12. */
  public static final DataTraits NONE = new DataTraits(false, false, false, false);

  private static final byte FORMAT = 1;
  private static final int PLAIN = 1;
  private static final int REDIS_USERS = 2;
  private static final int GUARDED_HISTORY = 4;
  private static final int REPLIES_ZERO = 8;

  public static DataTraits read(ReadTxn txn) {
    ByteBuffer row = SettingRow.TRAITS.read(txn);
    return row == null ? NONE : ofBits(row.get(1));
  }

  public static DataTraits ofBits(byte bits) {
    return new DataTraits(
        (bits & PLAIN) != 0,
        (bits & REDIS_USERS) != 0,
        (bits & GUARDED_HISTORY) != 0,
        (bits & REPLIES_ZERO) != 0);
  }

  /** The traits that data can get if it begins at this cluster version. */
  public DataTraits at(int clusterVersion) {
    return new DataTraits(
        isPlain,
        hasRedisUsers,
        guardsHistory && Feature.GUARDED_HISTORY.isIn(clusterVersion),
        repliesZero && Feature.ZERO_FOR_LOST_MESSAGES.isIn(clusterVersion));
  }

  public DataTraits withRedisUsers() {
    return ofBits((byte) (bits() | REDIS_USERS));
  }

  public byte bits() {
    return (byte)
        ((isPlain ? PLAIN : 0)
            | (hasRedisUsers ? REDIS_USERS : 0)
            | (guardsHistory ? GUARDED_HISTORY : 0)
            | (repliesZero ? REPLIES_ZERO : 0));
  }

  public byte[] encode() {
    return new byte[] {FORMAT, bits()};
  }
}
