package heartwood.rdb;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.Arrays;

/**
 * Writes the numbers and strings that {@link RdbInput} reads, and keeps the checksum. It does not
 * compress. Confined to one thread.
 */
final class RdbOutput {
  private static final int BUFFER_BYTES = 4096;

  private final OutputStream stream;

  /** The buffer begins small, because most payloads are small. */
  private byte[] buffer = new byte[256];

  private int position;

  /** The checksum of the bytes before the buffer. */
  private long crc;

  RdbOutput(OutputStream stream) {
    this.stream = stream;
  }

  /** Writes the low eight bits. */
  void oneByte(long value) {
    if (position == buffer.length) {
      makeSpace();
    }
    buffer[position++] = (byte) value;
  }

  void littleEndian(long value, int byteCount) {
    for (int i = 0; i < byteCount; i++) {
      oneByte(value >>> (8 * i));
    }
  }

  void bigEndian(long value, int byteCount) {
    for (int i = byteCount - 1; i >= 0; i--) {
      oneByte(value >>> (8 * i));
    }
  }

  /** Writes an unsigned number in the encoding of lengths. */
  void number(long value) {
    if (value >>> 6 == 0) {
      oneByte(value);
    } else if (value >>> 14 == 0) {
      bigEndian(0x4000 | value, 2);
    } else if (value >>> 32 == 0) {
      oneByte(0x80);
      bigEndian(value, 4);
    } else {
      oneByte(0x81);
      bigEndian(value, 8);
    }
  }

  void string(byte[] bytes) {
    string(ByteBuffer.wrap(bytes));
  }

  void string(ByteBuffer bytes) {
    number(bytes.remaining());
    raw(bytes);
  }

  /** Writes the remaining bytes of a buffer, and leaves its position unchanged. */
  void raw(ByteBuffer bytes) {
    for (int from = bytes.position(); from < bytes.limit(); ) {
      if (position == buffer.length) {
        makeSpace();
      }
      int count = Math.min(bytes.limit() - from, buffer.length - position);
      bytes.get(from, buffer, position, count);
      position += count;
      from += count;
    }
  }

  /** Writes the checksum, and passes all bytes to the stream. */
  void finish() {
    littleEndian(Crc64.update(crc, buffer, 0, position), 8);
    writeBuffer();
  }

  private void makeSpace() {
    if (buffer.length < BUFFER_BYTES) {
      buffer = Arrays.copyOf(buffer, BUFFER_BYTES);
    } else {
      drain();
    }
  }

  void drain() {
    crc = Crc64.update(crc, buffer, 0, position);
    writeBuffer();
  }

  private void writeBuffer() {
    try {
      stream.write(buffer, 0, position);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    position = 0;
  }
}
