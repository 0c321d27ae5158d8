package heartwood.lua.runtime;

import java.util.Arrays;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Lua's table: an array part for the keys 1 to n, and a hash part that keeps the order in which its
 * keys were added. Traversal goes through the array part, then through the hash part, so it is the
 * same on every node.
 *
 * <p>Keys move between the parts only when a new key finds the hash part full, by Lua 5.1's own
 * rule: the array part is sized to the largest power of two for which more than half the slots are
 * in use. So the length of a list with holes also matches Lua.
 *
 * <p>A removed key keeps its slot until then, which is why a traversal may remove the keys that it
 * visits.
 */
public final class LuaTable extends Numbered {
  private static final @Nullable Object[] NO_SLOTS = new @Nullable Object[0];

  /** A hash part with up to this many keys is searched linearly. */
  private static final int INDEXED_FROM = 8;

  private static final int MAX_ARRAY_BITS = 26;

  /** What {@link #set} returns if the value fitted into the table as it was. */
  static final int NOT_RESIZED = -1;

  private @Nullable Object[] array;
  private @Nullable Object[] keys = NO_SLOTS;
  private @Nullable Object[] values = NO_SLOTS;

  /** Maps a key's hash to its position in {@link #keys} plus 1. Null for small tables. */
  private int @Nullable [] index;

  /** Slots of the hash part in use, those of removed keys included. */
  private int used;

  private @Nullable LuaTable metatable;
  private boolean readOnly;

  /** Whether anything was written since {@link SavedRun} has cleared this. */
  boolean isChanged;

  public LuaTable() {
    array = NO_SLOTS;
  }

  public LuaTable(int arraySize, int hashSize) {
    array = arraySize == 0 ? NO_SLOTS : new @Nullable Object[arraySize];
    if (hashSize > 0) {
      allocateHash(hashSize);
    }
  }

  /**
   * Creates a list of the values, starting at key 1. Takes ownership of the array without copying
   * it.
   */
  public static LuaTable listOf(@Nullable Object... values) {
    LuaTable table = new LuaTable();
    table.array = values;
    return table;
  }

  /** Returns a writable shallow copy with the same metatable. */
  public LuaTable copy() {
    LuaTable copy = new LuaTable();
    copy.takeContentsOf(this);
    return copy;
  }

  void takeContentsOf(LuaTable other) {
    array = other.array.clone();
    keys = other.keys.clone();
    values = other.values.clone();
    index = other.index == null ? null : other.index.clone();
    used = other.used;
    metatable = other.metatable;
  }

  public @Nullable LuaTable metatable() {
    return metatable;
  }

  public void setMetatable(@Nullable LuaTable metatable) {
    isChanged = true;
    this.metatable = metatable;
  }

  /** Prevents scripts from changing the table. */
  public LuaTable makeReadOnly() {
    readOnly = true;
    return this;
  }

  /**
   * Whether an assignment can call {@link #set} directly: the table is writable and has no
   * metatable.
   */
  boolean isPlain() {
    return metatable == null && !readOnly;
  }

  public boolean isReadOnly() {
    return readOnly;
  }

  // ---- Reading ----

  public @Nullable Object get(@Nullable Object key) {
    if (key instanceof LuaString string) {
      return get(string);
    }
    if (key instanceof Double number) {
      double value = number;
      int position = (int) value;
      return position == value ? get(position) : hashGet(number);
    }
    return key == null ? null : hashGet(key);
  }

  public @Nullable Object get(LuaString key) {
    if (index == null) {
      @Nullable Object[] keys = this.keys;
      for (int i = 0; i < used; i++) {
        if (keys[i] == key) {
          return values[i];
        }
      }
    }
    int slot = find(key);
    return slot < 0 ? null : values[slot];
  }

  public @Nullable Object get(int key) {
    if (key - 1 >= 0 && key - 1 < array.length) {
      return array[key - 1];
    }
    return used == 0 ? null : hashGet((double) key);
  }

  private @Nullable Object hashGet(Object key) {
    int slot = find(key);
    return slot < 0 ? null : values[slot];
  }

  /**
   * What reading or moving an item of a list costs. It may be in the hash part, if that is large.
   */
  public int stepsPerMove() {
    return index == null ? 1 : 6;
  }

  /** Returns a border: a key n that has a value while n + 1 has none. */
  public int length(Meter meter) {
    int n = array.length;
    if (n > 0 && array[n - 1] == null) {
      meter.compute(2);
      return border(0, n);
    }
    if (keys.length == 0) {
      return n;
    }
    meter.compute(2);
    int low = n;
    long high = n + 1L;
    while (get((int) high) != null) {
      meter.compute(4); // Also for a step of the search that follows.
      low = (int) high;
      high *= 2;
      if (high > Integer.MAX_VALUE) {
        return linearBorder(meter);
      }
    }
    return border(low, (int) high);
  }

