package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.version.Feature;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Deletes expired keys and fields, in the present revision. Confined to the keyspace's thread. */
public final class ExpirySweep {
  /** The operation of a sweep's revision in the list of changes. No command has this id. */
  public static final int OPERATION = 65_001;

  private static final long MAX_BYTES = 4 << 20;

  private final Keyspace keyspace;
  private final long stampMillis;
  private long rowBytes;

  public ExpirySweep(Keyspace keyspace) {
    this.keyspace = keyspace;
    this.stampMillis = keyspace.context().stampMillis();
  }

  /**
   * Deletes up to a number of keys and fields, and returns how many it deleted. The rows of their
   * secondary indexes count too.
   */
  public int run(int budgetItems) {
    if (keyspace.participants().importMode().isOn()) {
      return 0;
    }
    int swept = 0;
    for (int i = 0; i < keyspace.databases().count() && swept < budgetItems; i++) {
      NamespaceCounts each = keyspace.databases().counts(i);
      if (Databases.mayBeGone(each)) {
        swept += sweepKeys(each, budgetItems - swept);
      }
      if (each.elementsExpiring() > 0) {
        swept += sweepFields(each, budgetItems - swept);
      }
    }
    return swept;
  }

  /** The size of the metadata rows that were deleted or replaced. */
  public long rowBytes() {
    return rowBytes;
  }

  private int sweepKeys(NamespaceCounts each, int budgetKeys) {
    List<byte[]> due =
        ExpiryIndex.KEYS.due(keyspace.reads(), each.namespace, stampMillis, budgetKeys);
    long swept = 0;
    for (int i = 0; i < due.size() && swept < budgetKeys; i++) {
      KeyEntry entry = listed(due.get(i), each);
      entry.isSwept = true;
      keyspace.writer().remove(entry);
      swept += 1 + keyspace.participants().indexes().update();
    }
    return (int) Math.min(swept, budgetKeys);
  }

  /**
   * Deletes due fields. All due keys were deleted before, so these fields belong to keys that stay.
   */
  private int sweepFields(NamespaceCounts each, int budgetFields) {
    List<byte[]> due =
        ExpiryIndex.FIELDS.due(keyspace.reads(), each.namespace, stampMillis, budgetFields);
    int swept = 0;
    long indexRows = 0;
    for (byte[] rawKey : due) {
      if (swept + indexRows >= budgetFields || isLarge()) {
        break;
      }
      KeyEntry entry = listed(rawKey, each);
      swept += new FieldExpiries(keyspace, entry).sweep(budgetFields - swept);
      keyspace.events().ofKey(NotificationClass.HASH, "hexpired", entry);
      keyspace.writer().save(entry);
      indexRows += keyspace.participants().indexes().update();
    }
    keyspace.writer().countExpiredFields(swept);
    return (int) Math.min(swept + indexRows, budgetFields);
  }

  /** Each hash gets a new metadata row, which holds its whole name, however long. */
  private boolean isLarge() {
    return keyspace.has(Feature.BOUNDED_FIELD_SWEEP)
        && keyspace.command().writes().bytes() > MAX_BYTES;
  }

  private KeyEntry listed(byte[] rawKey, NamespaceCounts namespaceCounts) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      throw new IllegalStateException("the expiry index lists a key that does not exist");
    }
    rowBytes += row.value().remaining();
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
    return keyspace.types().decode(key, rawKey, namespaceCounts, row, stampMillis);
  }

  /**
   * Opens the key of a metadata row, so that a sweep can delete it. Returns null if there is no
   * such row.
   */
  public static @Nullable KeyEntry findSwept(
      Keyspace keyspace, NamespaceCounts counts, byte[] rawKey) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      return null;
    }
    byte[] key = MetadataRow.keyOf(ByteBuffer.wrap(rawKey), row.value());
    KeyEntry entry =
        keyspace.types().decode(key, rawKey, counts, row, keyspace.context().stampMillis());
    entry.isSwept = true;
    return entry;
  }
}
