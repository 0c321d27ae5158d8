package heartwood.engine.keyspace.author;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.storage.Cursor;
import heartwood.storage.Past;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.util.BitSet;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Gives each author a small number, for as long as history refers to it. Confined to the apply
 * thread. Its memory is only an index of its rows, so a restarted node gives out the same numbers.
 *
 * <pre>
 *   49 │ number 4   →   format 1 (1 byte) │ lease 8 │ length 2 │ user │ length 2 │ client
 * </pre>
 *
 * The length of an unknown client name is -1. The rows have no history.
 *
 * <p>Storing an author's last revision would cost a row for each write. So an author has a lease: a
 * timestamp that none of its revisions exceeds. Only a write after that time stores a new lease.
 * When the oldest readable change is later than the lease, the number is free again.
 */
public final class AuthorTable {
  /** The most authors that have a client name. */
  public static final int MAX_NAMES = 32_768;

  /** Leaves space for all users, each without a client name and with an unknown one. */
  private static final int MAX_AUTHORS = 2 * MAX_NAMES;

  private static final long MAX_LEASE_MILLIS = 60_000;
  private static final int LEASES_PER_RETENTION = 64;

  private static final byte TABLE = 0x49;
  private static final byte FORMAT = 1;
  private static final int LEASE_OFFSET = 1;
  private static final int NAMES_OFFSET = LEASE_OFFSET + Long.BYTES;
  private static final int UNKNOWN = -1;

  private record Lease(Author author, int number, long untilMillis) {}

  private final Map<Author, Lease> byAuthor = new HashMap<>();
  private final TreeSet<Lease> byEnd =
      new TreeSet<>(Comparator.comparingLong(Lease::untilMillis).thenComparingInt(Lease::number));
  private final BitSet numbers = new BitSet();
  private final Map<String, Integer> nameCountByUser = new HashMap<>();
  private int nameCount;

  /** The lease that was found last, because a pipeline repeats its author. */
  private @Nullable Lease last;

  /** Loads the table of a state. */
  public AuthorTable(ReadTxn txn) {
    try (Cursor rows = txn.scan(new byte[] {TABLE}, new byte[] {TABLE + 1})) {
      while (rows.next()) {
        ByteBuffer key = rows.key();
        ByteBuffer row = rows.value().slice();
        add(new Lease(decode(row), key.getInt(key.position() + 1), row.getLong(LEASE_OFFSET)));
      }
    }
  }

  /** The author with a number; null if there is none. Any thread, with its own transaction. */
  public static @Nullable Author read(ReadTxn txn, int number) {
    Row row = txn.get(keyOf(number));
    return row == null ? null : decode(row.value().slice());
  }

  /**
   * The number for a revision of an author. If the table has no space for the client name, it is
   * the number of the same user with an unknown name. The caller must commit the transaction.
   */
  public int numberOf(Author author, WriteTxn txn, long stampMillis, long retentionMillis) {
    Lease former = last != null && last.author().equals(author) ? last : byAuthor.get(author);
    last = former;
    if (former != null && former.untilMillis() >= stampMillis) {
      return former.number();
    }
    if (former != null) {
      remove(former);
    } else if (author.isNamed() && !hasSpaceForNameOf(author.user())) {
      return numberOf(new Author(author.user(), null), txn, stampMillis, retentionMillis);
    } else if (size() == MAX_AUTHORS) {
      return Past.NO_AUTHOR;
    }
    int number = former == null ? numbers.nextClearBit(Past.NO_AUTHOR + 1) : former.number();
    long leaseMillis = Math.min(MAX_LEASE_MILLIS, retentionMillis / LEASES_PER_RETENTION);
    Lease lease = new Lease(author, number, stampMillis + leaseMillis);
    txn.put(keyOf(number), encode(lease));
    add(lease);
    return number;
  }

  /**
   * A user gets a name only while it has fewer than are still free. So a service that names each
   * connection differently takes at most half of the table, and does not hide the other users'
   * names.
   */
  private boolean hasSpaceForNameOf(String user) {
    return nameCountByUser.getOrDefault(user, 0) < MAX_NAMES - nameCount;
  }

  public int size() {
    return byAuthor.size();
  }

  /** Whether {@link #sweep} would delete an author. */
  public boolean hasUnused(Past past) {
    return size() > 0 && byEnd.first().untilMillis() < oldestChangeMillis(past);
  }

  /** Deletes authors that no readable change refers to. The caller must commit the transaction. */
  public void sweep(WriteTxn txn, Past past, int maxRows) {
    long oldestMillis = size() == 0 ? 0 : oldestChangeMillis(past);
    for (int i = 0; i < maxRows && size() > 0 && byEnd.first().untilMillis() < oldestMillis; i++) {
      Lease unused = byEnd.first();
      txn.delete(keyOf(unused.number()));
      remove(unused);
    }
  }

  private static long oldestChangeMillis(Past past) {
    try (Past.Changes changes = past.changes(past.horizon(), Long.MAX_VALUE)) {
      return changes.next() ? past.stampOf(changes.revision()) : Long.MAX_VALUE;
    }
  }

  private void add(Lease lease) {
    byAuthor.put(lease.author(), lease);
    byEnd.add(lease);
    numbers.set(lease.number());
    countName(lease.author(), 1);
  }

  private void remove(Lease lease) {
    last = null;
    byAuthor.remove(lease.author());
    byEnd.remove(lease);
    numbers.clear(lease.number());
    countName(lease.author(), -1);
  }

  private void countName(Author author, int more) {
    if (author.isNamed()) {
      nameCount += more;
      nameCountByUser.merge(author.user(), more, (a, b) -> a + b == 0 ? null : a + b);
    }
  }

  private static byte[] keyOf(int number) {
    return ByteBuffer.allocate(1 + Integer.BYTES).put(TABLE).putInt(number).array();
  }

  private static byte[] encode(Lease lease) {
    String name = lease.author().client();
    byte[] user = lease.author().user().getBytes(UTF_8);
    byte[] client = name == null ? new byte[0] : name.getBytes(ISO_8859_1);
    return ByteBuffer.allocate(NAMES_OFFSET + 2 * Short.BYTES + user.length + client.length)
        .put(FORMAT)
        .putLong(lease.untilMillis())
        .putShort((short) user.length)
        .put(user)
        .putShort((short) (name == null ? UNKNOWN : client.length))
        .put(client)
        .array();
  }

  private static Author decode(ByteBuffer row) {
    byte[] user = new byte[row.position(NAMES_OFFSET).getShort()];
    boolean isKnown = row.get(user).getShort() != UNKNOWN;
    byte[] client = new byte[row.remaining()];
    row.get(client);
    return new Author(
        new String(user, UTF_8).intern(), // Thousands of authors may share a long user name.
        isKnown ? new String(client, ISO_8859_1) : null);
  }
}
