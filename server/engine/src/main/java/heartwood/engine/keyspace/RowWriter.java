package heartwood.engine.keyspace;

/**
 * Writes rows that belong to no key, and counts all writes of a revision, also those of the {@link
 * KeyWriter}. Confined to the thread of its keyspace.
 */
public final class RowWriter {
  /**
   * The overhead of a write in addition to its value: its key, its index rows and their headers.
   */
  private static final int BYTES_A_WRITE = 256;

  private final RunningCommand command;
  private long writeCount;
  private long writtenBytes;
  private boolean hasNewGarbage;
  final StoredCounter storedItems = new StoredCounter(0);

  RowWriter(RunningCommand command) {
    this.command = command;
  }

  void begin() {
    writeCount = 0;
    writtenBytes = 0;
  }

  /** Counts the bytes of a value that was written without this writer. */
  void onBytes(int valueBytes) {
    writtenBytes += valueBytes;
  }

  /** Writes a row that belongs to no key. */
  public void putRow(byte[] rawKey, byte[] value) {
    writeCount++;
    writtenBytes += value.length;
    command.writes().put(rawKey, value);
  }

  /** Writes a row of a secondary index. It counts as a stored item, so that sweeps keep up. */
  public void putIndexRow(byte[] rawKey, byte[] value) {
    putRow(rawKey, value);
    storedItems.add(1);
  }

  public void deleteRow(byte[] rawKey) {
    writeCount++;
    command.writes().delete(rawKey);
  }

  /** Queues an object that no moment refers to, so the next sweep deletes it. */
  public void dropObject(long objectId) {
    putRow(GarbageQueue.purgedKey(objectId), GarbageQueue.FORMAT);
  }

  /** Allocates an object id that was never used before. */
  public long newObjectId() {
    command.beforeChange();
    return command.state().nextObjectId().next();
  }

  /**
   * The number of writes in this revision so far. If it changes during a command, the command has
   * written.
   */
  public long writeCount() {
    return writeCount;
  }

  /**
   * About how many bytes of memory the writes of this revision take until it is committed. The
   * number is the same on every node, so it can be charged to a script's budget.
   */
  public long writtenBytes() {
    return writtenBytes + writeCount * BYTES_A_WRITE;
  }

  /** Counts a write that was made without this writer. */
  public void onWrite() {
    writeCount++;
  }

  void onGarbage() {
    hasNewGarbage = true;
  }

  /** Whether a value or a database was queued for the sweeps since the last call. */
  public boolean takeNewGarbage() {
    boolean had = hasNewGarbage;
    hasNewGarbage = false;
    return had;
  }

  /** How often committed revisions have stored a key or an element. Deletions do not count. */
  public long storedItemCount() {
    return storedItems.kept();
  }
}
