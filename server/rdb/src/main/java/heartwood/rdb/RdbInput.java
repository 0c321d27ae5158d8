package heartwood.rdb;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartwood.rdb.RdbException.Kind;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.function.Consumer;

/**
 * Reads the numbers and strings that records consist of, and keeps the offset and the checksum.
 * Confined to one thread.
 *
 * <pre>
 *   length   00xxxxxx                 6 bits
 *            01xxxxxx xxxxxxxx        14 bits, big-endian
 *            80 │ 4 bytes,  81 │ 8    big-endian
 *   string   length │ bytes
 *            C0 │ 1,  C1 │ 2,  C2 │ 4 an integer, little-endian, that stands for its digits
 *            C3 │ compressed length │ length │ {@link Lzf} data
 * </pre>
 */
final class RdbInput {
  /** What an array costs besides its bytes: its header, and a reference to it. */
  static final int ARRAY_BYTES = 24;

  private static final int MAX_ARRAY_LENGTH = Integer.MAX_VALUE - 8;
  private static final int BUFFER_BYTES = 64 << 10;
  private static final int INT_8 = 0xc0;
  private static final int INT_32 = 0xc2;
  private static final int LZF = 0xc3;

  /** Fills an array with the next bytes of a string. */
  private interface Source {
    void fill(byte[] target) throws RdbException;
  }

  /** A string whose length was read, but not its bytes. */
  private record OpenString(long length, Source source) {}

  private final InputStream stream;
  private final long size;
  private final MemoryLimit memory;
  private final byte[] buffer;
  private final Source plain = this::fill;
  private int position;
  private int limit;

  /** The offset in the input of the buffer's first byte. */
  private long bufferOffset;

  /** The checksum of the bytes before the buffer. */
  private long crc;

  /**
   * @param size the bytes of the stream. A length that exceeds them is an error, and allocates
   *     nothing
   */
  RdbInput(InputStream stream, long size, MemoryLimit memory) {
    this.stream = stream;
    this.size = size;
    this.memory = memory;
    this.buffer = new byte[(int) Math.min(size, BUFFER_BYTES)];
  }

  long offset() {
    return bufferOffset + position;
  }

  boolean isAtEnd() {
    return offset() == size;
  }

  /** The checksum of all bytes read so far. */
  long checksum() {
    return Crc64.update(crc, buffer, 0, position);
  }

  MemoryLimit memory() {
    return memory;
  }

  RdbException damaged(String problem) {
    return new RdbException(Kind.DAMAGED, problem, offset());
  }

  // Numbers.

  int unsignedByte() throws RdbException {
    if (position == limit) {
      refill();
    }
    return buffer[position++] & 0xff;
  }

  /** A signed number. */
  long littleEndian(int byteCount) throws RdbException {
    return Long.reverseBytes(bigEndian(byteCount)) >> (64 - 8 * byteCount);
  }

  /** An unsigned number. */
  long bigEndian(int byteCount) throws RdbException {
    long value = 0;
    for (int i = 0; i < byteCount; i++) {
      value = value << 8 | unsignedByte();
    }
    return value;
  }

  /** A number in the encoding of lengths. It may use all 64 bits. */
  long number() throws RdbException {
    return number(unsignedByte());
  }

  private long number(int first) throws RdbException {
    if (first < 0x40) {
      return first;
    }
    if (first < 0x80) {
      return (long) (first & 0x3f) << 8 | unsignedByte();
    }
    if (first > 0x81) {
      throw damaged("unknown length encoding " + first);
    }
    return bigEndian(first == 0x80 ? 4 : 8);
  }

  /** The number of following items, each of which takes at least a byte. */
  long count() throws RdbException {
    return requireRemaining(number());
  }

  private long requireRemaining(long count) throws RdbException {
    if (count < 0 || count > size - offset()) {
      throw new RdbException(
          Kind.TRUNCATED,
          "truncated or damaged: the input has "
              + size
              + " bytes, too few for the length "
              + Long.toUnsignedString(count),
          offset());
    }
    return count;
  }

  // Strings.

  byte[] string() throws RdbException {
    OpenString string = open();
    return take(string, string.length);
  }

  /** A string that holds small elements. */
  Block block(String encoding) throws RdbException {
    long offset = offset();
    return new Block(string(), encoding, offset, memory);
  }

  /** Reads a string of any length, in at least one part. */
  void stringInParts(Consumer<byte[]> parts) throws RdbException {
    OpenString string = open();
    long rest = string.length;
    do {
      byte[] part = take(string, Math.min(rest, ValueVisitor.PART_BYTES));
      rest -= part.length;
      parts.accept(part);
    } while (rest > 0);
  }

  void skipString() throws RdbException {
    stringInParts(part -> {});
  }

  private byte[] take(OpenString string, long length) throws RdbException {
    if (length > MAX_ARRAY_LENGTH) {
      throw new RdbException(Kind.UNSUPPORTED, "an element of " + length + " bytes", offset());
    }
    memory.willAllocate(ARRAY_BYTES + length);
    byte[] bytes = new byte[(int) length];
    string.source.fill(bytes);
    return bytes;
  }

  private OpenString open() throws RdbException {
    int first = unsignedByte();
    if (first >= INT_8 && first <= INT_32) {
      byte[] digits = digits(littleEndian(1 << (first - INT_8)));
      return new OpenString(
          digits.length, target -> System.arraycopy(digits, 0, target, 0, digits.length));
    }
    if (first == LZF) {
      long compressedLength = count();
      long length = number();
      return new OpenString(length, new Lzf(this, compressedLength, length)::fill);
    }
    return new OpenString(requireRemaining(number(first)), plain);
  }

  static byte[] digits(long value) {
    return Long.toString(value).getBytes(US_ASCII);
  }

  void fill(byte[] target) throws RdbException {
    fill(target, 0, target.length);
  }

  void fill(byte[] target, int from, int to) throws RdbException {
    for (int done = from; done < to; ) {
      if (position == limit) {
        refill();
      }
      int count = Math.min(to - done, limit - position);
      System.arraycopy(buffer, position, target, done, count);
      position += count;
      done += count;
    }
  }

  private void refill() throws RdbException {
    crc = checksum();
    bufferOffset += limit;
    position = 0;
    try {
      limit = stream.readNBytes(buffer, 0, (int) Math.min(buffer.length, size - bufferOffset));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    if (limit == 0) {
      throw new RdbException(Kind.TRUNCATED, "truncated: the input ends", offset());
    }
  }
}
