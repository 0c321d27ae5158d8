package heartwood.engine.keyspace;

import java.util.List;

/**
 * What code that serves every type can do with a value: open it, compare it, and show its
 * beginning. Every {@link KeyType} implements this. It is a separate interface because it needs a
 * whole keyspace, while the formats of rows need only the type's code. Stateless.
 */
public interface ValueOperations extends KeyType {
  /** The operations for a key that exists. */
  static ValueOperations of(KeyEntry entry) {
    return (ValueOperations) entry.requireType();
  }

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

  /** A lower bound on the memory that a copy of a value's rows takes, for {@link EarlyRefusal}. */
  default long leastCopyBytes(Keyspace keyspace, KeyEntry entry) {
    return 0;
  }

  /** The beginning of a value, for a report of conflicts. None if only its size is shown. */
  default List<byte[]> excerpt(Keyspace keyspace, KeyEntry entry, int maxParts, int maxBytes) {
    return List.of();
  }

  /**
   * Overwrites what the rows of a value still hold of its removed elements. The value, and the
   * revision of its key, stay the same.
   */
  default void clearRemains(Keyspace keyspace, KeyEntry entry) {}
}
