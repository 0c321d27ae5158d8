package heartwood.engine.keyspace;

import heartwood.engine.keyspace.name.SipHash;
import heartwood.engine.keyspace.name.Slots;
import heartwood.storage.RowKinds;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.Arrays;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The raw keys of all rows. Holds only the secret of the hash. Confined to the thread of its
 * keyspace.
 *
 * <p>All numbers are unsigned and big endian. The first byte says which table a row is in; tables
 * from 40 on have no history; 00 and 80 to FF belong to the store. A namespace stands for a
 * database: see {@link Namespaces}.
 *
 * <pre>
 *   META       01 │ kind 1 │ …
 *              01 │ 01                                         the cluster: secret, databases
 *              01 │ 02 │ database 4                            → namespace
 *              01 │ 03 │ namespace 4                           → counts of keys
 *              01 │ 05                                         → next namespace
 *              01 │ 06 │ name … │ 00                           → a pinned moment, see Pins
 *              01 │ 07                                         → see HistorySettings
 *              01 │ 08                                         → see Exclusions
 *              01 │ 09                                         → see NotificationFlags
 *              01 │ 0A                                         → see CacheSettings
 *              01 │ 10                                         → see SharedLimit
 *              01 │ 19                                         → see SharedLimit
 *              01 │ 1A                                         → see DataTraits
 *              01 │ 1B                                         → see ImportMode
 *              01 │ 1C or 1D │ namespace 4 │ name …            → an index or alias, see Catalog
 *              01 │ 2A                                         → see EarlierUndos
 *              01 │ 2B                                         → see ClockOffset
 *              01 │ 2C                                         → see PatchRecord
 *              01 │ 40…                                        not used by the keyspace
 *   DIRECTORY  02 │ namespace 4 │ slot 2 │ hash 8 │ key …      → see MetadataRow
 *   ELEMENT    03 │ object id 8 │ kind 1 │ …                   → a part of a value
 *              … │ 02 │ hash 8 │ field …                       a field, which may expire
 *              … │ 03 │ expiry 8 │ hash 8 │ field …            a field's expiry → format 1
 *              … │ any other kind │ …                          see the value's type
 *   EXPIRY     04 │ namespace 4 │ expiry 8 │ slot 2 │ hash 8 │ key …     → format 1, or 1 │ 1
 *   SHORT      05 │ …                                          no row, see ShortKeys
 *   FIELDS     06 │ namespace 4 │ expiry 8 │ slot 2 │ hash 8 │ key …     → format 1
 *   DEAD       41 │ revision 8 │ kind 1 │ id 8                 → format 1; kind 1 object, 2 namespace
 *                                                              kind 3: format 1 │ FLOOR without 43
 *                                                              kind 4: see Footprints; 5: an index
 *                                                              kind 6: an object's unlinked ranges
 *                                                              kind 7: see FlushSweep; 8: UncountedRows
 *                                                              kind 9: see CommandRecord
 *   COUNTER    42 │ 01                                         → next object id
 *              42 │ 02                                         → number of floors
 *              42 │ 03                                         → the budget, see RevisionMeter
 *              42 │ 04                                         → the term of a cut, see EntrySteps
 *              42 │ 05                                         → see ScriptClock
 *              42 │ 10 or 11 │ number 2                        → see RecentCreations
 *              42 │ 20 │ slot 2                                → see PurgedSlots
 *              42 │ 30, 31 or 32 │ …                           → see GarbageSize
 *              42 │ 33                                         → see HistoryFactor
 *              42 │ 34                                         → see DiskLimit
 *              42 │ 35 │ namespace 4                           → see FreedKeys
 *              42 │ 36                                         → see TimeGaps
 *   FLOOR      43 │ metadata key …, or 03 │ object id 8        → see Floor
 *   SCRIPT     44 │ 01 │ SHA-1 20                              → see ScriptBodies
 *              44 │ 02 │ place 4                               → see ScriptPlaces
 *              44 │ 03                                         → next place 4
 *              44 │ 04 or 05 │ name … │ 00                     → see FunctionLibraries
 *              44 │ 06                                         → count of SCRIPT FLUSH 8
 *   JOB        45 │ 01 │ id 8                                  → see Job
 *              45 │ 02 │ id 8 │ part 4
 *              45 │ 02 │ id 8 │ 7F or above │ …                → see ElementJournals
 *   USER       46 │ …                                          → see UserRows
 *   ONCE       47 or 48 │ …                                    → see OnceTokens
 *   AUTHOR     49 │ number 4                                   → see AuthorTable
 *   INDEX      4A │ index id 8 │ …                             → see IndexLayout
 *   SUBSCRIBER 4C │ …                                          → see SubscriberTable
 *   UNLINKED   4D │ object id 8 │ revision 8 │ …               → see UnlinkedRanges
 * </pre>
 *
 * <p>EXPIRY lists a key under the time at which it will be gone. This is its own expiry or, with
 * the value 1 │ 1, that of its last field. FIELDS lists a hash under the first expiry of its
 * fields.
 *
 * <p>Bytes from the client at the end of a raw key ("key …") are escaped and terminated. So no raw
 * key is the beginning of another, and the order of the bytes is kept:
 *
 * <pre>
 *   whole    the bytes, each 00 as 00 FF │ 00 00
 *   hashed   the first 400 escaped bytes │ 00 01 │ first 16 bytes of SHA-256 of all
 * </pre>
 *
 * The byte after the last 00 tells which form it is. Up to 400 escaped bytes are stored whole. A
 * hashed key, whose cut never separates 00 from FF, sorts correctly except among keys that share
 * its first 400 bytes. The row's value then has the full bytes, and every lookup compares them. A
 * raw key has at most 445 bytes (a floor's), so a store can add some bytes and stay within LMDB's
 * 511.
 */
public final class KeyLayout {
  public static final byte META = 1;
  public static final byte DIRECTORY = 2;
  public static final byte ELEMENT = 3;
  public static final byte EXPIRY = 4;
  static final byte SHORT = 5;
  public static final byte FIELDS = 6;
  public static final byte DEAD = 0x41;
  static final byte COUNTER = 0x42;
  static final byte FLOOR = 0x43;
  public static final byte SCRIPT = 0x44;
  public static final byte JOB = 0x45;
  public static final byte USER = 0x46;
  public static final byte ONCE_TOKEN = 0x47;
  public static final byte ONCE_REPLY = 0x48;
  public static final byte INDEX = 0x4A;
  public static final byte SUBSCRIBER = 0x4C;
  static final byte UNLINKED = 0x4D;

  private static final byte FIRST_WITHOUT_PAST = 0x40;

  // The kinds 07, 09, 0A, 10, 19 and 1A are in SettingRow.
  static final byte META_CLUSTER = 1;
  public static final byte META_DATABASE = 2;
  static final byte META_COUNTS = 3;
  static final byte META_NEXT_NAMESPACE = 5;
  public static final byte META_PIN = 6;

  static final byte META_EXCLUSIONS = 8;
  static final byte META_IMPORT = 0x1B;
  public static final byte META_INDEX = 0x1C;
  public static final byte META_ALIAS = 0x1D;
  public static final byte META_UNDO = 0x2A;
  static final byte META_CLOCK_OFFSET = 0x2B;
  public static final byte META_PATCH = 0x2C;

  static final byte COUNTER_NEXT_OBJECT = 1;
  static final byte COUNTER_FLOORS = 2;
  static final byte COUNTER_BUDGET = 3;
  static final byte COUNTER_SCRIPT_TIME = 5;
  static final byte COUNTER_CREATIONS = 0x10;
  static final byte COUNTER_SWAPS = 0x11;
  static final byte COUNTER_PURGES = 0x20;
  static final byte COUNTER_GARBAGE_SUM = 0x30;
  static final byte COUNTER_GARBAGE_PLACE = 0x31;
  static final byte COUNTER_GARBAGE_ITEM = 0x32;
  private static final byte COUNTER_HISTORY_FACTOR = 0x33;
  private static final byte COUNTER_DISK_LIMIT = 0x34;
  static final byte COUNTER_FREED_KEYS = 0x35;
  private static final byte COUNTER_TIME_GAPS = 0x36;

  /** The kinds of the rows of {@link FieldExpiries}. No type may use them for anything else. */
  public static final byte FIELD = 2;

  static final byte FIELD_EXPIRY = 3;

  static final byte SCRIPT_BODY = 1;
  static final byte SCRIPT_PLACE = 2;
  public static final byte SCRIPT_NEXT_PLACE = 3;
  public static final byte FUNCTION_LIBRARY = 4;
  public static final byte FUNCTION_NAME = 5;
  static final byte SCRIPT_FLUSH_COUNT = 6;

  public static final byte JOB_HEAD = 1;
  public static final byte JOB_PART = 2;

  public static final byte DEAD_OBJECT = 1;
  public static final byte DEAD_NAMESPACE = 2;
  static final byte DEAD_FLOOR = 3;
  static final byte DEAD_FOOTPRINT = 4;
  static final byte DEAD_INDEX = 5;
  static final byte DEAD_RANGES = 6;
  static final byte DEAD_EXCLUDED = 7;
  static final byte DEAD_UNCOUNTED = 8;
  public static final byte DEAD_COMMANDS = 9;

  /** Bytes before the key in a metadata row, and before the member in a hashed element. */
  public static final int DIRECTORY_HEAD = 15;

  public static final int ELEMENT_HEAD = 10;
  public static final int MEMBER_HEAD = 18;

  /** The most escaped bytes that a raw key holds whole. */
  public static final int MAX_WHOLE_BYTES = 400;

  private static final byte WHOLE = 0;
  private static final byte HASHED = 1;
  private static final int END_BYTES = 2;
  private static final int DIGEST_BYTES = 16;

  private static final VarHandle LONG =
      MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.BIG_ENDIAN);
  private static final VarHandle INT =
      MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.BIG_ENDIAN);

  /**
   * What the store must know about these rows. DIFF and HISTORY read the changes of the listed
   * tables.
   */
  static final RowKinds KINDS =
      new RowKinds() {
        @Override
        public boolean hasPast(byte[] key) {
          return key[0] < FIRST_WITHOUT_PAST;
        }

        @Override
        public boolean isListed(byte[] key) {
          return key[0] == DIRECTORY || (key[0] == META && key[1] == META_DATABASE);
        }

        @Override
        public byte[] shorten(byte[] key) {
          return ShortKeys.shorten(key);
        }

        @Override
        public UnaryOperator<ByteBuffer> expander(Function<byte[], @Nullable ByteBuffer> rows) {
          return new ShortKeys(rows)::expand;
        }

        @Override
        public boolean isInDigest(byte[] key) {
          return key[0] != ONCE_REPLY;
        }

        @Override
        public byte rising() {
          return ELEMENT; // Object ids only rise.
        }

        @Override
        public byte floors() {
          return FLOOR;
        }

        @Override
        public long urgentFloorOf(ByteBuffer value) {
          return Floor.of(value).purgedRevision();
        }

        @Override
        public long floorOf(ByteBuffer value) {
          return Floor.of(value).revision();
        }
      };

  private final SipHash sipHash;

  KeyLayout(byte[] secret) {
    this.sipHash = new SipHash(secret);
  }

  public byte[] metadataKey(int namespace, byte[] key) {
    byte[] raw = new byte[DIRECTORY_HEAD + tailLength(key)];
    putDirectoryHead(raw, namespace, Slots.slotOf(key), sipHash.hash(key));
    putTail(raw, DIRECTORY_HEAD, key);
    return raw;
  }

  /** The position of a hash within a slot, where a scan can start or end. */
  public static byte[] directoryPosition(int namespace, int slot, long hash) {
    byte[] raw = new byte[DIRECTORY_HEAD];
    putDirectoryHead(raw, namespace, slot, hash);
    return raw;
  }

  private static void putDirectoryHead(byte[] raw, int namespace, int slot, long hash) {
    raw[0] = DIRECTORY;
    putInt(raw, 1, namespace);
    raw[5] = (byte) (slot >>> 8);
    raw[6] = (byte) slot;
    putLong(raw, 7, hash);
  }

  /** The row that lists a key under a time, in EXPIRY or FIELDS. */
  static byte[] expiryKey(byte table, byte[] metadataKey, long expiry) {
    byte[] raw = new byte[metadataKey.length + 8];
    raw[0] = table;
    System.arraycopy(metadataKey, 1, raw, 1, 4);
    putLong(raw, 5, expiry);
    System.arraycopy(metadataKey, 5, raw, 13, metadataKey.length - 5);
    return raw;
  }

  /** The key of the metadata row that a row of EXPIRY or FIELDS refers to. */
  public static byte[] metadataKeyOf(ByteBuffer expiryKey) {
    byte[] raw = new byte[expiryKey.remaining() - 8];
    int start = expiryKey.position();
    raw[0] = DIRECTORY;
    expiryKey.get(start + 1, raw, 1, 4);
    expiryKey.get(start + 13, raw, 5, raw.length - 5);
    return raw;
  }

  /** The position of a time within a namespace, in EXPIRY or FIELDS. */
  public static byte[] expiryPosition(byte table, int namespace, long expiry) {
    byte[] raw = new byte[13];
    raw[0] = table;
    putInt(raw, 1, namespace);
    putLong(raw, 5, expiry);
    return raw;
  }

  public static byte[] namespacePosition(byte table, int namespace) {
    byte[] raw = new byte[5];
    raw[0] = table;
    putInt(raw, 1, namespace);
    return raw;
  }

  static byte[] indexPosition(long indexId) {
    return ByteBuffer.allocate(9).put(INDEX).putLong(indexId).array();
  }

  public static byte[] objectPosition(long objectId) {
    byte[] raw = new byte[9];
    raw[0] = ELEMENT;
    putLong(raw, 1, objectId);
    return raw;
  }

  /**
   * The raw key of an element that is looked up by its bytes, such as a hash field or a set member.
   */
  public byte[] memberKey(long objectId, byte kind, byte[] member) {
    byte[] raw = new byte[MEMBER_HEAD + tailLength(member)];
    putElementHead(raw, objectId, kind);
    putLong(raw, ELEMENT_HEAD, sipHash.hash(member));
    putTail(raw, MEMBER_HEAD, member);
    return raw;
  }

  /** A hash that is the same on all nodes, and that clients cannot predict. */
  public long hash(byte[] bytes) {
    return sipHash.hash(bytes);
  }

  /**
   * The raw key of an element with a number. If the number is a hash, this is its position among
   * the members.
   */
  public static byte[] numberedKey(long objectId, byte kind, long number) {
    byte[] raw = elementKey(objectId, kind, Long.BYTES);
    putLong(raw, ELEMENT_HEAD, number);
    return raw;
  }

  /** The raw key of an element, with room for the caller's bytes after {@link #ELEMENT_HEAD}. */
  public static byte[] elementKey(long objectId, byte kind, int ownBytes) {
    byte[] raw = new byte[ELEMENT_HEAD + ownBytes];
    putElementHead(raw, objectId, kind);
    return raw;
  }

  /** A raw key that ends with a client's bytes. */
  public static byte[] namedKey(byte[] head, byte[] name) {
    byte[] raw = Arrays.copyOf(head, head.length + tailLength(name));
    putTail(raw, head.length, name);
    return raw;
  }

  /** The position where the elements of a kind begin. They end at {@link #after} it. */
  public static byte[] elementPosition(long objectId, byte kind) {
    return elementKey(objectId, kind, 0);
  }

  /** The raw key of the row that indexes a field by its expiry. */
  static byte[] fieldExpiryKey(byte[] fieldKey, long expiry) {
    byte[] raw = new byte[fieldKey.length + 8];
    System.arraycopy(fieldKey, 0, raw, 0, ELEMENT_HEAD - 1);
    raw[ELEMENT_HEAD - 1] = FIELD_EXPIRY;
    putLong(raw, ELEMENT_HEAD, expiry);
    System.arraycopy(fieldKey, ELEMENT_HEAD, raw, ELEMENT_HEAD + 8, fieldKey.length - ELEMENT_HEAD);
    return raw;
  }

  /** The key of the field row that a row of the field expiries refers to. */
  static byte[] fieldKeyOf(byte[] fieldExpiryKey) {
    byte[] raw = new byte[fieldExpiryKey.length - 8];
    System.arraycopy(fieldExpiryKey, 0, raw, 0, ELEMENT_HEAD - 1);
    raw[ELEMENT_HEAD - 1] = FIELD;
    System.arraycopy(
        fieldExpiryKey, ELEMENT_HEAD + 8, raw, ELEMENT_HEAD, raw.length - ELEMENT_HEAD);
    return raw;
  }

  /** The position of a time among an object's field expiries. */
  static byte[] fieldExpiryPosition(long objectId, long expiry) {
    return numberedKey(objectId, FIELD_EXPIRY, expiry);
  }

  private static void putElementHead(byte[] raw, long objectId, byte kind) {
    raw[0] = ELEMENT;
    putLong(raw, 1, objectId);
    raw[9] = kind;
  }

  public static byte[] deadKey(long revision, byte kind, long id) {
    byte[] raw = new byte[18];
    raw[0] = DEAD;
    putLong(raw, 1, revision);
    raw[9] = kind;
    putLong(raw, 10, id);
    return raw;
  }

  /**
   * The key of the floor of all rows with a prefix, which is a metadata key or an object's
   * position.
   */
  public static byte[] floorKey(byte[] beginning) {
    byte[] raw = new byte[1 + beginning.length];
    raw[0] = FLOOR;
    System.arraycopy(beginning, 0, raw, 1, beginning.length);
    return raw;
  }

  /** The metadata key that a key has in another namespace. */
  public static byte[] metadataKeyIn(int namespace, byte[] metadataKey) {
    byte[] raw = metadataKey.clone();
    putInt(raw, 1, namespace);
    return raw;
  }

  /** The namespace in a metadata key, or in the position of a namespace. */
  public static int namespaceOf(byte[] metadataKey) {
    return (int) INT.get(metadataKey, 1);
  }

  /** The hash of the key in a metadata key. */
  public static long hashOf(byte[] metadataKey) {
    return (long) LONG.get(metadataKey, 7);
  }

  /** The object id in the raw key of an element. */
  public static long objectIdOf(byte[] elementKey) {
    return (long) LONG.get(elementKey, 1);
  }

  public static byte[] metaKey(byte kind) {
    return new byte[] {META, kind};
  }

  static byte[] counterKey(byte counter) {
    return new byte[] {COUNTER, counter};
  }

  public static byte[] historyFactorKey() {
    return counterKey(COUNTER_HISTORY_FACTOR);
  }

  public static byte[] diskLimitKey() {
    return counterKey(COUNTER_DISK_LIMIT);
  }

  public static byte[] timeGapsKey() {
    return counterKey(COUNTER_TIME_GAPS);
  }

  public static byte[] purgedSlotKey(int slot) {
    return new byte[] {COUNTER, COUNTER_PURGES, (byte) (slot >>> 8), (byte) slot};
  }

  public static byte[] scriptKey(byte[] sha1) {
    byte[] raw = new byte[2 + sha1.length];
    raw[0] = SCRIPT;
    raw[1] = SCRIPT_BODY;
    System.arraycopy(sha1, 0, raw, 2, sha1.length);
    return raw;
  }

  public static byte[] scriptPlaceKey(int place) {
    byte[] raw = new byte[6];
    raw[0] = SCRIPT;
    raw[1] = SCRIPT_PLACE;
    putInt(raw, 2, place);
    return raw;
  }

  public static byte[] jobKey(long id) {
    return ByteBuffer.allocate(10).put(JOB).put(JOB_HEAD).putLong(id).array();
  }

  public static byte[] jobKey(long id, int part) {
    return ByteBuffer.allocate(14).put(JOB).put(JOB_PART).putLong(id).putInt(part).array();
  }

  public static byte[] metaKey(byte kind, int number) {
    byte[] raw = new byte[6];
    raw[0] = META;
    raw[1] = kind;
    putInt(raw, 2, number);
    return raw;
  }

  /** The first raw key after all raw keys that begin with {@code prefix}. */
  public static byte[] after(byte[] prefix) {
    int last = prefix.length - 1;
    while (prefix[last] == (byte) 0xff) {
      last--;
    }
    byte[] raw = Arrays.copyOf(prefix, last + 1);
    raw[last]++;
    return raw;
  }

  /** Copies the remaining bytes of a buffer without changing its position. */
  public static byte[] bytes(ByteBuffer buffer) {
    byte[] bytes = new byte[buffer.remaining()];
    buffer.get(buffer.position(), bytes);
    return bytes;
  }

  /** Whether a raw key holds the client's bytes only as a prefix and a hash. */
  public static boolean isHashed(int rawLength, int head) {
    return rawLength - head > MAX_WHOLE_BYTES + END_BYTES;
  }

  /** The beginning of a name that a metadata key holds only as a prefix and a hash. */
  public static byte[] keyPrefix(byte[] metadataKey) {
    return tail(ByteBuffer.wrap(metadataKey, 0, metadataKey.length - DIGEST_BYTES), DIRECTORY_HEAD);
  }

  /** The client's bytes at the end of a raw key that holds them whole. */
  public static byte[] tail(ByteBuffer raw, int head) {
    int from = raw.position() + head;
    byte[] tail = new byte[raw.limit() - END_BYTES - from];
    raw.get(from, tail);
    for (byte each : tail) {
      if (each == 0) {
        return unescaped(tail);
      }
    }
    return tail;
  }

  private static byte[] unescaped(byte[] bytes) {
    int length = 0;
    for (int i = 0; i < bytes.length; i += bytes[length - 1] == 0 ? 2 : 1) {
      bytes[length++] = bytes[i];
    }
    return Arrays.copyOf(bytes, length);
  }

  /** The first bytes from the client, which is all that a hashed raw key holds. */
  public static byte[] hashedTailStart(ByteBuffer raw, int head) {
    return tail(raw.slice(raw.position(), raw.remaining() - DIGEST_BYTES), head);
  }

  private static int tailLength(byte[] tail) {
    int length = tail.length;
    if (length <= MAX_WHOLE_BYTES) {
      for (byte each : tail) {
        if (each == 0) {
          length++;
        }
      }
      if (length <= MAX_WHOLE_BYTES) {
        return length + END_BYTES;
      }
    }
    return escapedPrefix(tail, null, 0) + END_BYTES + DIGEST_BYTES;
  }

  private static void putTail(byte[] raw, int head, byte[] tail) {
    boolean hasRoomForNoEscape = raw.length == head + tail.length + END_BYTES;
    if (hasRoomForNoEscape && tail.length <= MAX_WHOLE_BYTES) {
      System.arraycopy(tail, 0, raw, head, tail.length);
      return; // The terminator is two zero bytes, which a new array already has.
    }
    int end = head + escapedPrefix(tail, raw, head);
    raw[end] = 0;
    if (!isHashed(raw.length, head)) {
      raw[end + 1] = WHOLE;
      return;
    }
    raw[end + 1] = HASHED;
    System.arraycopy(sha256(tail), 0, raw, end + END_BYTES, DIGEST_BYTES);
  }

  /**
   * Escapes as many whole bytes as fit, and returns their escaped length. Writes them into {@code
   * raw} unless that is null.
   */
  private static int escapedPrefix(byte[] tail, byte @Nullable [] raw, int head) {
    int length = 0;
    for (byte each : tail) {
      int width = each == 0 ? 2 : 1;
      if (length + width > MAX_WHOLE_BYTES) {
        break;
      }
      if (raw != null) {
        raw[head + length] = each;
        if (each == 0) {
          raw[head + length + 1] = (byte) 0xff;
        }
      }
      length += width;
    }
    return length;
  }

  /** 32 bits that identify a secret without revealing it. */
  static long incarnation(byte[] secret) {
    return ByteBuffer.wrap(sha256(secret)).getInt(0) & 0xffffffffL;
  }

  public static byte[] sha256(byte[] bytes) {
    try {
      return MessageDigest.getInstance("SHA-256").digest(bytes);
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("every Java platform has SHA-256", e);
    }
  }

  public static void putLong(byte[] target, int offset, long value) {
    LONG.set(target, offset, value);
  }

  public static void putInt(byte[] target, int offset, int value) {
    INT.set(target, offset, value);
  }

  /** The secret in the row {@link #META_CLUSTER}. It never changes. */
  static byte[] secretOf(ByteBuffer cluster) {
    byte[] secret = new byte[SipHash.SECRET_BYTES];
    cluster.get(cluster.position() + 1, secret);
    return secret;
  }
}
