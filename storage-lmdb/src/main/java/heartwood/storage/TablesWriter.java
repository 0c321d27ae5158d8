package heartwood.storage;

import java.nio.ByteBuffer;

/**
 * The write transaction. It sees its own writes. Closing it without a commit discards them. Writes
 * in key order are much cheaper than others. Confined to the thread that began it.
 */
public interface TablesWriter extends TablesView {
  /**
   * Sets the value under a key. The method copies both buffers and does not move their positions.
   *
   * @throws StorageException.Full when there is no room
   */
  void put(Table table, ByteBuffer key, ByteBuffer value);

  /**
   * Adds a row after the last one of the table. Cheaper than {@link #put}, and fills pages better.
   *
   * @throws StorageException when the key is not greater than the last one
   */
  void append(Table table, ByteBuffer key, ByteBuffer value);

  /** Returns whether there was such a row. */
  boolean delete(Table table, ByteBuffer key);

  /** Removes all rows of a table, much cheaper than deleting them one by one. */
  void clear(Table table);

  /**
   * Makes all writes visible and durable. If it throws, the writes may or may not be durable, and
   * the process must not write any more.
   */
  void commit();

  default void put(Table table, byte[] key, byte[] value) {
    put(table, ByteBuffer.wrap(key), ByteBuffer.wrap(value));
  }
}
