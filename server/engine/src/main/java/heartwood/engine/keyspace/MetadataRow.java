package heartwood.engine.keyspace;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The format of a metadata row, which stores everything about a key except its elements. Stateless.
 *
 * <p>All numbers are big endian. Fields whose flag is not set are left out:
 *
 * <pre>
 *   offset  bytes
 *   0       1      format 1, or 2 with commands (high four bits) │ type (low four bits)
 *   1       1      flags: 01 expiry, 02 object, 04 full key, 08 large encoding,
 *                         10 elements may expire, 20 moved, 40 packed, 80 footprint
 *   2       8      expiry: milliseconds since 1970
 *           8      object id
 *           8      size: bytes of a string, elements of any other type, expired ones included
 *           8      number of elements that expire, expired ones included
 *           8      the first of their expiries, or 0
 *           8      the last of their expiries, or 0
 *           4      length of the full key
 *           n      the full key, when the raw key holds only its hash
 *           1      length of the commands
 *           n      what the row's revision ran on the key: see {@code CommandRecord}
 *           1      length of the footprint
 *           n      where the row's revision wrote in the object: see {@link Footprints}
 *           rest   payload: a string without an object; {@link PackedElements} if the value is
 *                  packed; else the type's own details
 * </pre>
 *
 * <p>"Large encoding" is used only by OBJECT ENCODING. It means that Redis would have switched from
 * the compact encoding to the large one, and Redis never switches back (raw instead of embstr,
 * hashtable instead of listpack). "Elements may expire" also stays set, for the same reason
 * (listpackex).
 *
 * <p>"Moved": RENAME brought the object to a name that is excluded from history, and some moment
 * may show it under another name.
 *
 * <p>"Packed", from cluster version 3 on: the object has no rows, see {@link PackedElements}.
 */
public final class MetadataRow {
  private static final int FORMAT = 1 << 4;

  /** From cluster version 12. No flag was left for it. */
  private static final int FORMAT_WITH_COMMANDS = 2 << 4;

  private static final int HAS_EXPIRY = 0x01;
  private static final int HAS_OBJECT = 0x02;
  private static final int HAS_FULL_KEY = 0x04;
  private static final int IS_LARGE = 0x08;
  private static final int MAY_ELEMENTS_EXPIRE = 0x10;
  private static final int IS_MOVED = 0x20;
  private static final int IS_PACKED = 0x40;
  private static final int HAS_FOOTPRINT = 0x80;

  private static final int HEAD_BYTES = 2;
  private static final int OBJECT_BYTES = 16;
  private static final int ELEMENT_EXPIRIES_BYTES = 24;

  private MetadataRow() {}

  /** Encodes an entry's row, and leaves room for the payload at the end. */
  static byte[] encodeHead(
      KeyEntry entry, byte @Nullable [] commands, byte @Nullable [] footprint) {
    boolean isHashed = KeyLayout.isHashed(entry.rawKey.length, KeyLayout.DIRECTORY_HEAD);
    int flags =
        (entry.expiry() != KeyEntry.NO_EXPIRY ? HAS_EXPIRY : 0)
            | (entry.hasObject() ? HAS_OBJECT : 0)
            | (isHashed ? HAS_FULL_KEY : 0)
            | (entry.isLarge() ? IS_LARGE : 0)
            | (entry.mayElementsExpire() ? MAY_ELEMENTS_EXPIRE : 0)
            | (entry.isMoved() ? IS_MOVED : 0)
            | (entry.isPacked() ? IS_PACKED : 0)
            | (footprint != null ? HAS_FOOTPRINT : 0);
    int position = fullKeyOffset(flags);
    int keyBytes = isHashed ? 4 + entry.key.length : 0;
    int footprintBytes = footprint == null ? 0 : 1 + footprint.length;
    int footprintAt = position + keyBytes + (commands == null ? 0 : 1 + commands.length);
    byte[] row = new byte[footprintAt + footprintBytes + entry.payloadLength()];
    row[0] =
        (byte) ((commands == null ? FORMAT : FORMAT_WITH_COMMANDS) | entry.requireType().code());
    row[1] = (byte) flags;
    if (entry.expiry() != KeyEntry.NO_EXPIRY) {
      KeyLayout.putLong(row, HEAD_BYTES, entry.expiry());
    }
    if (entry.hasObject()) {
      int object = objectOffset(flags);
      KeyLayout.putLong(row, object, entry.objectId());
      KeyLayout.putLong(row, object + 8, entry.size());
    }
    if (entry.mayElementsExpire()) {
      int expiries = elementExpiriesOffset(flags);
      KeyLayout.putLong(row, expiries, entry.expiringElements());
      KeyLayout.putLong(row, expiries + 8, entry.firstElementExpiry());
      KeyLayout.putLong(row, expiries + 16, entry.lastElementExpiry());
    }
    if (isHashed) {
      KeyLayout.putInt(row, position, entry.key.length);
      System.arraycopy(entry.key, 0, row, position + 4, entry.key.length);
    }
    putWithLength(commands, row, position + keyBytes);
    putWithLength(footprint, row, footprintAt);
    return row;
  }

