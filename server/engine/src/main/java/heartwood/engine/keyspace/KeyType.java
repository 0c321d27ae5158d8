package heartwood.engine.keyspace;

import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A type of values, as the keyspace and its history see it. Each type is one constant, so {@code
 * ==} compares types. The subinterface {@code DataType} adds commands and payloads. Stateless.
 */
public interface KeyType {
  /** From 1 to 15. Metadata rows contain it, so it never changes. */
  int code();

  /** The name that TYPE replies and SCAN's TYPE option takes. */
  String redisName();

  /** Opens the value of a key that has this type. */
  Value open(Keyspace keyspace, KeyEntry entry);

  /** Whether a value with an object may equal one without, so that {@link #compare} gets both. */
  default boolean comparesInlineValues() {
    return false;
  }

  /** Compares two values of this type that have objects, for a rewind. */
  default ValueComparison.Result compare(ValueComparison values) {
    return values.compareRows();
  }

  /**
   * A view without the rows that the value has {@linkplain KeyWriter#unlinkElements unlinked}. Code
   * that reads an object's rows without knowing their type must read them here.
   */
  default ReadTxn linkedRows(ReadTxn view, KeyEntry entry) {
    return view;
  }

  /** The rows of a value, if its entry describes them exactly. Logged evictions depend on it. */
  default @Nullable KnownRows knownRows(KeyEntry entry) {
    return null;
  }

  /** A lower bound on the memory that a copy of a value's rows takes, for {@link EarlyRefusal}. */
  default long leastCopyBytes(Keyspace keyspace, KeyEntry entry) {
    return 0;
  }

  /** The beginning of a value, for a report of conflicts. None if only its size is shown. */
  default List<byte[]> excerpt(Keyspace keyspace, KeyEntry entry, int maxParts, int maxBytes) {
    return List.of();
  }

  /**
   * How much of an element's raw key, from its kind on, marks its write: see {@link Footprints}.
   */
  default int markedBytes(byte kind) {
    return 0;
  }

  /**
   * Overwrites what the rows of a value still hold of its removed elements. The value, and the
   * revision of its key, stay the same.
   */
  default void clearRemains(Keyspace keyspace, KeyEntry entry) {}

  /**
   * How many of the rows that {@link #rowsOf} counts an element row stands for. A preview
   * extrapolates the size of a large value from its first rows with it.
   */
  default double weightOf(ByteBuffer row) {
    return 1;
  }

  /** About how many element rows a value of this size has. It limits the pages of a rewind. */
  default long rowsOf(long size) {
    return size;
  }
}
