package heartwood.engine.history;

import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights;
import heartwood.storage.Cursor;
import heartwood.storage.ReadTxn;
import heartwood.storage.WriteTxn;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Named moments. A pin holds the horizon back until the pin expires. Pins are part of the state, so
 * they are the same on all nodes. There are only a few, so each lookup reads all of them. Confined
 * to the thread of its keyspace.
 *
 * <p>A <em>hold</em> is a pin that an unfinished undo has set: see {@link UndoHold}. Holds have a
 * limit of their own, so they never take the place of a user's pin.
 *
 * <pre>
 *   01 │ 06 │ name … │ 00   →   format 1 (1 byte) │ revision 8 │ its stamp 8 │ expiry 8
 *                           →   format 2 (1 byte) │ the same 24 │ user 4 │ is administrator 1
 *                           →   format 3 (1 byte) │ the same 29 │ job 8
 * </pre>
 */
public final class Pins {
  public static final int MAX_PINS = 128;
  public static final int MAX_HOLDS = 64;
  public static final int MAX_NAME_BYTES = 64;

  private static final long NO_JOB = 0;

  /**
   * The pin of a user who is not an administrator keeps its moment at most this long beyond
   * history-retention.
   */
  public static final long MAX_EXTRA_MILLIS = 7 * 86_400_000L;

  /** How long the pins of a restore last. */
  public static final long RESTORE_MILLIS = 7 * 86_400_000L;

  private static final byte FORMAT = 1;
  private static final byte FORMAT_WITH_OWNER = 2;
  private static final byte FORMAT_OF_HOLD = 3;

  /**
   * @param user as {@link Rights#user} gives it
   * @param isAdmin whether the user was an administrator when it made the pin
   */
  public record Owner(int user, boolean isAdmin) {
    /**
     * The owner of {@code #restored-history}, with a number that no user has. Its pin is ignored
     * when a disk or max-data-bytes needs the space.
     */
    public static final Owner RESTORE = new Owner(-2, false);
  }

  /**
   * @param name printable ASCII without spaces
   * @param stampMillis the time of the revision
   * @param expiry when the pin expires, in log time. Each of the {@link TimeGaps} moves it
   * @param owner null if the pin belongs to the administrators
   * @param job for a hold, the id of the last job of its undo. A hold always has an owner
   */
  public record Pin(
      String name, long revision, long stampMillis, long expiry, @Nullable Owner owner, long job) {
    /** A user's pin, which is not the hold of an undo. */
    public Pin(String name, long revision, long stampMillis, long expiry, @Nullable Owner owner) {
      this(name, revision, stampMillis, expiry, owner, NO_JOB);
    }

    public boolean isHold() {
      return job != NO_JOB;
    }

    public boolean isOwnedBy(int user) {
      return owner != null && owner.user() == user;
    }

    /** Whether the pin keeps the history that a restore has brought along. */
    public boolean isOfRestore() {
      return Owner.RESTORE.equals(owner);
    }

    /** Whether the pin keeps its moment regardless of history-retention and history-max-bytes. */
    public boolean isUnbounded() {
      return owner == null || owner.isAdmin() || isHold();
    }
  }

  private final Keyspace keyspace;