  private int border(int present, int absent) {
    int low = present;
    int high = absent;
    while (high - low > 1) {
      int middle = (low + high) >>> 1;
      if (get(middle) == null) {
        high = middle;
      } else {
        low = middle;
      }
    }
    return low;
  }

  private int linearBorder(Meter meter) {
    int n = 1;
    while (get(n) != null) {
      meter.compute(2);
      n++;
    }
    return n - 1;
  }

  // ---- Writing ----

  /**
   * Sets a value, without metamethods; null removes the key. Returns by how many bytes the table
   * grew if it was resized, else a negative number.
   */
  public int set(Object key, @Nullable Object value) {
    if (key instanceof Double number) {
      double d = number;
      int position = (int) d;
      if (position == d) {
        return set(position, value);
      }
    }
    return hashSet(key, value);
  }

  public int set(int key, @Nullable Object value) {
    if (key - 1 >= 0 && key - 1 < array.length) {
      isChanged = true;
      array[key - 1] = value;
      return NOT_RESIZED;
    }
    return hashSet((double) key, value);
  }

  public int set(String key, @Nullable Object value) {
    return hashSet(LuaString.of(key), value);
  }

  /** The highest key of the array part. */
  public int arraySize() {
    return array.length;
  }

  /** Copies the values of consecutive keys to other keys. All must lie in the array part. */
  public void copyInArray(int fromKey, int toKey, int count) {
    isChanged = true;
    System.arraycopy(array, fromKey - 1, array, toKey - 1, count);
  }

  private int hashSet(Object key, @Nullable Object value) {
    isChanged = true;
    int slot = find(key);
    if (slot >= 0) {
      values[slot] = value;
      return NOT_RESIZED;
    }
    if (value == null) {
      return NOT_RESIZED;
    }
    if (used == keys.length) {
      int grown = rehash(key);
      set(key, value);
      return grown;
    }
    append(key, value);
    return NOT_RESIZED;
  }

  private void append(Object key, @Nullable Object value) {
    keys[used] = key;
    values[used] = value;
    used++;
    if (index != null) {
      addToIndex(index, key, used);
    }
  }

  // ---- Traversal: slots of the array part, then those of the hash part ----

  /** Begins a traversal of the whole table, and charges for its slots, which may all be empty. */
  public int firstSlot(Meter meter) {
    meter.compute(slotCount() / 4, slotCount() / 8);
    return nextSlot(0);
  }

  /** Returns the first slot at or after {@code slot} that has a value, or -1 if there is none. */
  public int nextSlot(int slot) {
    int i = slot;
    for (; i < array.length; i++) {
      if (array[i] != null) {
        return i;
      }
    }
    for (int j = i - array.length; j < used; j++) {
      if (values[j] != null) {
        return j + array.length;
      }
    }
    return -1;
  }

  int slotCount() {
    return array.length + used;
  }

  /**
   * Returns the slot where a traversal continues after a key: 0 for nil, or -1 if the key has no
   * slot.
   */
  public int slotAfter(@Nullable Object key) {
    if (key == null) {
      return 0;
    }
    if (key instanceof Double number) {
      double d = number;
      int position = (int) d;
      if (position == d && position - 1 >= 0 && position - 1 < array.length) {
        return position;
      }
    }
    int slot = find(key);
    return slot < 0 ? -1 : slot + array.length + 1;
  }

  public Object keyAt(int slot) {
    if (slot < array.length) {
      return (double) (slot + 1);
    }
    Object key = keys[slot - array.length];
    return key == null ? 0.0 : key; // a slot in use has a key
  }

  public @Nullable Object valueAt(int slot) {
    return slot < array.length ? array[slot] : values[slot - array.length];
  }

  /** Counts this table and all that it refers to, including removed keys that still have a slot. */
  void addContentsTo(Reachable reachable) {
    reachable.addBytes(Sizes.TABLE + (index == null ? 0 : (long) Sizes.INDEX_SLOT * index.length));
    reachable.addAll(array);
    reachable.addAll(keys);
    reachable.addAll(values);
    reachable.add(metatable);
  }

  /** Visits all that {@link #addContentsTo} counts. */
  void forEachReference(Consumer<@Nullable Object> visitor) {
    Arrays.asList(array).forEach(visitor);
    Arrays.asList(keys).forEach(visitor);
    Arrays.asList(values).forEach(visitor);
    visitor.accept(metatable);
  }

  // ---- The hash part ----

