package heartwood.storage.history;

import heartwood.storage.StorageException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads the versions of a {@link Block} one after another. A compressed value is decoded only when
 * it is asked for. The results are valid until the reader moves. Confined to one thread.
 */
final class BlockReader {
  /** In place of a slot: the value is not a delta. */
  private static final int PLAIN = -2;

  /** In place of a slot: the value is a delta from an empty base. */
  private static final int EMPTY_BASE = -1;

  private byte[] bytes = new byte[Block.TARGET_BYTES];

  /** The end of the versions. In a compressed block, the offsets of the groups follow. */
  private int length;

  private int position;

  /** The number of groups; 0 in a plain block. */
  private int groupCount;

  /** The number of versions in a full group; a power of two. */
  private int groupVersions;

  /** How many versions of the block come before this one; -1 before the first. */
  private int ordinal;

  private byte[] key = new byte[64];
  private int keyLength;
  private long died;
  private long born;
  private int storedBytes;

  // The values of the current group so far, by their place in it. A plain block uses only slot 0.
  private int slot;
  private final int[] valueOffsets = new int[Block.LONG_GROUP_VERSIONS];
  private final int[] valueLengths = new int[Block.LONG_GROUP_VERSIONS];
  private final int[] baseSlots = new int[Block.LONG_GROUP_VERSIONS];

  /** A cache of the decoded values of {@link #decodedGroup}. A backward walk needs them again. */
  private final byte[] @Nullable [] decoded = new byte[Block.LONG_GROUP_VERSIONS][];

  private int decodedGroup;

  /** Copies a block and positions the reader before its first version. */
  void open(ByteBuffer block) {
    length = block.remaining();
    if (bytes.length < length || bytes.length > 64 * Block.TARGET_BYTES) {
      bytes = new byte[Math.max(length, Block.TARGET_BYTES)];
    }
    block.get(block.position(), bytes, 0, length);
    groupCount = 0;
    decodedGroup = -1;
    groupVersions = Block.groupVersions(bytes[0]);
    if (length > 0 && (bytes[0] == Block.COMPRESSED || bytes[0] == Block.LONG_GROUPS)) {
      position = length - 1;
      groupCount = bytes[position];
      length -= 1 + Short.BYTES * groupCount;
      requireRoom(groupCount > 0 && length > 1 && groupOffset(0) == 1);
    }
    moveBefore(0);
  }

  private void moveBefore(int group) {
    position = groupCount == 0 ? 0 : groupOffset(group);
    requireRoom(groupCount == 0 || position < length);
    ordinal = group * groupVersions - 1;
    keyLength = 0;
  }

  private int groupOffset(int group) {
    int at = length + Short.BYTES * group;
    return (bytes[at] & 0xff) << 8 | (bytes[at + 1] & 0xff);
  }

  /** False at the end of the block. Then the reader stays on the last version. */
  boolean next() {
    if (position >= length) {
      return false;
    }
    int begin = position;
    ordinal++;
    slot = groupCount == 0 ? 0 : ordinal & (groupVersions - 1);
    if (groupCount > 0 && slot == 0) {
      int group = ordinal / groupVersions;
      requireRoom(group < groupCount && position == groupOffset(group));
      keyLength = 0;
    }
    boolean hasSameKey = readKey() && slot > 0;
    died = varint() + (hasSameKey ? died : 0);
    born = died - varint();
    long valueLength = varint();
    baseSlots[slot] = PLAIN;
    if (groupCount > 0) {
      if ((valueLength & 1) != 0) {
        baseSlots[slot] = slot == 0 ? EMPTY_BASE : hasSameKey ? slot - 1 : 0;
      }
      valueLength >>= 1;
    }
    requireRoom(valueLength >= 0 && valueLength <= length - position);
    valueOffsets[slot] = position;
    valueLengths[slot] = (int) valueLength;
    position += (int) valueLength;
    storedBytes = position - begin;
    return true;
  }

