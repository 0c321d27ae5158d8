package heartwood.engine.keyspace;

import heartwood.storage.ReadTxn;
import org.jspecify.annotations.Nullable;

/**
 * Follows the use and the size of cache keys, for this node alone. It must not change what a
 * command does or is charged. Called on the thread of the keyspace that writes, before each write,
 * except for {@link #onUse}. Keys are given by their metadata keys.
 */
public interface CacheListener {
  /** A client has used a key. Any thread. */
  void onUse(byte[] metadataKey);

  /**
   * @param wasStored whether the key has a row, expired or not
   * @param row its next row; null if it is deleted
   */
  void onSave(byte[] metadataKey, boolean wasStored, byte @Nullable [] row, ReadTxn txn);

  /**
   * A row changes in the object that the key's stored row refers to.
   *
   * @param value null if the row is deleted
   */
  void onElement(byte[] metadataKey, byte[] elementKey, byte @Nullable [] value, ReadTxn txn);

  /** The rows {@code from <= key < to} no longer belong to a key. */
  void onUnlink(byte[] metadataKey, byte[] from, byte[] to, ReadTxn txn);

  /** Where keys are noted that should not be in the cache. */
  CacheHazards hazards();

  /** The revision was committed. */
  void keep();

  /** The revision was discarded. */
  void discard();
}
