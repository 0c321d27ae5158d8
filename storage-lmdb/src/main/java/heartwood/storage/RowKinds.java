package heartwood.storage;

import java.nio.ByteBuffer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * What a store must know about rows whose contents it does not understand. Stateless; any thread
 * may call it.
 */
public interface RowKinds {
  /** Whether earlier versions of the row are kept. */
  boolean hasPast(byte[] key);

  /** Whether changes of the row appear in {@link Past#changes}. */
  boolean isListed(byte[] key);

  /**
   * The form in which the list of changes stores a listed key, from state format 7 on. It may omit
   * bytes that the {@link #expander} can compute. Must not change the key.
   */
  byte[] shorten(byte[] key);

  /**
   * Returns the inverse of {@link #shorten}, for one thread. It must return a key that was not
   * shortened as it is, because older formats have whole keys.
   *
   * @param rows finds the value of a row that was written before the first listed one, or null
   */
  UnaryOperator<ByteBuffer> expander(Function<byte[], @Nullable ByteBuffer> rows);

  /**
   * Whether writes of the row count in the digest. A row that does not count may differ between
   * nodes. It must have no history.
   */
  default boolean isInDigest(byte[] key) {
    return true;
  }

  /**
   * The first byte, below FF, of a kind of rows whose new keys are mostly above all its older ones.
   * It is only a hint, which saves lookups.
   */
  byte rising();

  /**
   * The first byte of the keys of floor rows. The rest of such a key is a prefix: the floor applies
   * to all rows whose keys begin with it. Callers must not ask for versions of those rows that died
   * at or before the floor, so the store removes them from disk. No key continues that prefix with
   * a zero byte. Floor rows have no history of their own.
   */
  byte floors();

  /** The floor in a floor row's value: a revision, at most the one that wrote the row. */
  long floorOf(ByteBuffer value);

  /**
   * The revision up to which old versions must be removed from disk soon. It is at most the floor.
   * Other versions below the floor may stay until their runs are merged for other reasons. 0 if
   * none is urgent.
   */
  long urgentFloorOf(ByteBuffer value);
}
