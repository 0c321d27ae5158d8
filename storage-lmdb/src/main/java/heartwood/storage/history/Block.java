package heartwood.storage.history;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Packs versions into blocks, ordered by key, then by death.
 *
 * <pre>
 *   a plain block has, for each version:
 *     shared(varint)   how many bytes of the key are the same as in the version before
 *     rest(varint)     how many other bytes of the key follow
 *     key              ...
 *     died(varint)     the revision that replaced or deleted the version
 *     age(varint)      died - born
 *     length(varint)   of the value
 *     value            ...
 *   a varint: seven bits in a byte, the low ones first; the top bit says that another byte follows
 *
 *   a compressed block (from state format 6), big endian:
 *     01 │ groups of 16 versions │ the offset of each group 2 … │ number of groups 1
 *   one that begins with a large value (from state format 13):
 *     02 │ groups of 32 versions │ the same
 * </pre>
 *
 * <p>A plain block begins with 00, because its first key shares nothing. The versions of a
 * compressed block differ from plain ones in these ways:
 *
 * <ul>
 *   <li>A group's first version depends on no other. So a read decodes only one group.
 *   <li>If a version has the key of the one before, {@code died} counts from that one's death.
 *   <li>{@code length} is doubled, and 1 is added if the value is a {@link Delta}. Its base is the
 *       version before if that has the same key, and else the group's first version. The first
 *       version itself has an empty base, and a base that is too long counts as empty.
 * </ul>
 *
 * <p>A block takes one page, or as many as its only version needs. That suits large values badly:
 * one of 2.1 KB would fill a page, and one of 4 KB would leave no room for its deltas. So in {@link
 * BlockLayout#WIDE} they let a block grow to four pages. A read copies the whole block, and LMDB
 * needs adjacent free pages for it, so a block grows only where that saves space.
 *
 * <p>Confined to one thread.
 */
final class Block {
  /**
   * LMDB stores a value of more than half a page in separate pages. A block fills one such page,
   * together with the page's header and the row's checksum.
   */
  static final int TARGET_BYTES = 4076;

  private static final int PAGE_BYTES = 4096;
  static final int MAX_WIDE_BYTES = TARGET_BYTES + 3 * PAGE_BYTES;

  /** A longer value is large. */
  private static final int MAX_SMALL_BYTES = 1024;

  /** A block that leaves at most 1/16 of its pages unused is full enough. */
  private static final int UNUSED_DIVISOR = 16;

  static final byte COMPRESSED = 1;
  static final byte LONG_GROUPS = 2;
  private static final int GROUP_VERSIONS = 16;
  static final int LONG_GROUP_VERSIONS = 32;

  /** The maximum length of the numbers before one version. */
  private static final int MAX_HEADER_BYTES = 5 + 5 + 10 + 10 + 5;

  /** The most groups in a block. Only a block of several pages can have this many. */
  private static final int MAX_GROUPS = Byte.MAX_VALUE;

  private final BlockLayout layout;

  /** Null if the blocks are plain. */
  private final @Nullable DeltaEncoder encoder;

  private byte[] bytes = new byte[MAX_WIDE_BYTES];
  private int length;
  private int versionCount;

  private final short[] groupOffsets = new short[MAX_GROUPS];
  private int groupCount;

  private byte[] lastKey = new byte[0];
  private long lastDied;
  private byte[] firstKey = new byte[0];
  private long firstDied;

  // The possible bases of the next value.
  private byte[] lastValue = Delta.NO_BASE;
  private byte[] firstValueOfGroup = Delta.NO_BASE;

  Block(BlockLayout layout) {
    this.layout = layout;
    this.encoder = layout == BlockLayout.PLAIN ? null : new DeltaEncoder();
  }

  /** The number of versions in a group, by the first byte of a compressed block. */
  static int groupVersions(byte first) {
    return first == LONG_GROUPS ? LONG_GROUP_VERSIONS : GROUP_VERSIONS;
  }

  boolean isEmpty() {
    return versionCount == 0;
  }

  /**
   * Adds a version after the last one, unless the block would outgrow its pages. An empty block
   * takes any version. The caller must not change the key afterwards.
   */
  boolean tryAdd(byte[] key, long born, long died, ByteBuffer value) {
    if (encoder != null) {
      return tryAddCompressed(encoder, key, born, died, value);
    }
    if (!tryReserve(key, died, value.remaining(), TARGET_BYTES)) {
      return false;
    }
    putKey(key, isEmpty() ? 0 : sharedBytes(key));
    putRest(died, died - born, value.remaining(), value);
    return true;
  }

  private boolean tryAddCompressed(
      DeltaEncoder deltas, byte[] key, long born, long died, ByteBuffer value) {
    boolean beginsGroup = versionCount % groupVersions(bytes[0]) == 0;
    if (beginsGroup && groupCount == MAX_GROUPS) {
      return false;
    }
    boolean hasSameKey = !beginsGroup && Arrays.equals(key, lastKey);
    byte[] copy = Delta.NO_BASE;
    if (value.remaining() <= Delta.MAX_VALUE_BYTES) {
      copy = new byte[value.remaining()];
      value.get(value.position(), copy);
    }
    byte[] base = beginsGroup ? Delta.NO_BASE : hasSameKey ? lastValue : firstValueOfGroup;
    int deltaBytes =
        copy.length > MAX_SMALL_BYTES
            ? deltas.encodeLarge(base, copy, !Arrays.equals(key, lastKey))
            : deltas.encode(base, copy);
    boolean isDelta = deltaBytes != DeltaEncoder.NO_GAIN;
    ByteBuffer stored = isDelta ? ByteBuffer.wrap(deltas.bytes(), 0, deltaBytes) : value;
    int frameBytes = 2 + Short.BYTES * (groupCount + 1);
    boolean isLarge = layout == BlockLayout.WIDE && value.remaining() > MAX_SMALL_BYTES;
    int savedBytes = hasSameKey ? value.remaining() - stored.remaining() : 0;
    if (!tryReserve(key, died, stored.remaining() + frameBytes, limitBytes(isLarge, savedBytes))) {
      return false;
    }
    if (isEmpty()) {
      bytes[length++] = isLarge ? LONG_GROUPS : COMPRESSED;
    }
    if (beginsGroup) {
      groupOffsets[groupCount++] = (short) length;
      firstValueOfGroup = copy;
    }
    putKey(key, beginsGroup ? 0 : sharedBytes(key));
    long lengthAndFlag = 2L * stored.remaining() + (isDelta ? 1 : 0);
    putRest(hasSameKey ? died - lastDied : died, died - born, lengthAndFlag, stored);
    lastDied = died;
    lastValue = copy;
    return true;
  }

  /**
   * The most that the block may hold with its next version.
   *
   * @param savedBytes what that version saves as a delta, which a new block would lose
   */
  private int limitBytes(boolean isLarge, int savedBytes) {
    if (layout != BlockLayout.WIDE) {
      return TARGET_BYTES;
    }
    int usedBytes = length + 1 + Short.BYTES * groupCount;
    int unusedBytes = Math.floorMod(TARGET_BYTES - usedBytes, PAGE_BYTES);
    int roomBytes = usedBytes + unusedBytes;
    boolean grows = isLarge && unusedBytes + savedBytes > roomBytes / UNUSED_DIVISOR;
    return grows ? MAX_WIDE_BYTES : Math.min(roomBytes, MAX_WIDE_BYTES);
  }

  private boolean tryReserve(byte[] key, long died, int otherBytes, int limitBytes) {
    int atMost = MAX_HEADER_BYTES + key.length + otherBytes;
    if (!isEmpty()) {
      return length + atMost <= limitBytes;
    }
    if (bytes.length < atMost) {
      bytes = new byte[atMost];
    }
    firstKey = key;
    firstDied = died;
    return true;
  }

  private int sharedBytes(byte[] key) {
    int mismatch = Arrays.mismatch(lastKey, key);
    return mismatch < 0 ? key.length : mismatch;
  }

  private void putKey(byte[] key, int shared) {
    length = Varint.put(bytes, length, shared);
    length = Varint.put(bytes, length, key.length - shared);
    System.arraycopy(key, shared, bytes, length, key.length - shared);
    length += key.length - shared;
    lastKey = key;
  }

  private void putRest(long died, long age, long valueLength, ByteBuffer value) {
    length = Varint.put(bytes, length, died);
    length = Varint.put(bytes, length, age);
    length = Varint.put(bytes, length, valueLength);
    value.get(value.position(), bytes, length, value.remaining());
    length += value.remaining();
    versionCount++;
  }

  byte[] firstKey() {
    return firstKey;
  }

  long firstDied() {
    return firstDied;
  }

  /** The bytes of a block that is not empty; valid until the next {@link #tryAdd}. */
  ByteBuffer bytes() {
    ByteBuffer whole = ByteBuffer.wrap(bytes).position(length);
    if (encoder != null) {
      for (int i = 0; i < groupCount; i++) {
        whole.putShort(groupOffsets[i]);
      }
      whole.put((byte) groupCount);
    }
    return whole.flip();
  }

  void clear() {
    length = 0;
    versionCount = 0;
    groupCount = 0;
    if (bytes.length > 64 * TARGET_BYTES) {
      bytes = new byte[MAX_WIDE_BYTES];
    }
  }
}