  public Pins(Keyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** The pins and holds that have not expired, ordered by name. */
  public List<Pin> all() {
    return all(keyspace.reads(), keyspace.context().stampMillis());
  }

  /** Like {@link #all()}, but without the holds. */
  public List<Pin> ofUsers() {
    return all().stream().filter(pin -> !pin.isHold()).toList();
  }

  /** The pin with a name, or null if there is none or it has expired. */
  public @Nullable Pin find(String name) {
    for (Pin pin : all()) {
      if (pin.name().equals(name)) {
        return pin;
      }
    }
    return null;
  }

  /** Writes a pin and replaces any pin of the same name; returns false if there are too many. */
  public boolean put(Pin pin) {
    long others =
        all().stream()
            .filter(each -> each.isHold() == pin.isHold() && !each.name().equals(pin.name()))
            .count();
    if (others >= (pin.isHold() ? MAX_HOLDS : MAX_PINS)) {
      return false;
    }
    removeExpired();
    write(pin);
    return true;
  }

  /** Adds the length of a gap to each pin and hold that was alive when the gap began. */
  public void extendOver(TimeGaps.Gap gap) {
    long lastRevision = keyspace.history().past().revisionAt(gap.toMillis() - 1);
    for (Pin pin : all(keyspace.reads(), gap.fromMillis())) {
      if (Objects.requireNonNull(keyspace.reads().get(rawKey(pin.name()))).born() <= lastRevision) {
        long expiry = pin.expiry() + gap.lengthMillis();
        if (pin.owner() == null || pin.isOfRestore()) {
          // A restore counts from its clock, so its pins already include the age of the backup.
          expiry = Math.min(expiry, Math.max(pin.expiry(), gap.toMillis() + RESTORE_MILLIS));
        }
        write(
            new Pin(pin.name(), pin.revision(), pin.stampMillis(), expiry, pin.owner(), pin.job()));
      }
    }
  }

  private void write(Pin pin) {
    Owner owner = pin.owner();
    ByteBuffer row = ByteBuffer.allocate(owner == null ? 25 : pin.isHold() ? 38 : 30);
    row.put(owner == null ? FORMAT : pin.isHold() ? FORMAT_OF_HOLD : FORMAT_WITH_OWNER);
    row.putLong(pin.revision()).putLong(pin.stampMillis()).putLong(pin.expiry());
    if (owner != null) {
      row.putInt(owner.user()).put((byte) (owner.isAdmin() ? 1 : 0));
    }
    if (pin.isHold()) {
      row.putLong(pin.job());
    }
    keyspace.writer().rows().putRow(rawKey(pin.name()), row.array());
  }

  /** Removes a pin and returns whether it existed. */
  public boolean remove(String name) {
    boolean isThere = find(name) != null;
    if (isThere) {
      keyspace.writer().rows().deleteRow(rawKey(name));
    }
    return isThere;
  }

  public void removeExpired() {
    for (Pin pin : all(keyspace.reads(), Long.MIN_VALUE)) {
      if (pin.expiry() <= keyspace.context().stampMillis()) {
        keyspace.writer().rows().deleteRow(rawKey(pin.name()));
      }
    }
  }

  /** The pins and holds that have not expired at this time. */
  public static List<Pin> all(ReadTxn txn, long stampMillis) {
    List<Pin> pins = new ArrayList<>();
    byte[] from = KeyLayout.metaKey(KeyLayout.META_PIN);
    try (Cursor cursor = txn.scan(from, KeyLayout.after(from))) {
      while (cursor.next()) {
        Pin pin = decode(cursor.key(), cursor.value());
        if (pin.expiry() > stampMillis) {
          pins.add(pin);
        }
      }
    }
    return pins;
  }

  /** The holds that have not expired at this time, the oldest moment first. */
  public static List<Pin> holds(ReadTxn txn, long stampMillis) {
    return all(txn, stampMillis).stream()
        .filter(Pin::isHold)
        .sorted(Comparator.comparingLong(Pin::revision))
        .toList();
  }

  /** Removes the holds of the oldest held moment. */
  public static void removeOldestHolds(WriteTxn txn, long stampMillis) {
    List<Pin> holds = holds(txn, stampMillis);
    holds.stream()
        .filter(hold -> hold.revision() == holds.get(0).revision())
        .forEach(hold -> txn.delete(rawKey(hold.name())));
  }

  private static Pin decode(ByteBuffer rawKey, ByteBuffer row) {
    int position = row.position();
    byte format = row.get(position);
    if (format < FORMAT || format > FORMAT_OF_HOLD) {
      throw new IllegalStateException("format of a pin's row: " + format);
    }
    byte[] name = new byte[rawKey.remaining() - 3];
    rawKey.get(rawKey.position() + 2, name);
    return new Pin(
        new String(name, StandardCharsets.US_ASCII),
        row.getLong(position + 1),
        row.getLong(position + 9),
        row.getLong(position + 17),
        format == FORMAT ? null : new Owner(row.getInt(position + 25), row.get(position + 29) == 1),
        format == FORMAT_OF_HOLD ? row.getLong(position + 30) : NO_JOB);
  }

  private static byte[] rawKey(String name) {
    byte[] bytes = name.getBytes(StandardCharsets.US_ASCII);
    byte[] raw = new byte[bytes.length + 3];
    raw[0] = KeyLayout.META;
    raw[1] = KeyLayout.META_PIN;
    System.arraycopy(bytes, 0, raw, 2, bytes.length);
    return raw;
  }
}
