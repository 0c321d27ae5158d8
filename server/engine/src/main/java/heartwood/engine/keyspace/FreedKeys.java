package heartwood.engine.keyspace;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the {@link FlushSweep} has freed of one flushed {@linkplain Namespaces namespace}. An undo
 * reports these keys, although their rows are gone. The row stays until the horizon reaches the
 * flush. Confined to one thread.
 *
 * <pre>
 *   42 │ 35 │ namespace 4  →  format 1 (1 byte) │ revision 8 │ database 1 │ has history 1 │
 *                             next raw key │ number of named keys 2 │ their raw keys,
 *                             then for each rest: raw key │ pattern │ since 8 │ has more 1
 *
 *   Each key and pattern has its length before it, in 4 bytes.
 * </pre>
 */
public final class FreedKeys {
  private static final byte FORMAT = 1;
  private static final int HEAD_BYTES = 17;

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

  private final List<byte[]> named = new ArrayList<>();
  private final List<Rest> rests = new ArrayList<>();
  private int namedBytes;

  /**
   * The keys of one exclusion that are not named, because they are cache keys or too many.
   *
   * @param rawKey of the first one
   * @param since the revision from which they have no history. The first key stands for the others,
   *     so the same moments must hide them all
   * @param hasMore whether there is a second one
   */
  public record Rest(byte[] rawKey, byte[] pattern, long since, boolean hasMore) {}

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
    freed.next = readBytes(value);
    for (int count = value.getShort(); count > 0; count--) {
      freed.name(readBytes(value));
    }
    while (value.hasRemaining()) {
      freed.rests.add(
          new Rest(readBytes(value), readBytes(value), value.getLong(), value.get() != 0));
    }
    return freed;
  }

  private static byte[] readBytes(ByteBuffer value) {
    byte[] bytes = new byte[value.getInt()];
    value.get(bytes);
    return bytes;
  }

  void write(WriteTxn txn) {
    int restBytes = 0;
    for (Rest each : rests) {
      restBytes += 2 * Integer.BYTES + each.rawKey.length + each.pattern.length + Long.BYTES + 1;
    }
    ByteBuffer value = ByteBuffer.allocate(HEAD_BYTES + next.length + namedBytes + restBytes);
    value.put(FORMAT).putLong(revision).put((byte) database).put((byte) (hasHistory ? 1 : 0));
    value.putInt(next.length).put(next).putShort((short) named.size());
    named.forEach(key -> value.putInt(key.length).put(key));
    for (Rest each : rests) {
      value.putInt(each.rawKey.length).put(each.rawKey);
      value
          .putInt(each.pattern.length)
          .put(each.pattern)
          .putLong(each.since)
          .put((byte) (each.hasMore ? 1 : 0));
    }
    txn.put(rawKey(namespace), value.array());
  }

  static byte[] rawKey(int namespace) {
    byte[] head = KeyLayout.counterKey(KeyLayout.COUNTER_FREED_KEYS);
    return ByteBuffer.allocate(head.length + Integer.BYTES).put(head).putInt(namespace).array();
  }

  /**
   * @param pattern that of an exclusion which covers the key
   */
  void add(byte[] metadataKey, byte[] pattern, long since, boolean isCache) {
    if (!isCache && namedBytes + Integer.BYTES + metadataKey.length <= MAX_NAMED_BYTES) {
      name(metadataKey);
      return;
    }
    for (int i = 0; i < rests.size(); i++) {
      if (rests.get(i).since == since && Arrays.equals(rests.get(i).pattern, pattern)) {
        rests.set(i, new Rest(rests.get(i).rawKey, pattern, since, true));
        return;
      }
    }
    rests.add(new Rest(metadataKey, pattern, since, false));
  }

  private void name(byte[] metadataKey) {
    named.add(metadataKey);
    namedBytes += Integer.BYTES + metadataKey.length;
  }

  boolean isComplete() {
    return next.length == 0;
  }

  /** The metadata keys that it knows: the named ones, and the first of each rest. */
  public List<byte[]> knownKeys() {
    return Stream.concat(named.stream(), rests.stream().map(Rest::rawKey)).toList();
  }

  public List<Rest> rests() {
    return List.copyOf(rests);
  }
}
