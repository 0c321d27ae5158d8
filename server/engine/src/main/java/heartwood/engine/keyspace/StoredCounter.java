package heartwood.engine.keyspace;

import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;

/**
 * A counter that is part of the state. It remembers three values: that of the current revision,
 * that of the last commit, and the one in the stored row. Stored as {@code format(1) value(8)}.
 * Confined to the keyspace's thread.
 */
final class StoredCounter {
  private static final byte FORMAT = 1;

  private long now;
  private long kept;
  private long stored;

  StoredCounter(long value) {
    set(value);
  }

  /** Loads the stored value, or uses {@code otherwise} if nothing is stored. */
  void read(ReadTxn txn, byte counter, long otherwise) {
    Row row = txn.get(KeyLayout.counterKey(counter));
    set(row == null ? otherwise : row.value().getLong(row.value().position() + 1));
  }

  /** Sets a value that is committed and stored. */
  void set(long value) {
    now = value;
    kept = value;
    stored = value;
  }

  long now() {
    return now;
  }

  /** The value at the last commit. */
  long kept() {
    return kept;
  }

  void add(long more) {
    now += more;
  }

  /** Returns the value and adds one. */
  long next() {
    return now++;
  }

  /** Commits the current value. */
  void keep() {
    kept = now;
  }

  /** Goes back to the value of the last commit. */
  void discard() {
    now = kept;
  }

  /** Writes the value if the stored one differs. */
  void write(WriteTxn txn, byte counter) {
    if (now == stored) {
      return;
    }
    txn.put(KeyLayout.counterKey(counter), encode(now));
    stored = now;
  }

  static byte[] encode(long value) {
    byte[] row = new byte[9];
    row[0] = FORMAT;
    KeyLayout.putLong(row, 1, value);
    return row;
  }
}
