package heartwood.storage.version;

import heartwood.storage.KeySpan;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of the present revision. Most commands write one to three rows, so a short
 * list is searched row by row. A long list gets a hash index, and one that is scanned an ordered
 * index.
 *
 * <p>Confined to the thread of its transaction.
 */
final class RedoBuffer {
  private static final int INDEX_ABOVE_ROWS = 12;
  private static final int KEEP_ROWS = 1024;

  /** The hash index starts small, because each revision that uses it clears all of it. */
  private static final int INDEXED_ROWS = 64;

  /** The buffer has one version of each row, so its index and its scans all use this revision. */
  private static final long ANY_REVISION = 1;

  private byte[][] keys = new byte[16][];
  private long[] keyHashes = new long[16];

  /** Null if the row is deleted. */
  private byte[] @Nullable [] values = new byte[16][];

  /** Whether the revision created the row and deleted it again. */
  private boolean[] isVoid = new boolean[16];

  /** Whether the row is deleted together with its history, and the change is not listed. */
  private boolean[] isForgotten = new boolean[16];

  /** Whether the history keeps the version before this revision. */
  private boolean[] isFormerKept = new boolean[16];

  /** The operation that wrote the row last. */
  private int[] operations = new int[16];

  private int operation;
  private int rowCount;
  private long bytes;

  /** Maps a key to its place plus one. It has every row of a long list, and none of a short one. */
  private HashIndex hashIndex = new HashIndex(INDEXED_ROWS);

  private final HashIndex.KeyCheck hasKey = (row, key) -> Arrays.equals(keys[row - 1], key);

  /** The places in key order. Invariant: has every row if {@link #isIndexed}, otherwise none. */
  private OrderedIndex index = newIndex();

  private boolean isIndexed;
  private final ShadowedRanges shadowed = new ShadowedRanges();

  int rowCount() {
    return rowCount;
  }

  /** About how much memory the rows take. */
  long bytes() {
    return bytes;
  }

  byte[] key(int at) {
    return keys[at];
  }

  long keyHash(int at) {
    return keyHashes[at];
  }

  byte @Nullable [] value(int at) {
    return values[at];
  }

  /** Frees a value that has been committed. Only {@link #clear} may follow for this row. */
  void dropValue(int at) {
    values[at] = null;
  }

  /** Whether the row must be ignored: the revision created and deleted it. */
  boolean isVoid(int at) {
    return isVoid[at];
  }

  /** Whether the row is deleted together with its history, and the change is not listed. */
  boolean isForgotten(int at) {
    return isForgotten[at];
  }

  /** Whether the history keeps the version before this revision. */
  boolean isFormerKept(int at) {
    return isFormerKept[at];
  }

  /** The operation that wrote the row last. */
  int operation(int at) {
    return operations[at];
  }

  /** Later writes belong to this operation. */
  void begin(int newOperation) {
    operation = newOperation;
  }

  /** The place of a key, or -1 if the revision has not written it. */
  int find(byte[] key, long hash) {
    if (rowCount > INDEX_ABOVE_ROWS) {
      return hashIndex.find(key, hash, hasKey) - 1;
    }
    for (int i = 0; i < rowCount; i++) {
      if (keyHashes[i] == hash && Arrays.equals(keys[i], key)) {
        return i;
      }
    }
    return -1;
  }

  void put(byte[] key, byte[] value, boolean keepsFormer) {
    set(key, value, keepsFormer);
  }

  /** Deletes a row that existed before this revision. */
  void delete(byte[] key, boolean keepsFormer) {
    set(key, null, keepsFormer);
  }

  /** Deletes a row that existed before this revision, together with its history. */
  void forget(byte[] key) {
    int at = set(key, null, false);
    isForgotten[at] = true;
    isFormerKept[at] = false;
  }

  /** Removes a row that this revision created. */
  void cancel(byte[] key) {
    isVoid[set(key, null, true)] = true;
  }

