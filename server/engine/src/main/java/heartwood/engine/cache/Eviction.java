package heartwood.engine.cache;

import heartwood.engine.keyspace.ExpirySweep;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.version.Feature;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Deletes the victims that a leader has logged, in the present revision. The settings may have
 * changed since it chose them, so each victim is checked again. Confined to the keyspace's thread.
 *
 * <pre>
 *   in the log, for each victim   length 2 │ metadata key
 * </pre>
 *
 * A metadata key is short, however long the name is.
 */
public final class Eviction {
  /**
   * Once the deletions have changed this many rows of search indexes, the remaining victims stay.
   */
  private static final int MAX_INDEX_ROWS = 16_384;

  /**
   * The most element rows that one eviction deletes itself. The background sweep deletes the
   * others.
   */
  private static final int MAX_ELEMENT_ROWS = 4096;

  private final Keyspace keyspace;
  private int elementRowsLeft;
  private long evictedCount;
  private long rowBytes;

  public Eviction(Keyspace keyspace) {
    this.keyspace = keyspace;
    elementRowsLeft = keyspace.has(Feature.DIRECT_EVICTION) ? MAX_ELEMENT_ROWS : 0;
  }

  public static byte[] encode(List<byte[]> metadataKeys) {
    int bytes = metadataKeys.stream().mapToInt(each -> Short.BYTES + each.length).sum();
    ByteBuffer victims = ByteBuffer.allocate(bytes);
    metadataKeys.forEach(each -> victims.putShort((short) each.length).put(each));
    return victims.array();
  }

  public void run(ByteBuffer victims) {
    long indexRows = 0;
    while (victims.hasRemaining()
        && indexRows < MAX_INDEX_ROWS
        && !keyspace.participants().importMode().isOn()) {
      byte[] metadataKey = new byte[victims.getShort()];
      victims.get(metadataKey);
      maybeEvict(metadataKey);
      indexRows += keyspace.participants().indexes().update();
    }
  }

  private void maybeEvict(byte[] metadataKey) {
    CacheSettings settings = keyspace.history().rules().cache();
    int database = keyspace.databases().numberOf(KeyLayout.namespaceOf(metadataKey));
    KeyEntry entry =
        database < 0
            ? null
            : ExpirySweep.findSwept(keyspace, keyspace.databases().counts(database), metadataKey);
    if (entry == null || !settings.covers(database, entry.key)) {
      return;
    }
    boolean hasExpired = !entry.exists();
    if (settings.mayEvict(hasExpired || entry.expiry() != KeyEntry.NO_EXPIRY)) {
      rowBytes += metadataKey.length + entry.payloadLength();
      if (!hasExpired) {
        keyspace.participants().cache().onEvict(entry);
      }
      elementRowsLeft -= keyspace.writer().removeWithRows(entry, elementRowsLeft);
      if (!hasExpired) {
        keyspace.events().ofKey(NotificationClass.EVICTED, "evicted", entry);
        evictedCount++;
      }
    }
  }

  /** The number of deleted keys, without those that had expired. */
  public long evictedCount() {
    return evictedCount;
  }

  /** The approximate size of the deleted metadata rows, including those of expired keys. */
  public long rowBytes() {
    return rowBytes;
  }
}
