package heartwood.rdb;

import java.util.Arrays;

/** A cursor over a string that holds small elements. Confined to the thread of its input. */
final class Block {
  /** The last byte of a listpack, a ziplist and a zipmap. */
  static final int END = 0xff;

  private final byte[] bytes;
  private final String encoding;
  private final long offset;
  private final MemoryLimit memory;
  private int position;

  /**
   * @param encoding its name, for errors
   * @param offset where the string begins in the input
   */
  Block(byte[] bytes, String encoding, long offset, MemoryLimit memory) {
    this.bytes = bytes;
    this.encoding = encoding;
    this.offset = offset;
    this.memory = memory;
  }

  int position() {
    return position;
  }

  int remaining() {
    return bytes.length - position;
  }

  /** Reads the four bytes in which a block states its own length. */
  void requireOwnLength() throws RdbException {
    long stated = unsigned(4);
    if (stated != bytes.length) {
      throw damaged("states " + stated + " bytes, but has " + bytes.length);
    }
  }

  /** Whether the next byte is {@link #END}, which must then be the last one. */
  boolean isAtEnd() throws RdbException {
    require(1);
    boolean isEnd = (bytes[position] & 0xff) == END;
    if (isEnd && remaining() > 1) {
      throw damaged("has bytes after its end");
    }
    return isEnd;
  }

  int unsignedByte() throws RdbException {
    require(1);
    return bytes[position++] & 0xff;
  }

  /** A little-endian number. */
  long unsigned(int byteCount) throws RdbException {
    long value = 0;
    for (int i = 0; i < byteCount; i++) {
      value |= (long) unsignedByte() << (8 * i);
    }
    return value;
  }

  /** A little-endian number. */
  long signed(int byteCount) throws RdbException {
    int unusedBits = 64 - 8 * byteCount;
    return (unsigned(byteCount) << unusedBits) >> unusedBits;
  }

  byte[] take(long length) throws RdbException {
    int from = position;
    skip(length);
    memory.willAllocate(RdbInput.ARRAY_BYTES + length);
    return Arrays.copyOfRange(bytes, from, position);
  }

  byte[] digits(long value) {
    byte[] digits = RdbInput.digits(value);
    memory.willAllocate((long) RdbInput.ARRAY_BYTES + digits.length);
    return digits;
  }

  void skip(long length) throws RdbException {
    require(length);
    position += (int) length;
  }

  private void require(long length) throws RdbException {
    if (length > remaining()) {
      throw damaged("ends too early");
    }
  }

  RdbException damaged(String problem) {
    return new RdbException(RdbException.Kind.DAMAGED, "the " + encoding + " " + problem, offset);
  }
}
