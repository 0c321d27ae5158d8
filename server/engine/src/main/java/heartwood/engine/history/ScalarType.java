package heartwood.engine.history;

import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ValueOperations;
import org.jspecify.annotations.Nullable;

/**
 * A type whose history shows the value itself, and not a number of elements. Its size is in bytes,
 * and about that of what history shows.
 */
public interface ScalarType extends ValueOperations {
  /** A copy of the value if it is stored in the key's own row; otherwise null. */
  byte @Nullable [] inlineBytesOf(KeyEntry entry);

  /** A copy of the value. It is empty if the key does not exist. */
  byte[] bytesOf(Keyspace keyspace, KeyEntry entry);
}