  private static void putWithLength(byte @Nullable [] bytes, byte[] row, int offset) {
    if (bytes != null) {
      row[offset] = (byte) bytes.length;
      System.arraycopy(bytes, 0, row, offset + 1, bytes.length);
    }
  }

  private static int objectOffset(int flags) {
    return HEAD_BYTES + ((flags & HAS_EXPIRY) != 0 ? 8 : 0);
  }

  private static int elementExpiriesOffset(int flags) {
    return objectOffset(flags) + ((flags & HAS_OBJECT) != 0 ? OBJECT_BYTES : 0);
  }

  private static int fullKeyOffset(int flags) {
    return elementExpiriesOffset(flags)
        + ((flags & MAY_ELEMENTS_EXPIRE) != 0 ? ELEMENT_EXPIRIES_BYTES : 0);
  }

  private static int flags(ByteBuffer row) {
    return row.get(row.position() + 1);
  }

  static void requireFormat(ByteBuffer row) {
    int head = row.get(row.position());
    if ((head & 0xf0) != FORMAT && !hasCommands(row)) {
      throw new IllegalStateException("format of a metadata row: " + (head >> 4 & 0xf));
    }
  }

  static int typeCodeOf(ByteBuffer row) {
    return row.get(row.position()) & 0xf;
  }

  /** The client's key of a row: from the raw key, or from the row if the raw key is hashed. */
  public static byte[] keyOf(ByteBuffer rawKey, ByteBuffer row) {
    if (!KeyLayout.isHashed(rawKey.remaining(), KeyLayout.DIRECTORY_HEAD)) {
      return KeyLayout.tail(rawKey, KeyLayout.DIRECTORY_HEAD);
    }
    int position = row.position() + fullKeyOffset(flags(row));
    byte[] key = new byte[row.getInt(position)];
    row.get(position + 4, key);
    return key;
  }

  /** Whether a row belongs to this key, and not to another key with the same raw key. */
  static boolean isOf(byte[] key, ByteBuffer row) {
    int flags = flags(row);
    if ((flags & HAS_FULL_KEY) == 0) {
      return true;
    }
    int position = row.position() + fullKeyOffset(flags);
    byte[] stored = new byte[row.getInt(position)];
    row.get(position + 4, stored);
    return Arrays.equals(stored, key);
  }

  /** The key's own expiry, or {@link KeyEntry#NO_EXPIRY}. */
  public static long expiryOf(ByteBuffer row) {
    boolean hasExpiry = (flags(row) & HAS_EXPIRY) != 0;
    return hasExpiry ? row.getLong(row.position() + HEAD_BYTES) : KeyEntry.NO_EXPIRY;
  }

