package heartwood.server.keyspace;

import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;

/**
 * The number of scripts in the state, for INFO. It is counted at the start and not stored. Confined
 * to the thread of its keyspace.
 */
public final class ScriptCount {
  private long kept;

  /** The count including the open revision. */
  private long current;

  void load(ReadTxn txn) {
    byte[] from = {KeyLayout.SCRIPT, KeyLayout.SCRIPT_BODY};
    current = 0;
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        current++;
      }
    }
    keep();
  }

  public long get() {
    return current;
  }

  public void add(long scripts) {
    current += scripts;
  }

  void keep() {
    kept = current;
  }

  void discard() {
    current = kept;
  }
}
