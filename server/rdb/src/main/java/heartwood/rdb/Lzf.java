package heartwood.rdb;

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

  private final RdbInput input;
  private final long endOffset;
  private final long length;

  /** A ring of the last bytes produced. Its length is a power of two. */
  private final byte[] window;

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
    this.window = new byte[(int) Math.min(MAX_DISTANCE, 2 * Long.highestOneBit(length))];
  }

  void fill(byte[] target) throws RdbException {
    int mask = window.length - 1;
    for (int i = 0; i < target.length; i++) {
      if (runBytes == 0) {
        readInstruction();
      }
      target[i] =
          distance == 0 ? (byte) input.unsignedByte() : window[(int) (produced - distance) & mask];
      window[(int) produced++ & mask] = target[i];
      runBytes--;
    }
    if (produced == length && (runBytes > 0 || input.offset() != endOffset)) {
      throw wrongLength();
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
