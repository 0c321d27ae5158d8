package heartwood.storage.version;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Collects the writes of the present revision. Most commands write one to three rows, so a short
 * list is searched row by row. Only a long list gets an index.
 *
 * <p>Confined to the apply thread.
 */
final class RedoBuffer {
  private static final int INDEX_ABOVE_ROWS = 12;
  private static final int KEEP_ROWS = 1024;

  /** The memory overhead of a row in addition to its key and value, here and in the overlay. */
  private static final int ROW_BYTES = 128;

  private byte[][] keys = new byte[16][];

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

  /** Maps keys to places; null while there are few rows. */
  private @Nullable NavigableMap<byte[], Integer> index;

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

  byte @Nullable [] value(int at) {
    return values[at];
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
  int find(byte[] key) {
    if (index != null) {
      return index.getOrDefault(key, -1);
    }
    for (int i = 0; i < rowCount; i++) {
      if (Arrays.equals(keys[i], key)) {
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
    int at = find(key);
    if (at < 0) {
      at = add(key);
      isFormerKept[at] = keepsFormer;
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

  private int add(byte[] key) {
    int at = rowCount++;
    bytes += ROW_BYTES + key.length;
    if (at == keys.length) {
      keys = Arrays.copyOf(keys, at * 2);
      values = Arrays.copyOf(values, at * 2);
      isVoid = Arrays.copyOf(isVoid, at * 2);
      isForgotten = Arrays.copyOf(isForgotten, at * 2);
      isFormerKept = Arrays.copyOf(isFormerKept, at * 2);
      operations = Arrays.copyOf(operations, at * 2);
    }
    keys[at] = key;
    if (index != null) {
      index.put(key, at);
    } else if (rowCount > INDEX_ABOVE_ROWS) {
      index = indexOfAll();
    }
    return at;
  }

  void clear() {
    if (keys.length > KEEP_ROWS) {
      keys = new byte[16][];
      values = new byte[16][];
      isVoid = new boolean[16];
      isForgotten = new boolean[16];
      isFormerKept = new boolean[16];
      operations = new int[16];
    } else {
      Arrays.fill(keys, 0, rowCount, null);
      Arrays.fill(values, 0, rowCount, null);
    }
    rowCount = 0;
    bytes = 0;
    index = null;
  }

  /** The present rows in key order. No row may be written while it is used. */
  RowSource sorted(long born) {
    return new Sorted(index == null ? indexOfAll() : index, born);
  }

  private NavigableMap<byte[], Integer> indexOfAll() {
    NavigableMap<byte[], Integer> all = new TreeMap<>(Arrays::compareUnsigned);
    for (int i = 0; i < rowCount; i++) {
      all.put(keys[i], i);
    }
    return all;
  }

  private final class Sorted implements RowSource {
    private final NavigableMap<byte[], Integer> places;
    private final long born;
    private Map.@Nullable Entry<byte[], Integer> present;

    Sorted(NavigableMap<byte[], Integer> places, long born) {
      this.places = places;
      this.born = born;
    }

    @Override
    public boolean seek(byte[] key) {
      present = places.ceilingEntry(key);
      return toReal(true);
    }

    @Override
    public boolean seekBefore(byte[] key) {
      present = key.length == 0 ? places.lastEntry() : places.lowerEntry(key);
      return toReal(false);
    }

    @Override
    public boolean next() {
      present = places.higherEntry(present().getKey());
      return toReal(true);
    }

    @Override
    public boolean previous() {
      present = places.lowerEntry(present().getKey());
      return toReal(false);
    }

    private boolean toReal(boolean isForward) {
      while (present != null && isVoid[present.getValue()]) {
        byte[] key = present.getKey();
        present = isForward ? places.higherEntry(key) : places.lowerEntry(key);
      }
      return present != null;
    }

    private Map.Entry<byte[], Integer> present() {
      return Objects.requireNonNull(present, "the source is at its end");
    }

    @Override
    public ByteBuffer key() {
      return ByteBuffer.wrap(present().getKey()).asReadOnlyBuffer();
    }

    @Override
    public boolean isDeletion() {
      return values[present().getValue()] == null;
    }

    @Override
    public long born() {
      return born;
    }

    @Override
    public ByteBuffer value() {
      byte[] value = values[present().getValue()];
      if (value == null) {
        throw new IllegalStateException("the row is deleted");
      }
      return ByteBuffer.wrap(value).asReadOnlyBuffer();
    }

    @Override
    public void close() {}
  }
}
