package heartwood.storage;

/**
 * The writes of one revision. Its own reads see them at once, others after {@link #commit()}.
 * Closing it without a commit discards them all, as if the command had never run.
 */
public interface WriteTxn extends ReadTxn, AutoCloseable {
  /** What {@link #bytes} counts for a row, in addition to its key and value. */
  int ROW_BYTES = 128;

  /** The revision of the command that writes the rows. */
  long revision();

  /**
   * Sets the operation for subsequent writes, if the revision has several. {@link
   * Past.Changes#operation} returns the one that wrote a row last.
   */
  void operation(int operation);

  /**
   * Sets the author of the whole revision, at any time before the commit. {@link
   * Past.Changes#author} returns it.
   *
   * @param author up to {@link Past#MAX_AUTHOR}; its meaning is up to the caller
   */
  void author(int author);

  /**
   * Sets the sender of the whole revision, at any time before the commit. {@link
   * Past.Changes#sender} returns it. State formats before 14 cannot hold a known one.
   */
  void sender(Sender sender);

  /** Whether a commit would add to {@link Past#changes} now. */
  boolean hasListedChanges();

  /** The caller must not change the arrays afterwards. A second put of a key replaces the first. */
  void put(byte[] key, byte[] value);

  /** Does nothing if the key has no row. The caller must not change the array afterwards. */
  void delete(byte[] key);

  /**
   * Like {@link #put(byte[], byte[])}, but {@code isFormerKept} says whether the former version can
   * be read from the history afterwards. If this revision has already written the row, the flag of
   * the first write applies.
   */
  void put(byte[] key, byte[] value, boolean isFormerKept);

  /** Deletes as {@link #delete(byte[])} does, with the same choice about the former version. */
  void delete(byte[] key, boolean isFormerKept);

  /**
   * Like {@link #delete(byte[], boolean)}, for a row that this transaction is known to see. The
   * store need not look it up again. If there is no such row, the digest and the history are
   * undefined.
   */
  void deleteExisting(byte[] key, boolean isFormerKept);

  /**
   * Deletes a row without keeping its last version: nothing that can still be read may refer to
   * that. Earlier versions stay until the horizon. The change is not listed. Does nothing if the
   * key has no row. The caller must not change the array afterwards.
   */
  void forget(byte[] key);

  /**
   * Adds a row of this size to {@link Past#writtenBytes} at the commit. It is for a row that was
   * put without keeping its former version, and that history will keep after all.
   */
  void countWritten(int keyBytes, int valueBytes);

  /** About how much memory the written rows take until they are in the store. */
  long bytes();

  void commit();

  /** Discards what was not committed. */
  @Override
  void close();
}