  /** {@link KeyEntry#goneAt} of a row. */
  public static long goneAtOf(ByteBuffer row) {
    long expiry = expiryOf(row);
    if (!mayElementsExpire(row)) {
      return expiry;
    }
    return KeyEntry.goneAt(expiry, sizeOf(row), expiringElementsOf(row), lastElementExpiryOf(row));
  }

  /** The time under which EXPIRY or FIELDS lists a row, or {@link KeyEntry#NO_EXPIRY}. */
  static long timeIn(byte table, ByteBuffer row) {
    if (table == KeyLayout.EXPIRY) {
      return goneAtOf(row);
    }
    return mayElementsExpire(row) ? firstElementExpiryOf(row) : KeyEntry.NO_EXPIRY;
  }

  public static long objectIdOf(ByteBuffer row) {
    int flags = flags(row);
    boolean hasObject = (flags & HAS_OBJECT) != 0;
    return hasObject ? row.getLong(row.position() + objectOffset(flags)) : KeyEntry.NO_OBJECT;
  }

  /** The size of a value that has an object. */
  static long sizeOf(ByteBuffer row) {
    return row.getLong(row.position() + objectOffset(flags(row)) + 8);
  }

  static boolean isLarge(ByteBuffer row) {
    return (flags(row) & IS_LARGE) != 0;
  }

  static boolean isMoved(ByteBuffer row) {
    return (flags(row) & IS_MOVED) != 0;
  }

  public static boolean isPacked(ByteBuffer row) {
    return (flags(row) & IS_PACKED) != 0;
  }

  /** A copy of the elements of a packed value. */
  public static PackedElements packedOf(ByteBuffer row) {
    int position = payloadPosition(row);
    byte[] payload = KeyLayout.bytes(row.slice(position, row.limit() - position));
    return new PackedElements(payload, 0, payload.length);
  }

  /** Whether the row stores the number of expiring elements and their first and last expiry. */
  static boolean mayElementsExpire(ByteBuffer row) {
    return (flags(row) & MAY_ELEMENTS_EXPIRE) != 0;
  }

  static long expiringElementsOf(ByteBuffer row) {
    return row.getLong(row.position() + elementExpiriesOffset(flags(row)));
  }

  static long firstElementExpiryOf(ByteBuffer row) {
    return row.getLong(row.position() + elementExpiriesOffset(flags(row)) + 8);
  }

  static long lastElementExpiryOf(ByteBuffer row) {
    return row.getLong(row.position() + elementExpiriesOffset(flags(row)) + 16);
  }

  /** A view of the payload. */
  public static ByteBuffer payloadOf(ByteBuffer row) {
    int position = payloadPosition(row);
    return row.slice(position, row.limit() - position);
  }

  /** The position in the buffer where the payload begins; it ends with the row. */
  static int payloadPosition(ByteBuffer row) {
    int position = footprintPosition(row);
    return (flags(row) & HAS_FOOTPRINT) == 0 ? position : position + 1 + (row.get(position) & 0xff);
  }

  static @Nullable ByteBuffer footprintOf(ByteBuffer row) {
    int from = footprintPosition(row) + 1;
    return (flags(row) & HAS_FOOTPRINT) == 0 ? null : row.slice(from, payloadPosition(row) - from);
  }

  private static int footprintPosition(ByteBuffer row) {
    int position = commandsPosition(row);
    return hasCommands(row) ? position + 1 + (row.get(position) & 0xff) : position;
  }

  /** A view of the record of the revision's commands; null if it has none. */
  public static @Nullable ByteBuffer commandsOf(ByteBuffer row) {
    int from = commandsPosition(row) + 1;
    return hasCommands(row) ? row.slice(from, footprintPosition(row) - from) : null;
  }

  private static boolean hasCommands(ByteBuffer row) {
    return (row.get(row.position()) & 0xf0) == FORMAT_WITH_COMMANDS;
  }

  private static int commandsPosition(ByteBuffer row) {
    int flags = flags(row);
    int position = row.position() + fullKeyOffset(flags);
    return (flags & HAS_FULL_KEY) == 0 ? position : position + 4 + row.getInt(position);
  }
}
