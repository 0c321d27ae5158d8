package heartwood.engine.types.hash;

import static java.util.Objects.requireNonNull;

import heartwood.engine.keyspace.FieldExpiries;
import heartwood.engine.keyspace.KeyEntry;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.PackedElements;
import heartwood.engine.keyspace.collection.MemberScan;
import heartwood.engine.keyspace.collection.MemberValue;
import heartwood.engine.keyspace.collection.PackedLayout;
import heartwood.engine.keyspace.collection.SizeSample;
import heartwood.storage.Row;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A hash. A small one without field expiries is packed ({@link PackedLayout}), with its fields in
 * the order of insertion. Any other has one row per field under an object id, in the order of the
 * fields' hashes. Confined to the thread of its keyspace, valid within one command.
 *
 * <pre>
 *   field row   03 │ object id 8 │ 02 │ hash 8 │ field …   →
 *
 *   offset  bytes
 *   0       1      format 1 (high four bits) │ flags (low four bits): 1 expiry, 2 full field,
 *                  4 {@link PackedLayout#IS_CARRIED}
 *   1       8      expiry: milliseconds since 1970
 *           4      length of the full field
 *           n      the full field, when the raw key holds only its hash
 *           rest   the value
 * </pre>
 *
 * A field whose expiry is at or before the stamp does not exist for commands. Its row stays until a
 * write replaces it or a sweep deletes it.
 */
public final class HashValue extends MemberValue<HashValue.Visitor> {
  /** What {@link #expiry} returns for a field that does not exist. */
  public static final long NO_FIELD = -1;

  /** The latest expiry of a field. Redis stores it in 48 bits and reserves two of them. */
  public static final long MAX_EXPIRY = (1L << 46) - 1;

  private static final int FORMAT = 1 << 4;
  private static final int HAS_FULL_FIELD = 2;

  /** Redis' hash-max-listpack-entries and hash-max-listpack-value. */
  private static final int MAX_LISTPACK_ENTRIES = 512;

  private static final int MAX_LISTPACK_BYTES = 64;

  /** Receives the fields of a walk; the value is valid during the call. */
  @FunctionalInterface
  public interface Visitor {
    void field(byte[] field, ByteBuffer value);
  }

  private final FieldExpiries expiries;

  private HashValue(Keyspace keyspace, KeyEntry entry) {
    super(keyspace, entry, KeyLayout.FIELD);
    this.expiries = new FieldExpiries(keyspace, entry);
  }

  /** The hash under a key, or an empty handle; throws WRONGTYPE. */
  public static HashValue open(Keyspace keyspace, byte[] key) {
    return open(keyspace, keyspace.find(key));
  }

  public static HashValue open(Keyspace keyspace, KeyEntry entry) {
    entry.requireTypeOrAbsent(HashType.HASH);
    return new HashValue(keyspace, entry);
  }

  @Override
  public long size() {
    return entry.size() - expiries.countDue();
  }

  /** The value of a field, or null; a view that is valid until the next write. */
  public @Nullable ByteBuffer get(byte[] field) {
    if (!entry.exists()) {
      return null;
    }
    if (entry.isPacked()) {
      PackedElements fields = entry.packed();
      int position = fields.find(field);
      return position == PackedElements.NONE ? null : fields.value(position);
    }
    byte[] rawKey = rawKey(field);
    ByteBuffer row = row(rawKey, field);
    return row == null || !isVisible(row) ? null : valueOf(row);
  }

  /** When a field expires, {@link KeyEntry#NO_EXPIRY} for never, or {@link #NO_FIELD}. */
  public long expiry(byte[] field) {
    if (!entry.exists()) {
      return NO_FIELD;
    }
    if (entry.isPacked()) {
      return get(field) == null ? NO_FIELD : KeyEntry.NO_EXPIRY;
    }
    ByteBuffer row = row(rawKey(field), field);
    return row == null || !isVisible(row) ? NO_FIELD : FieldExpiries.expiryOf(row);
  }

  /** Sets a field without an expiry, and returns whether it is new. */
  public boolean put(byte[] field, byte[] value) {
    return put(field, value, KeyEntry.NO_EXPIRY, false);
  }

  /** Sets a field and keeps its expiry, and returns whether it is new. */
  public boolean putKeepingExpiry(byte[] field, byte[] value) {
    return put(field, value, KeyEntry.NO_EXPIRY, true);
  }

  /** Sets a field with an expiry in the future, and returns whether it is new. */
  public boolean put(byte[] field, byte[] value, long expiry) {
    return put(field, value, expiry, false);
  }

  private boolean put(byte[] field, byte[] value, long newExpiry, boolean keepsExpiry) {
    onEdit(field);
    if (!entry.exists()) {
      packed.create(HashType.HASH);
    }
    if (entry.isPacked()) {
      PackedElements fields = entry.packed();
      int position = fields.find(field);
      if (newExpiry != KeyEntry.NO_EXPIRY
          || !fields.fits(entry.size(), position, field.length, value.length)) {
        unpack();
      } else if (position == PackedElements.NONE) {
        packed.insert(fields.end(), field, value);
        return true;
      } else {
        packed.replace(position, field, value);
        return false;
      }
    }
    return putRow(field, value, newExpiry, keepsExpiry, 0);
  }

  private void onEdit(byte[] field) {
    if (!keyspace.participants().indexes().isEmpty()) { // Saves an allocation otherwise.
      entry.onEdit(field);
    }
  }

  private void unpack() {
    PackedElements fields = packed.unpack();
    for (int at = fields.first(); at < fields.end(); at = fields.next(at)) {
      putRow(
          fields.name(at),
          fields.copyOfValue(at),
          KeyEntry.NO_EXPIRY,
          false,
          packed.flagsOf(fields, at));
    }
  }

  private boolean putRow(
      byte[] field, byte[] value, long newExpiry, boolean keepsExpiry, int flags) {
    byte[] rawKey = rawKey(field);
    ByteBuffer row = row(rawKey, field);
    long storedExpiry = row == null ? KeyEntry.NO_EXPIRY : FieldExpiries.expiryOf(row);
    boolean wasDue = row != null && !isVisible(row);
    if (row == null) {
      entry.setSize(entry.size() + 1);
    } else if (wasDue) {
      keyspace.writer().countExpiredFields(1);
    }
    long expiry = keepsExpiry && !wasDue ? storedExpiry : newExpiry;
    if (field.length > MAX_LISTPACK_BYTES
        || value.length > MAX_LISTPACK_BYTES
        || entry.size() > MAX_LISTPACK_ENTRIES) {
      entry.setLarge(true);
    }
    keyspace.writer().touch(entry);
    replaceExpiry(rawKey, storedExpiry, expiry);
    byte[] encoded = encode(rawKey, field, value, expiry);
    encoded[0] |= (byte) flags;
    keyspace.writer().putElement(entry, rawKey, encoded);
    return row == null || wasDue;
  }

  private void replaceExpiry(byte[] rawKey, long storedExpiry, long expiry) {
    if (storedExpiry == expiry) {
      return;
    }
    if (storedExpiry != KeyEntry.NO_EXPIRY) {
      expiries.remove(rawKey, storedExpiry);
    }
    if (expiry != KeyEntry.NO_EXPIRY) {
      expiries.add(rawKey, expiry);
    }
  }

  /** Changes the expiry of an existing field to a future time, or to none. */
  public void setExpiry(byte[] field, long expiry) {
    if (entry.isPacked()) {
      put(field, KeyLayout.bytes(requireNonNull(get(field))), expiry);
      return;
    }
    byte[] rawKey = rawKey(field);
    ByteBuffer row = row(rawKey, field);
    if (row == null) {
      throw new IllegalStateException("the field does not exist");
    }
    long storedExpiry = FieldExpiries.expiryOf(row);
    byte[] value = KeyLayout.bytes(valueOf(row));
    entry.onPartialChange();
    keyspace.writer().touch(entry);
    replaceExpiry(rawKey, storedExpiry, expiry);
    keyspace.writer().putElement(entry, rawKey, encode(rawKey, field, value, expiry));
  }

  /**
   * Removes a field, and deletes the key if that was its last field. Returns whether the field
   * existed.
   */
  public boolean remove(byte[] field) {
    onEdit(field);
    if (!entry.exists()) {
      return false;
    }
    if (entry.isPacked()) {
      return packed.remove(field);
    }
    byte[] rawKey = rawKey(field);
    ByteBuffer row = row(rawKey, field);
    if (row == null || !isVisible(row)) {
      return false;
    }
    long storedExpiry = FieldExpiries.expiryOf(row);
    keyspace.writer().touch(entry);
    replaceExpiry(rawKey, storedExpiry, KeyEntry.NO_EXPIRY);
    keyspace.writer().deleteElement(entry, rawKey);
    entry.setSize(entry.size() - 1);
    if (entry.size() == 0) {
      keyspace.writer().removeEmptied(entry);
    }
    return true;
  }

  @Override
  public void forEach(Visitor visitor) {
    keyspace.budget().willVisit(entry.size());
    if (entry.isPacked()) {
      PackedElements fields = entry.packed();
      for (int at = fields.first(); at < fields.end(); at = fields.next(at)) {
        visitor.field(fields.name(at), fields.value(at));
      }
    } else if (entry.exists()) {
      scan().all(each(visitor));
    }
  }

  @Override
  public long estimatedBytes(long samples) {
    SizeSample sample = new SizeSample(SizeSample.ENTRY_BYTES);
    page(
        0,
        Math.min(samples, size()),
        (field, value) -> sample.add(field.length + value.remaining()));
    return sample.scaledTo(size());
  }

  @Override
  public String encoding() {
    if (entry.isLarge()) {
      return "hashtable";
    }
    return entry.mayElementsExpire() ? "listpackex" : "listpack";
  }

  @Override
  protected IntConsumer eachPacked(Visitor visitor) {
    PackedElements fields = entry.packed();
    return position -> visitor.field(fields.name(position), fields.value(position));
  }

  @Override
  protected MemberScan.Visitor each(Visitor visitor) {
    return (rawKey, row) -> visitor.field(fieldOf(rawKey, row), valueOf(row));
  }

  @Override
  protected MemberScan scan() {
    boolean mayExpire = entry.expiringElements() > 0;
    return new MemberScan(
        keyspace,
        entry.objectId(),
        KeyLayout.FIELD,
        mayExpire ? this::isVisible : MemberScan.EVERY);
  }

  /** Whether a field exists at the stamp. */
  private boolean isVisible(ByteBuffer row) {
    long expiry = FieldExpiries.expiryOf(row);
    if (expiry == KeyEntry.NO_EXPIRY) {
      return true;
    }
    if (expiry <= keyspace.clock().expiredUntilMillis()) {
      return false;
    }
    keyspace.clock().dependOn(expiry);
    return true;
  }

  private @Nullable ByteBuffer row(byte[] rawKey, byte[] field) {
    Row row = keyspace.reads().get(rawKey);
    if (row == null) {
      return null;
    }
    ByteBuffer value = row.value();
    if (isHashed(rawKey.length) && !Arrays.equals(fieldOf(ByteBuffer.wrap(rawKey), value), field)) {
      throw new IllegalStateException("two fields with the same SHA-256 prefix");
    }
    return value;
  }

  private static byte[] encode(byte[] rawKey, byte[] field, byte[] value, long expiry) {
    boolean hasExpiry = expiry != KeyEntry.NO_EXPIRY;
    boolean isHashed = isHashed(rawKey.length);
    int valueOffset = 1 + (hasExpiry ? 8 : 0) + (isHashed ? 4 + field.length : 0);
    byte[] row = new byte[valueOffset + value.length];
    row[0] =
        (byte)
            (FORMAT | (hasExpiry ? FieldExpiries.HAS_EXPIRY : 0) | (isHashed ? HAS_FULL_FIELD : 0));
    if (hasExpiry) {
      KeyLayout.putLong(row, 1, expiry);
    }
    if (isHashed) {
      int lengthOffset = hasExpiry ? 9 : 1;
      KeyLayout.putInt(row, lengthOffset, field.length);
      System.arraycopy(field, 0, row, lengthOffset + 4, field.length);
    }
    System.arraycopy(value, 0, row, valueOffset, value.length);
    return row;
  }

  static byte[] fieldOf(ByteBuffer rawKey, ByteBuffer row) {
    if (!isHashed(rawKey.remaining())) {
      return KeyLayout.tail(rawKey, KeyLayout.MEMBER_HEAD);
    }
    int position = afterExpiry(row);
    byte[] field = new byte[row.getInt(position)];
    row.get(position + 4, field);
    return field;
  }

  static ByteBuffer valueOf(ByteBuffer row) {
    int position = afterExpiry(row);
    if ((row.get(row.position()) & HAS_FULL_FIELD) != 0) {
      position += 4 + row.getInt(position);
    }
    return row.slice(position, row.limit() - position);
  }

  private static int afterExpiry(ByteBuffer row) {
    int position = row.position();
    return position + ((row.get(position) & FieldExpiries.HAS_EXPIRY) != 0 ? 9 : 1);
  }
}
