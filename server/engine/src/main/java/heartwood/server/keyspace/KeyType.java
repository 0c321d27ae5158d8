package heartwood.server.keyspace;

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

  /** Compares two values of this type that have objects, for a rewind. */
  default ValueComparison.Result compare(ValueComparison values) {
    return values.compareRows();
  }

  /** About how many element rows a value of this size has. It limits the pages of a rewind. */
  default long rowsOf(long size) {
    return size;
  }
}
