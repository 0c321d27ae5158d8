package heartwood.engine.keyspace;

import heartwood.engine.keyspace.revision.RevisionParticipant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The secondary indexes, as the keyspace that writes sees them. The default methods are those of a
 * keyspace without indexes. Confined to the thread of its keyspace.
 */
public interface KeyIndexes extends RevisionParticipant {
  /** For a keyspace that changes no keys. */
  KeyIndexes NONE = new KeyIndexes() {};

  /** About the memory that the write of a short row takes. */
  int ROW_BYTES = 256;

  /** Whether no database has an index. */
  default boolean isEmpty() {
    return true;
  }

  /** Whether an index of any database covers keys of this name. */
  default boolean mayCover(byte[] key) {
    return false;
  }

  /**
   * Notes a key that was written or deleted.
   *
   * @param editedParts see {@link KeyEntry#onEdit}; null if any part may have changed
   */
  default void onSave(
      int namespace, byte[] key, byte[] rawKey, @Nullable List<byte[]> editedParts) {}

  /**
   * Updates the indexes for the noted keys. No value may be open. Returns the work, in rows. It is
   * the same on every node.
   */
  default long update() {
    return 0;
  }

  /** Drops the indexes of a {@linkplain Namespaces namespace}. Returns whether it had any. */
  default boolean dropAll(int namespace) {
    return false;
  }

  /** About how many bytes the indexes read and write to give a key its value of a moment. */
  default long bytesToRewind(Keyspace present, Keyspace then, KeyEntry was) {
    return 0;
  }

  /**
   * Brings back the indexes and aliases that the selected database had at one moment, but has
   * neither at another nor now.
   */
  default void restore(Keyspace then, Keyspace until) {}

  /** The names of the indexes that {@link #restore} would bring back. */
  default List<byte[]> lost(Keyspace present, Keyspace then, Keyspace until) {
    return List.of();
  }

  /** Drops the indexes and aliases of the selected database that differ from those of a moment. */
  default void dropChangedSince(Keyspace then) {}

  /** The indexes for the keyspace of a snapshot, which only reads. Called between revisions. */
  default KeyIndexes forSnapshot() {
    return NONE;
  }
}
