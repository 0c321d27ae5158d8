package heartwood.server.replication.apply;

import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import heartwood.storage.version.HistorySize;
import heartwood.storage.version.VersionedStore;
import java.nio.ByteBuffer;

/**
 * How many written bytes history may span for each byte of history-max-bytes. The horizon must be
 * the same on every node, so it counts written bytes. But a small edit of a large row takes far
 * less on disk. The leader measures its own disk, and logs this factor. Immutable.
 *
 * <p>The factor follows from the state and the disk alone, so a new or restarted leader goes on
 * where the last one stopped. It rises only when writes have nearly used it up, so an idle cluster
 * logs nothing.
 *
 * <pre>
 *   42 │ 33   →   percent 4
 * </pre>
 *
 * <p>Because runs are dropped whole, each must be a small part of the limit. So a limit below about
 * 1 GB causes more checkpoints.
 *
 * <p>A write of an excluded key counts only its name and about 20 bytes, and a flush frees such a
 * key's space within seconds.
 */
public record HistoryFactor(int percent) {
  /** The history factor starts at this value, and never falls below it. */
  public static final HistoryFactor ONE = new HistoryFactor(100);

  private static final int MAX_PERCENT = 100 * ONE.percent;

  // The factor rises by RISE once history spans USED_SHARE of what it may, and takes at most
  // ROOMY_SHARE of the limit on disk. History can then grow by RISE / USED_SHARE, which just fits.
  private static final double RISE = 1.125;
  private static final double USED_SHARE = 0.9;
  private static final double ROOMY_SHARE = 0.8;

  /**
   * A fall multiplies the factor by at most this. Smaller steps would take many entries to free a
   * run.
   */
  private static final double LEAST_FALL = 15.0 / 16;

  /**
   * If history takes more than this multiple of its limit, the factor falls even while sweeps are
   * still freeing space.
   */
  private static final double URGENT_SHARE = 1.5;

  static HistoryFactor read(ReadTxn txn) {
    Row row = txn.get(KeyLayout.historyFactorKey());
    return row == null ? ONE : new HistoryFactor(row.value().slice().getInt());
  }

  void write(WriteTxn txn) {
    txn.put(
        KeyLayout.historyFactorKey(), ByteBuffer.allocate(Integer.BYTES).putInt(percent).array());
  }

  /** The written bytes that history may span under a limit. */
  long spanBytes(long maxBytes) {
    // The cast saturates. Without a factor, a limit beyond the precision of a double stays exact.
    return equals(ONE) ? maxBytes : (long) (maxBytes * (percent / 100.0));
  }

  /**
   * The factor that suits this node's disk, which may be the current one.
   *
   * @param maxBytes above 0
   * @param isSweeping whether values that the horizon has passed still count in the size
   */
  HistoryFactor adjusted(VersionedStore store, long maxBytes, boolean mayRise, boolean isSweeping) {
    Past past = store.past();
    long writtenBytes =
        past.writtenBytes(store.applied().revision()) - past.writtenBytes(past.horizon());
    long spanBytes = spanBytes(maxBytes);
    boolean isUsedUp = writtenBytes >= USED_SHARE * spanBytes;
    if (equals(ONE) && !isUsedUp) {
      return this;
    }
    HistorySize size = store.historySize();
    // What only a pin keeps does not count. It would cost everyone's history when the pin ends.
    double unpinnedShare = Math.min(1, (double) spanBytes / Math.max(1, writtenBytes));
    double share = unpinnedShare * (size.keptBytes() + GarbageSize.bytes(store.read())) / maxBytes;
    if (share > (isSweeping ? URGENT_SHARE : 1)) {
      // The oldest writes may store least, so the cut is steeper than the excess. With a pin it is
      // not, or the pin would end before it keeps twice the limit.
      boolean hasPins = !Pins.all(store.read(), store.applied().stamp()).isEmpty();
      double fall = Math.min(LEAST_FALL, 1 / (hasPins ? share : share * share));
      return of(fall * Math.min(writtenBytes, spanBytes) / maxBytes);
    }
    // What is not measured yet may not compress at all.
    boolean hasRoom =
        share + (double) size.pendingBytes() / maxBytes <= ROOMY_SHARE
            && GarbageSize.isComplete(store.read(), past.horizon() + 1);
    return mayRise && isUsedUp && hasRoom ? of(RISE * percent / 100) : this;
  }

  private static HistoryFactor of(double factor) {
    return new HistoryFactor((int) Math.max(ONE.percent, Math.min(MAX_PERCENT, 100 * factor)));
  }
}
