package heartwood.server.keyspace.script;

import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.Keyspace;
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
 * <p>Loaded scripts stay until all are removed. Of the scripts that were only run, the last {@link
 * #MAX_PASSING} are kept: each has a place in a ring, and a new one takes the place of the oldest.
 *
 * <pre>
 *   44 │ 01 │ SHA-1 20   →   format 1 (1 byte) │ 1 if loaded, else 0 (1 byte) │ text
 *   44 │ 02 │ place 4    →   SHA-1 20
 *   44 │ 03              →   next place 4
 * </pre>
 */
public final class ScriptBodies {
  /** The number of scripts to keep among those that were run but never loaded. */
  public static final int MAX_PASSING = 500;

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
    return keyspace.present().latest();
  }

  private static boolean isLoaded(ByteBuffer row) {
    return row.get(row.position() + 1) == LOADED;
  }

  /** The number of scripts. Only the keyspace that applies the log counts them. */
  public long count() {
    return keyspace.scripts().get();
  }

  /** Keeps a script until {@link #clear}. */
  public void load(byte[] sha1, byte[] text) {
    ByteBuffer stored = row(sha1);
    if (stored == null || !isLoaded(stored)) {
      put(sha1, LOADED, text);
      keyspace.scripts().add(stored == null ? 1 : 0);
    }
  }

  /**
   * Stores a new script, which is evicted after {@link #MAX_PASSING} more have been added this way.
   */
  public void addPassing(byte[] sha1, byte[] text) {
    byte[] nextKey = new byte[] {KeyLayout.SCRIPT, KeyLayout.SCRIPT_NEXT_PLACE};
    Row next = rows().get(nextKey);
    int place = next == null ? 0 : next.value().getInt(next.value().position());
    byte[] placeKey = KeyLayout.scriptPlaceKey(place);
    Row former = rows().get(placeKey);
    if (former != null) {
      removePassing(KeyLayout.bytes(former.value()));
    }
    keyspace.writer().putRow(placeKey, sha1);
    byte[] following = new byte[4];
    KeyLayout.putInt(following, 0, (place + 1) % MAX_PASSING);
    keyspace.writer().putRow(nextKey, following);
    put(sha1, PASSING, text);
    keyspace.scripts().add(1);
  }

  private void removePassing(byte[] sha1) {
    ByteBuffer stored = row(sha1);
    if (stored != null && !isLoaded(stored)) {
      keyspace.writer().deleteRow(KeyLayout.scriptKey(sha1));
      keyspace.scripts().add(-1);
    }
  }

  private void put(byte[] sha1, byte origin, byte[] text) {
    byte[] row = new byte[HEAD_BYTES + text.length];
    row[0] = FORMAT;
    row[1] = origin;
    System.arraycopy(text, 0, row, HEAD_BYTES, text.length);
    keyspace.writer().putRow(KeyLayout.scriptKey(sha1), row);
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
    keys.forEach(keyspace.writer()::deleteRow);
    keyspace.scripts().add(-count());
  }
}
