package heartwood.engine.history.rewind;

import heartwood.engine.keyspace.name.GlobPattern;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/** Encodes the progress of a job, big endian. Confined to one thread. */
final class StateWriter {
  private ByteBuffer bytes = ByteBuffer.allocate(256);

  StateWriter number(long number) {
    reserve(Long.BYTES).putLong(number);
    return this;
  }

  StateWriter flag(boolean flag) {
    return flags(flag ? 1 : 0);
  }

  /** Writes one byte. */
  StateWriter flags(int bits) {
    reserve(1).put((byte) bits);
    return this;
  }

  StateWriter count(int count) {
    reserve(Integer.BYTES).putInt(count);
    return this;
  }

  /** Writes the length in 4 bytes, and then the bytes. */
  StateWriter bytes(byte[] more) {
    reserve(Integer.BYTES + more.length).putInt(more.length).put(more);
    return this;
  }

  /** Writes their number in 4 bytes, and then the {@link #bytes} of each. */
  StateWriter patterns(List<GlobPattern> patterns) {
    count(patterns.size());
    patterns.forEach(each -> bytes(each.bytes()));
    return this;
  }

  /** Writes bytes without their length. */
  StateWriter rest(ByteBuffer more) {
    reserve(more.remaining()).put(more);
    return this;
  }

  ByteBuffer toBuffer() {
    return bytes.duplicate().flip();
  }

  static boolean flagIn(ByteBuffer source) {
    return source.get() == 1;
  }

  static byte[] bytesIn(ByteBuffer source) {
    byte[] read = new byte[source.getInt()];
    source.get(read);
    return read;
  }

  static List<GlobPattern> patternsIn(ByteBuffer source) {
    return Stream.generate(() -> new GlobPattern(bytesIn(source))).limit(source.getInt()).toList();
  }

  private ByteBuffer reserve(int count) {
    if (bytes.remaining() < count) {
      bytes = ByteBuffer.allocate(2 * bytes.position() + count).put(bytes.flip());
    }
    return bytes;
  }
}