  /** Returns the place. The first write of a row decides whether its former version is kept. */
  private int set(byte[] key, byte @Nullable [] value, boolean keepsFormer) {
    long hash = Layers.hashOf(key);
    int at = find(key, hash);
    if (at < 0) {
      at = add(key, hash);
      isFormerKept[at] = keepsFormer;
      if (isIndexed) {
        index.insert(key, at, value != null);
      }
    } else if (isIndexed && (values[at] == null) != (value == null)) {
      index.setLive(key, value != null, ANY_REVISION);
    }
    bytes += lengthOf(value) - lengthOf(values[at]);
    values[at] = value;
    operations[at] = operation;
    isVoid[at] = false;
    isForgotten[at] = false;
    return at;
  }

  private static long lengthOf(byte @Nullable [] value) {
    return value == null ? 0 : value.length;
  }

  private int add(byte[] key, long hash) {
    int at = rowCount++;
    bytes += WriteTxn.ROW_BYTES + key.length;
    if (at == keys.length) {
      keys = Arrays.copyOf(keys, at * 2);
      keyHashes = Arrays.copyOf(keyHashes, at * 2);
      values = Arrays.copyOf(values, at * 2);
      isVoid = Arrays.copyOf(isVoid, at * 2);
      isForgotten = Arrays.copyOf(isForgotten, at * 2);
      isFormerKept = Arrays.copyOf(isFormerKept, at * 2);
      operations = Arrays.copyOf(operations, at * 2);
    }
    keys[at] = key;
    keyHashes[at] = hash;
    if (rowCount > INDEX_ABOVE_ROWS) {
      for (int i = at == INDEX_ABOVE_ROWS ? 0 : at; i <= at; i++) {
        hashIndex.add(keyHashes[i], i + 1);
      }
    }
    return at;
  }

  void clear() {
    if (keys.length > KEEP_ROWS) {
      keys = new byte[16][];
      keyHashes = new long[16];
      values = new byte[16][];
      isVoid = new boolean[16];
      isForgotten = new boolean[16];
      isFormerKept = new boolean[16];
      operations = new int[16];
      index = newIndex();
      hashIndex = new HashIndex(INDEXED_ROWS);
    } else {
      if (rowCount > INDEX_ABOVE_ROWS) {
        hashIndex.clear();
      }
      Arrays.fill(keys, 0, rowCount, null);
      Arrays.fill(values, 0, rowCount, null);
    }
    rowCount = 0;
    bytes = 0;
    if (isIndexed) {
      isIndexed = false;
      index.clear();
      shadowed.clear();
    }
  }

  /** The present rows in key order. No row may be written while it is used. */
  RowSource sorted(long born) {
    if (!isIndexed) {
      indexAll();
    }
    return new Sorted(born);
  }

  private void indexAll() {
    for (int i = 0; i < rowCount; i++) {
      index.insert(keys[i], i, values[i] != null);
    }
    isIndexed = true;
  }

  private OrderedIndex newIndex() {
    return new OrderedIndex((key, at) -> Arrays.compareUnsigned(key, keys[at]));
  }

  /** A void row counts as a tombstone here. The layers below have no live row with its key. */
  private final class Sorted extends IndexCursor {
    private final long born;

    Sorted(long born) {
      super(index, ANY_REVISION);
      this.born = born;
    }

    @Override
    byte[] keyBytes(int at) {
      return keys[at];
    }

    @Override
    TombstoneRun newRun() {
      return new TombstoneRun(shadowed, ANY_REVISION, ANY_REVISION);
    }

    @Override
    public ByteBuffer key() {
      return ByteBuffer.wrap(keys[row()]).asReadOnlyBuffer();
    }

    @Override
    public void pointAtKey(KeySpan span) {
      span.set(keys[row()], 0, keys[row()].length);
    }

    @Override
    public boolean isDeletion() {
      return values[row()] == null;
    }

    @Override
    public long born() {
      return born;
    }

    @Override
    public ByteBuffer value() {
      byte[] value = values[row()];
      if (value == null) {
        throw new IllegalStateException("the row is deleted");
      }
      return ByteBuffer.wrap(value).asReadOnlyBuffer();
    }
  }
}
