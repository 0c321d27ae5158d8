package heartwood.server.keyspace;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link FlushSweep} has freed of one flushed namespace. An undo reports these keys,
 * although their rows are gone. The row stays until the horizon reaches the flush. Confined to one
 * thread.
 *
 * <pre>
 *   42 │ 35 │ namespace 4  →  format 1 (1 byte) │ revision 8 │ database 1 │ has history 1 │
 *                             cache keys 8 │ unnamed keys 8 │ length 2 │ next raw key,
 *                             then for each named key: length 2 │ raw key
 * </pre>
 */
public final class FreedKeys {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 27;

  /** Routine flushes must not pile up names. This is enough for about a hundred keys. */
  private static final int MAX_NAMED_BYTES = 4096;

  final int namespace;

  /** The revision of the flush. */
  final long revision;

  /** The database that had the namespace when it was flushed. */
  final int database;

  /** The raw key at which the sweep goes on; empty once it has seen all keys. */
  byte[] next;

  /** Whether the sweep has met a key that no exclusion covers, so that an undo restores it. */
  boolean hasHistory;

  private long cacheKeyCount;
  private long unnamedKeyCount;
  private final List<byte[]> named = new ArrayList<>();
  private int namedBytes;

  FreedKeys(int namespace, long revision, int database) {
    this.namespace = namespace;
    this.revision = revision;
    this.database = database;
    next = KeyLayout.namespacePosition(KeyLayout.DIRECTORY, namespace);
  }

  /** Returns null unless the namespace was flushed under an exclusion, from version 10 on. */
  public static @Nullable FreedKeys read(ReadTxn latest, int namespace) {
    Row row = latest.get(rawKey(namespace));
    if (row == null) {
      return null;
    }
    ByteBuffer value = row.value().slice();
    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of the freed keys: " + format);
    }
    FreedKeys freed = new FreedKeys(namespace, value.getLong(), value.get());
    freed.hasHistory = value.get() != 0;
    freed.cacheKeyCount = value.getLong();
    freed.unnamedKeyCount = value.getLong();
    freed.next = readKey(value);
    while (value.hasRemaining()) {
      freed.name(readKey(value));
    }
    return freed;
  }

  private static byte[] readKey(ByteBuffer value) {
    byte[] key = new byte[value.getShort()];
    value.get(key);
    return key;
  }

  void write(WriteTxn txn) {
    ByteBuffer value = ByteBuffer.allocate(HEAD_BYTES + Short.BYTES + next.length + namedBytes);
    value.put(FORMAT).putLong(revision).put((byte) database).put((byte) (hasHistory ? 1 : 0));
    value.putLong(cacheKeyCount).putLong(unnamedKeyCount).putShort((short) next.length).put(next);
    named.forEach(key -> value.putShort((short) key.length).put(key));
    txn.put(rawKey(namespace), value.array());
  }

  static byte[] rawKey(int namespace) {
    byte[] head = KeyLayout.counterKey(KeyLayout.COUNTER_FREED_KEYS);
    return ByteBuffer.allocate(head.length + Integer.BYTES).put(head).putInt(namespace).array();
  }

  void add(byte[] metadataKey, boolean isCache) {
    if (isCache) {
      cacheKeyCount++;
    } else if (namedBytes + Short.BYTES + metadataKey.length <= MAX_NAMED_BYTES) {
      name(metadataKey);
    } else {
      unnamedKeyCount++;
    }
  }

  private void name(byte[] metadataKey) {
    named.add(metadataKey);
    namedBytes += Short.BYTES + metadataKey.length;
  }

  boolean isComplete() {
    return next.length == 0;
  }

  /** How many freed keys belonged to the cache. None of them is named. */
  public long cacheKeyCount() {
    return cacheKeyCount;
  }

  /** The metadata keys of the first freed keys that only history-exclude-pattern covers. */
  public List<byte[]> named() {
    return List.copyOf(named);
  }

  /** How many more such keys were freed. */
  public long unnamedKeyCount() {
    return unnamedKeyCount;
  }
}
