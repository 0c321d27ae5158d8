package heartwood.storage;

/**
 * The state that results from applying the log: ordered rows, each with the revision that wrote it.
 *
 * <p>Only the apply thread writes. Its commits are readable at once, and a checkpoint makes them
 * durable later. After a crash the store has the state of an earlier {@link #applied()}, and the
 * node replays the log from there.
 */
public interface Store extends AutoCloseable {
  /** LMDB's limit, less eight bytes for a revision after the key. */
  int MAX_KEY_BYTES = Tables.MAX_KEY_BYTES - 8;

  /**
   * Begins the write transaction. Only the apply thread may call this, and it must have closed its
   * previous one. The revision must be higher than all committed ones.
   *
   * @param operation 0 to 65535; {@link Past.Changes#operation} will return it
   */
  WriteTxn write(long revision, int operation);

  /** Begins a write transaction for a revision that is not a command. */
  default WriteTxn write(long revision) {
    return write(revision, 0);
  }

  /**
   * The current state, for the apply thread. It shows later commits of that thread, too. Buffers of
   * its rows are valid until the next commit or {@link #applied(Applied)}.
   */
  ReadTxn read();

  /** The store's history, since the horizon. Called on the apply thread. */
  Past past();

  /**
   * Drops the history before a revision, so that it can no longer be read. A revision that is not
   * committed yet counts as the last committed one. A horizon lower than the current one changes
   * nothing. The rows are removed from disk later. Called on the apply thread, between
   * transactions.
   */
  void raiseHorizon(long revision);

  /** How far the log has been applied, including writes that are not durable yet. */
  Applied applied();

  /** How far the log has been applied in the state that would survive a crash. Any thread. */
  Applied durable();

  /**
   * The version of the rules by which entries were applied to this state. A program that knows only
   * earlier rules refuses to open it. Any thread.
   */
  int rules();

  /** Rolling hash over the write sets committed so far: equal on all nodes at equal index. */
  long digest();

  /**
   * Ends an entry. A checkpoint may only include complete entries. No cursor may be open, and the
   * given digest must be that of {@link #digest()}. Apply thread.
   */
  void applied(Applied applied);

  @Override
  void close();
}
