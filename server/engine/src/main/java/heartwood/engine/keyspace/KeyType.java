package heartwood.engine.keyspace;

import heartwood.storage.ReadTxn;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A type of values, as the keyspace and its history see it. Each type is one constant, so {@code
 * ==} compares types. The subinterface {@code ValueOperations} opens values, and {@code DataType}
 * adds commands and payloads. Stateless.
 */
public interface KeyType {
  /** From 1 to 15. Metadata rows contain it, so it never changes. */
  int code();

  /** The name that TYPE replies and SCAN's TYPE option takes. */
  String redisName();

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

  /**
   * How much of an element's raw key, from its kind on, marks its write: see {@link Footprints}.
   */
  default int markedBytes(byte kind) {
    return 0;
  }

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