  /** Returns whether the key is that of the version before. */
  private boolean readKey() {
    int shared = (int) varint();
    int rest = (int) varint();
    requireRoom(shared >= 0 && shared <= keyLength && rest >= 0 && rest <= length - position);
    boolean isSame = shared == keyLength && rest == 0;
    if (key.length < shared + rest) {
      key = Arrays.copyOf(key, shared + rest);
    }
    System.arraycopy(bytes, position, key, shared, rest);
    keyLength = shared + rest;
    position += rest;
    return isSame;
  }

  /**
   * Moves to the first version at or after a key and death. If there is none, moves to the last
   * version and returns false.
   */
  boolean seek(byte[] otherKey, long otherDied) {
    int low = 0;
    int high = groupCount - 1;
    while (low < high) {
      int middle = (low + high + 1) >>> 1;
      moveBefore(middle);
      if (next() && compareTo(otherKey, otherDied) <= 0) {
        low = middle;
      } else {
        high = middle - 1;
      }
    }
    moveBefore(low);
    while (next()) {
      if (compareTo(otherKey, otherDied) >= 0) {
        return true;
      }
    }
    return false;
  }

  void last() {
    moveBefore(Math.max(groupCount - 1, 0));
    while (next()) {}
  }

  /** Reads the group, or a plain block, from its beginning again. False on the first version. */
  boolean previous() {
    int wanted = ordinal - 1;
    if (wanted < 0) {
      return false;
    }
    moveBefore(groupCount == 0 ? 0 : wanted / groupVersions);
    while (ordinal < wanted) {
      requireRoom(next());
    }
    return true;
  }

  private long varint() {
    if (position < length && bytes[position] >= 0) {
      return bytes[position++]; // Most numbers have one byte, and a seek reads dozens.
    }
    int end = Varint.end(bytes, position, length);
    requireRoom(end > 0);
    long value = Varint.get(bytes, position);
    position = end;
    return value;
  }

  private void requireRoom(boolean hasRoom) {
    if (!hasRoom) {
      throw damagedAt(position);
    }
  }

  static StorageException damagedAt(int position) {
    return new StorageException.Corrupt("history block: damaged at byte " + position);
  }

  /** Negative, 0 or positive: this version comes before, at or after the given key and death. */
  int compareTo(byte[] otherKey, long otherDied) {
    int order = compareTo(otherKey);
    return order != 0 ? order : Long.compare(died, otherDied);
  }

  int compareTo(byte[] otherKey) {
    return Arrays.compareUnsigned(key, 0, keyLength, otherKey, 0, otherKey.length);
  }

  int compareTo(BlockReader other) {
    int order = Arrays.compareUnsigned(key, 0, keyLength, other.key, 0, other.keyLength);
    return order != 0 ? order : Long.compare(died, other.died);
  }

  boolean beginsWith(byte[] beginning) {
    return keyLength >= beginning.length
        && Arrays.equals(key, 0, beginning.length, beginning, 0, beginning.length);
  }

  byte[] copyOfKey() {
    return Arrays.copyOf(key, keyLength);
  }

  long died() {
    return died;
  }

  long born() {
    return born;
  }

  /** The bytes that this version takes in the block. */
  int storedBytes() {
    return storedBytes;
  }

  /** Read-only, big endian. */
  ByteBuffer value() {
    if (baseSlots[slot] == PLAIN) {
      return ByteBuffer.wrap(bytes)
          .slice(valueOffsets[slot], valueLengths[slot])
          .asReadOnlyBuffer();
    }
    if (decodedGroup != ordinal / groupVersions) {
      decodedGroup = ordinal / groupVersions;
      Arrays.fill(decoded, null);
    }
    return ByteBuffer.wrap(decode(slot)).asReadOnlyBuffer();
  }

  private byte[] decode(int wanted) {
    if (wanted == EMPTY_BASE
        || (baseSlots[wanted] == PLAIN && valueLengths[wanted] > Delta.MAX_VALUE_BYTES)) {
      return Delta.NO_BASE;
    }
    byte[] value = decoded[wanted];
    if (value == null) {
      int offset = valueOffsets[wanted];
      value =
          baseSlots[wanted] == PLAIN
              ? Arrays.copyOfRange(bytes, offset, offset + valueLengths[wanted])
              : new Delta(bytes, offset, valueLengths[wanted]).applyTo(decode(baseSlots[wanted]));
      decoded[wanted] = value;
    }
    return value;
  }
}
