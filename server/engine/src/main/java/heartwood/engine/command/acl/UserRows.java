package heartwood.engine.command.acl;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.Store;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The rows of the ACL users, from cluster version 3 on. They have no history, so no old password
 * hash can be read. Stateless.
 *
 * <pre>
 *   46 │ 01               →   format 1 (1 byte) │ revision of the last change 8 │ next user number 4
 *                            [ │ number of users' rows 4 │ bytes of their values 8 ]
 *   46 │ 02 │ name │ 00   →   the user, see {@code UserFormat}
 * </pre>
 */
final class UserRows {
  private static final byte FORMAT = 1;
  private static final byte HEAD = 1;
  private static final byte USER = 2;
  private static final int NAME_OFFSET = 2;
  private static final int HEAD_BYTES = 13;
  private static final int TOTALS_BYTES = 12;

  /**
   * @param revision of the last change; 0 if the users were never changed
   * @param nextNumber the number of the next new user. Numbers are never reused
   * @param totals null after a repair, and after a change before cluster version 12
   */
  record Head(long revision, int nextNumber, @Nullable Totals totals) {
    static final Head UNCHANGED = new Head(0, 1, null);
  }

  /** The size of some users' rows. With that of all, a change need not read the other users. */
  record Totals(int userCount, long bytes) {
    static Totals of(Map<String, byte[]> rows) {
      return new Totals(rows.size(), rows.values().stream().mapToLong(row -> row.length).sum());
    }

    /** The totals after some of the rows were replaced. */
    Totals replace(Totals before, Totals after) {
      return new Totals(
          userCount - before.userCount + after.userCount, bytes - before.bytes + after.bytes);
    }
  }

  private UserRows() {}

  static Head head(ReadTxn txn) {
    Row row = txn.get(headKey());
    if (row == null) {
      return Head.UNCHANGED;
    }
    ByteBuffer value = ByteBuffer.wrap(KeyLayout.bytes(row.value()));
    byte format = value.get();
    if (format != FORMAT) {
      throw new IllegalStateException("format of the users: " + format);
    }
    return new Head(
        value.getLong(),
        value.getInt(),
        value.hasRemaining() ? new Totals(value.getInt(), value.getLong()) : null);
  }

  static Head head(Keyspace keyspace) {
    return head(keyspace.reads());
  }

  /** The encoded users by name. The caller may change the map. */
  static SortedMap<String, byte[]> all(ReadTxn txn) {
    SortedMap<String, byte[]> users = new TreeMap<>();
    try (Cursor cursor =
        txn.scan(new byte[] {KeyLayout.USER, USER}, new byte[] {KeyLayout.USER, USER + 1})) {
      while (cursor.next()) {
        byte[] key = KeyLayout.bytes(cursor.key());
        String name = new String(key, NAME_OFFSET, key.length - NAME_OFFSET - 1, UTF_8);
        users.put(name, KeyLayout.bytes(cursor.value()));
      }
    }
    return users;
  }

  /** Like {@link #all}, for those of the names that exist. */
  static SortedMap<String, byte[]> named(ReadTxn txn, Collection<String> names) {
    SortedMap<String, byte[]> users = new TreeMap<>();
    for (String name : names) {
      byte[] key = keyOf(name);
      Row row = key.length > Store.MAX_KEY_BYTES ? null : txn.get(key);
      if (row != null) {
        users.put(name, KeyLayout.bytes(row.value()));
      }
    }
    return users;
  }

  static void put(Keyspace keyspace, String name, byte[] user) {
    keyspace.writer().rows().putRow(keyOf(name), user);
  }

  static void delete(Keyspace keyspace, String name) {
    keyspace.writer().rows().deleteRow(keyOf(name));
  }

  /** Records that the current revision has changed the users. */
  static void markChanged(Keyspace keyspace, int nextNumber, @Nullable Totals totals) {
    Head head = new Head(keyspace.context().revision(), nextNumber, totals);
    keyspace.writer().rows().putRow(headKey(), encode(head));
  }

  static byte[] headKey() {
    return new byte[] {KeyLayout.USER, HEAD};
  }

  static byte[] encode(Head head) {
    Totals totals = head.totals();
    ByteBuffer row = ByteBuffer.allocate(HEAD_BYTES + (totals == null ? 0 : TOTALS_BYTES));
    row.put(FORMAT).putLong(head.revision()).putInt(head.nextNumber());
    if (totals != null) {
      row.putInt(totals.userCount()).putLong(totals.bytes());
    }
    return row.array();
  }

  /** A zero byte ends the name, so no raw key is the beginning of another. */
  static byte[] keyOf(String name) {
    byte[] bytes = name.getBytes(UTF_8);
    return ByteBuffer.allocate(NAME_OFFSET + bytes.length + 1)
        .put(KeyLayout.USER)
        .put(USER)
        .put(bytes)
        .array();
  }
}