  private int find(Object key) {
    if (index == null) {
      return findOneByOne(key);
    }
    int mask = index.length - 1;
    for (int i = hash(key) & mask; index[i] != 0; i = (i + 1) & mask) {
      Object candidate = keys[index[i] - 1];
      if (candidate == key || isSame(candidate, key)) {
        return index[i] - 1;
      }
    }
    return -1;
  }

  private int findOneByOne(Object key) {
    for (int i = 0; i < used; i++) {
      if (keys[i] == key || isSame(keys[i], key)) {
        return i;
      }
    }
    return -1;
  }

  private static boolean isSame(@Nullable Object a, Object b) {
    if (a instanceof LuaString string) {
      return string.equals(b);
    }
    if (a instanceof Double number) {
      return b instanceof Double other && number.doubleValue() == other.doubleValue();
    }
    return a instanceof Boolean && a.equals(b);
  }

  /** Hashes a key for lookup. The hash never affects traversal order. */
  private static int hash(Object key) {
    if (key instanceof Double number) {
      return KeyHash.of(Double.doubleToLongBits(number + 0.0)); // -0.0 and 0.0 are one key
    }
    return key.hashCode();
  }

  private static void addToIndex(int[] index, Object key, int position) {
    int mask = index.length - 1;
    int i = hash(key) & mask;
    while (index[i] != 0) {
      i = (i + 1) & mask;
    }
    index[i] = position;
  }

  private void allocateHash(int size) {
    int capacity = size <= 1 ? size : Integer.highestOneBit(size - 1) << 1;
    keys = capacity == 0 ? NO_SLOTS : new @Nullable Object[capacity];
    values = capacity == 0 ? NO_SLOTS : new @Nullable Object[capacity];
    index = capacity <= INDEXED_FROM ? null : new int[capacity * 2];
    used = 0;
  }

  /** Makes room for one more key: chooses the sizes of both parts and moves all keys. */
  private int rehash(Object newKey) {
    int[] counts = new int[MAX_ARRAY_BITS + 1]; // [i]: integer keys in (2^(i-1), 2^i]
    int integers = countKey(newKey, counts);
    int total = 1;
    for (int i = 0; i < array.length; i++) {
      if (array[i] != null) {
        counts[bits(i + 1)]++;
        integers++;
        total++;
      }
    }
    for (int i = 0; i < used; i++) {
      Object key = keys[i];
      if (key != null && values[i] != null) {
        integers += countKey(key, counts);
        total++;
      }
    }
    int arraySize = 0;
    int inArray = 0;
    int sum = 0;
    for (int i = 0, size = 1; i <= MAX_ARRAY_BITS && size / 2 < integers; i++, size *= 2) {
      sum += counts[i];
      if (counts[i] > 0 && sum > size / 2) {
        arraySize = size;
        inArray = sum;
      }
    }
    int inHash = total - inArray;
    boolean hadGaps = inHash <= used; // else it would be full again at once
    return resize(arraySize, hadGaps ? inHash + inHash / 4 : inHash);
  }

  private static int countKey(Object key, int[] counts) {
    if (key instanceof Double number) {
      double d = number;
      int position = (int) d;
      if (position == d && position > 0 && position <= 1 << MAX_ARRAY_BITS) {
        counts[bits(position)]++;
        return 1;
      }
    }
    return 0;
  }

  /** The smallest i with 2^i >= n. */
  private static int bits(int n) {
    return 32 - Integer.numberOfLeadingZeros(n - 1);
  }

  private int resize(int arraySize, int hashSize) {
    @Nullable Object[] oldArray = array;
    @Nullable Object[] oldKeys = keys;
    @Nullable Object[] oldValues = values;
    int oldUsed = used;
    array = Arrays.copyOf(oldArray, arraySize);
    allocateHash(hashSize);
    for (int i = arraySize; i < oldArray.length; i++) {
      if (oldArray[i] != null) {
        append((double) (i + 1), oldArray[i]);
      }
    }
    for (int i = 0; i < oldUsed; i++) {
      Object key = oldKeys[i];
      if (key != null && oldValues[i] != null) {
        set(key, oldValues[i]);
      }
    }
    return Sizes.ARRAY_SLOT * Math.max(0, arraySize - oldArray.length)
        + Sizes.HASH_SLOT * Math.max(0, keys.length - oldKeys.length);
  }

  /** Grows the array part to at least {@code size} slots. Returns the number of bytes added. */
  public int reserveArray(int size) {
    if (size <= array.length) {
      return 0;
    }
    isChanged = true;
    int grown = Sizes.ARRAY_SLOT * (size - array.length);
    if (used == 0) {
      array = Arrays.copyOf(array, size);
    } else {
      resize(size, keys.length);
    }
    return grown;
  }
}
