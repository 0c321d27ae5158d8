package heartwood.rdb;

import java.util.Arrays;

/**
 * Decompresses one LZF string, part by part. Confined to the thread of its input.
 *
 * <pre>
 *   000LLLLL │ L + 1 bytes            literal bytes
 *   LLLddddd │ dddddddd               repeat L + 2 bytes, starting d + 1 bytes back
 *   111ddddd │ LLLLLLLL │ dddddddd    the same for L + 9 bytes
 * </pre>
 */
final class Lzf {
  private static final int MAX_DISTANCE = 1 << 13;

  /** Three bytes can stand for 264. */
  private static final int MAX_RATIO = 88;

  private static final byte[] NONE = {};

  private final RdbInput input;
  private final long endOffset;
  private final long length;

  /** The last bytes of the previous part. */
  private byte[] window = NONE;

  private long produced;

  /** The bytes that the current instruction has yet to produce. */
  private int runBytes;

  /** 0 while the current instruction is a literal. */
  private int distance;

  Lzf(RdbInput input, long compressedLength, long length) throws RdbException {
    if (length <= 0 || length / MAX_RATIO > compressedLength) {
      throw input.damaged(
          compressedLength + " compressed bytes cannot hold " + Long.toUnsignedString(length));
    }
    this.input = input;
    this.endOffset = input.offset() + compressedLength;
    this.length = length;
  }

  /** Each part but the last must have at least {@link #MAX_DISTANCE} bytes. */
  void fill(byte[] target) throws RdbException {
    for (int at = 0; at < target.length; ) {
      if (runBytes == 0) {
        readInstruction();
      }
      int count = Math.min(runBytes, target.length - at);
      if (distance == 0) {
        input.fill(target, at, at + count);
      } else if (distance > at) {
        count = Math.min(count, distance - at);
        System.arraycopy(window, window.length + at - distance, target, at, count);
      } else {
        repeat(target, at, count);
      }
      at += count;
      produced += count;
      runBytes -= count;
    }
    if (produced < length) {
      window = Arrays.copyOfRange(target, target.length - MAX_DISTANCE, target.length);
    }
    if (produced == length && (runBytes > 0 || input.offset() != endOffset)) {
      throw wrongLength();
    }
  }

  /** A run may overlap its own source. Then each copy doubles what the next one can take. */
  private void repeat(byte[] target, int at, int count) {
    for (int done = 0; done < count; done += distance + done) {
      System.arraycopy(
          target, at - distance, target, at + done, Math.min(distance + done, count - done));
    }
  }

  private void readInstruction() throws RdbException {
    if (input.offset() >= endOffset) {
      throw wrongLength();
    }
    int first = input.unsignedByte();
    int run = first >> 5;
    if (run == 0) {
      runBytes = first + 1;
      distance = 0;
      return;
    }
    runBytes = run + 2 + (run == 7 ? input.unsignedByte() : 0);
    distance = ((first & 0x1f) << 8 | input.unsignedByte()) + 1;
    if (distance > produced) {
      throw input.damaged("a compressed string refers to bytes before its start");
    }
  }

  private RdbException wrongLength() {
    return input.damaged("a compressed string does not have its length of " + length + " bytes");
  }
}
