package heartwood.rdb;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;

/** Builds a {@link Listpack}. Confined to one thread. */
final class ListpackBuilder {
  private static final int HEADER_BYTES = 6;
  private static final int CHUNK_BYTES = 4096;

  /** An element's encoding and its trailing length take at most this much. */
  private static final int MAX_FRAME_BYTES = 10;

  /** Chunks, so that growing copies nothing. */
  private final List<ByteBuffer> chunks = new ArrayList<>();

  private ByteBuffer last = ByteBuffer.allocate(0);
  private long count;

  void add(long value) {
    int start = reserve(0);
    if (value >= 0 && value < 0x80) {
      last.put((byte) value);
    } else if (value == (short) value) {
      last.put((byte) 0xf1).putShort((short) value);
    } else if (value == (int) value) {
      last.put((byte) 0xf3).putInt((int) value);
    } else {
      last.put((byte) 0xf4).putLong(value);
    }
    endElement(start);
  }

  void add(ByteBuffer bytes) {
    int length = bytes.remaining();
    int start = reserve(length);
    if (length < 1 << 6) {
      last.put((byte) (0x80 | length));
    } else if (length < 1 << 12) {
      last.put((byte) (0xe0 | length >> 8)).put((byte) length);
    } else {
      last.put((byte) 0xf0).putInt(length);
    }
    bytes.get(bytes.position(), last.array(), last.position(), length);
    last.position(last.position() + length);
    endElement(start);
  }

  /** Returns the position of the next element. */
  private int reserve(int length) {
    if (last.remaining() < length + MAX_FRAME_BYTES) {
      int capacity = Math.max(CHUNK_BYTES, length + MAX_FRAME_BYTES);
      last = ByteBuffer.allocate(capacity).order(ByteOrder.LITTLE_ENDIAN);
      chunks.add(last);
    }
    return last.position();
  }

  private void endElement(int start) {
    int length = last.position() - start;
    int byteCount = (38 - Integer.numberOfLeadingZeros(length)) / 7;
    for (int i = byteCount - 1; i >= 0; i--) {
      last.put((byte) (((length >> (7 * i)) & 0x7f) | (i == byteCount - 1 ? 0 : 0x80)));
    }
    count++;
  }

  /**
   * Whether servers disagree on how to store a string of this length. If an element has 2^14 - 1,
   * 2^21 - 1 or 2^28 - 1 bytes, Redis 7.0 expects one more byte for its trailing length than Redis
   * 8.8 and Valkey 9.1 do. A server can crash on the other form (redis#15151, valkey#3601). This
   * class writes the newer form.
   */
  static boolean isAmbiguous(int stringLength) {
    int length = stringLength + 5;
    return length == (1 << 14) - 1 || length == (1 << 21) - 1 || length == (1 << 28) - 1;
  }

  /** Writes the listpack as a string. */
  void writeTo(RdbOutput output) {
    long length = HEADER_BYTES + chunks.stream().mapToLong(ByteBuffer::position).sum() + 1;
    if (length >>> 32 != 0) {
      throw new IllegalArgumentException("a listpack of " + length + " bytes exceeds 4 GB");
    }
    output.number(length);
    output.littleEndian(length, 4);
    output.littleEndian(Math.min(count, Listpack.MANY), 2);
    chunks.forEach(chunk -> output.raw(chunk.flip()));
    output.oneByte(Block.END);
  }
}
