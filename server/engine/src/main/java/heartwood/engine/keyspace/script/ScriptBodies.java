package heartwood.engine.keyspace.script;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.ScriptPlaces;
import heartwood.engine.version.Feature;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The scripts that the cluster knows. They are part of the state, so a node that has the state can
 * run them, even after a restart or a change of the leader. They have no history. Confined to the
 * thread of its keyspace.
 *
 * <p>Loaded scripts stay until all are removed. Of the scripts that were only run, the {@link
 * #MAX_PASSING} most recently used by the log are kept. Before cluster version 8, their places form
 * a ring, and a new script replaces the oldest.
 *
 * <pre>
 *   44 │ 01 │ SHA-1 20   →   format 1 (1 byte) │ 1 if loaded, else 0 (1 byte) │ text
 *   44 │ 02 │ place 4    →   see ScriptPlaces
 *   44 │ 03              →   next place of the ring 4
 * </pre>
 */
public final class ScriptBodies {
  /** The number of scripts to keep among those that were run but never loaded. */
  public static final int MAX_PASSING = ScriptPlaces.COUNT;

  private static final byte FORMAT = 1;
  private static final byte PASSING = 0;
  private static final byte LOADED = 1;
  private static final int HEAD_BYTES = 2;

  private final Keyspace keyspace;

  public ScriptBodies(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /**
   * The text of a script, or null if it is unknown. A view that is valid until the next write. A
   * keyspace of the past has the scripts of the present.
   */
  public @Nullable ByteBuffer find(byte[] sha1) {
    ByteBuffer value = row(sha1);
    return value == null
        ? null
        : value.slice(value.position() + HEAD_BYTES, value.remaining() - HEAD_BYTES);
  }

  private @Nullable ByteBuffer row(byte[] sha1) {
    Row row = rows().get(KeyLayout.scriptKey(sha1));
    if (row == null) {
      return null;
    }
    ByteBuffer value = row.value();
    byte format = value.get(value.position());
    if (format != FORMAT) {
      throw new IllegalStateException("format of a script: " + format);
    }
    return value;
  }

  private ReadTxn rows() {
    return keyspace.present().history().latest();
  }

  private static boolean isLoaded(ByteBuffer row) {
    return row.get(row.position() + 1) == LOADED;
  }

  /** The number of scripts. Only the keyspace that applies the log counts them. */
  public long count() {
    return keyspace.participants().scripts().count();
  }

  /** Keeps a script until {@link #clear}. */
  public void load(byte[] sha1, byte[] text) {
    ByteBuffer stored = row(sha1);
    if (stored == null || !isLoaded(stored)) {
      put(sha1, LOADED, text);
      keyspace.participants().scripts().add(stored == null ? 1 : 0);
      if (stored != null && keyspace.has(Feature.SCRIPT_LRU)) {
        keyspace.participants().scripts().places().remove(sha1);
      }
    }
  }

  /**
   * Records that a script is about to run. Only a logged command changes the state.
   *
   * @param isStored whether the state has the script
   * @param mayStore false for the read-only commands, which a full disk does not refuse
   */
  public void use(byte[] sha1, byte[] text, boolean isStored, boolean mayStore) {
    if (!isStored && mayStore) {
      addPassing(sha1, text);
    }
    if (keyspace.has(Feature.SCRIPT_LRU)) {
      boolean isRenewed =
          keyspace.isWriting() && keyspace.participants().scripts().places().tryRenew(sha1);
      if (isRenewed || !isStored || (!keyspace.isWriting() && isPassing(sha1))) {
        keyspace.present().participants().scripts().onUsed(sha1, text, isRenewed);
      } else {
        keyspace.present().participants().scripts().onUsedLoaded(sha1);
      }
    }
  }

  /** Copies a stored script that may be evicted into the node's cache, as a read of it does. */
  public void cache(byte[] sha1) {
    ByteBuffer text = isPassing(sha1) ? find(sha1) : null;
    if (text != null) {
      keyspace.participants().scripts().onUsed(sha1, KeyLayout.bytes(text), false);
    }
  }

  private boolean isPassing(byte[] sha1) {
    ByteBuffer stored = row(sha1);
    return stored != null && !isLoaded(stored);
  }

  private void addPassing(byte[] sha1, byte[] text) {
    if (keyspace.has(Feature.SCRIPT_LRU)) {
      byte[] evicted = keyspace.participants().scripts().places().add(sha1);
      if (evicted != null) {
        removePassing(evicted);
      }
    } else {
      addToRing(sha1);
    }
    put(sha1, PASSING, text);
    keyspace.participants().scripts().add(1);
  }

  private void addToRing(byte[] sha1) {
    byte[] nextKey = new byte[] {KeyLayout.SCRIPT, KeyLayout.SCRIPT_NEXT_PLACE};
    Row next = rows().get(nextKey);
    int place = next == null ? 0 : next.value().getInt(next.value().position());
    byte[] placeKey = KeyLayout.scriptPlaceKey(place);
    Row former = rows().get(placeKey);
    if (former != null) {
      removePassing(KeyLayout.bytes(former.value()));
    }
    keyspace.writer().rows().putRow(placeKey, sha1);
    byte[] following = new byte[4];
    KeyLayout.putInt(following, 0, (place + 1) % MAX_PASSING);
    keyspace.writer().rows().putRow(nextKey, following);
  }

  private void removePassing(byte[] sha1) {
    if (isPassing(sha1)) {
      keyspace.writer().rows().deleteRow(KeyLayout.scriptKey(sha1));
      keyspace.participants().scripts().onEvicted();
    }
  }

  private void put(byte[] sha1, byte origin, byte[] text) {
    byte[] row = new byte[HEAD_BYTES + text.length];
    row[0] = FORMAT;
    row[1] = origin;
    System.arraycopy(text, 0, row, HEAD_BYTES, text.length);
    keyspace.writer().rows().putRow(KeyLayout.scriptKey(sha1), row);
  }

  /** Removes all scripts. */
  public void clear() {
    byte[] from = new byte[] {KeyLayout.SCRIPT};
    List<byte[]> keys = new ArrayList<>();
    try (Cursor cursor =
        rows().scan(from, new byte[] {KeyLayout.SCRIPT, KeyLayout.FUNCTION_LIBRARY})) {
      while (cursor.next()) {
        keys.add(KeyLayout.bytes(cursor.key()));
      }
    }
    keys.forEach(keyspace.writer().rows()::deleteRow);
    keyspace.participants().scripts().add(-count());
    if (keyspace.has(Feature.SCRIPT_LRU)) {
      keyspace.participants().scripts().onFlushed();
    }
  }
}
