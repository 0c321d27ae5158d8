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

  private Object edition = new Object();

  void load(ReadTxn txn) {
    byte[] from = {KeyLayout.SCRIPT, KeyLayout.SCRIPT_BODY};
    current = 0;
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        current++;
      }
    }
    keep();
    edition = new Object();
  }

  public long get() {
    return current;
  }

  /** Stays the same object for as long as no script is added, replaced or removed. */
  public Object edition() {
    return edition;
  }

  /** Called for each change of the scripts, even if their number stays the same. */
  public void add(long scripts) {
    current += scripts;
    edition = new Object();
  }

  void keep() {
    kept = current;
  }

  void discard() {
    current = kept;
    edition = new Object();
  }
}
