package heartwood.server.net.peer;

import heartwood.raft.message.Frame;
import heartwood.raft.message.MalformedException;
import java.nio.ByteBuffer;
import net.jpountz.lz4.LZ4Exception;
import net.jpountz.lz4.LZ4Factory;
import org.jspecify.annotations.Nullable;

/**
 * The body of a frame that holds another frame's body, compressed. Big endian. Stateless.
 *
 * <pre>
 *   0  kind     1   of the original: MESSAGE or FRAGMENT
 *   1  length   4   of the original body, at most that of a frame
 *   5  one LZ4 block
 * </pre>
 *
 * Frames are compressed one by one, so a connection has no state and no frame delays its loop for
 * long.
 */
final class CompressedFrames {
  private static final int HEAD_BYTES = 5;

  /** Compression must save this fraction of a body, or it is not worth the receiver's time. */
  private static final int MIN_SAVING_DIVISOR = 8;

  /** Plain Java with bounds checks. The library's other factories load native code or Unsafe. */
  private static final LZ4Factory LZ4 = LZ4Factory.safeInstance();

  private CompressedFrames() {}

  /** Returns null if compression saves too little. */
  static @Nullable ByteBuffer compress(byte kind, byte[] body) {
    int maxLength = LZ4.fastCompressor().maxCompressedLength(body.length);
    byte[] target = new byte[HEAD_BYTES + maxLength];
    int length =
        HEAD_BYTES
            + LZ4.fastCompressor().compress(body, 0, body.length, target, HEAD_BYTES, maxLength);
    if (length > body.length - body.length / MIN_SAVING_DIVISOR) {
      return null;
    }
    return ByteBuffer.wrap(target, 0, length).put(0, kind).putInt(1, body.length);
  }

  /**
   * Returns the original frame.
   *
   * @throws MalformedException if the body is not what {@link #compress} makes
   */
  static Frame expand(Frame frame) {
    ByteBuffer body = frame.body();
    if (body.remaining() <= HEAD_BYTES) {
      throw new MalformedException("compressed frame is too short");
    }
    byte kind = body.get();
    int length = body.getInt();
    if (kind != PeerFrames.MESSAGE && kind != PeerFrames.FRAGMENT) {
      throw new MalformedException("compressed frame of kind " + kind);
    }
    if (length < 1 || length > Frame.MAX_BODY_BYTES) {
      throw new MalformedException(
          "compressed frame: " + length + " bytes (expected: 1.." + Frame.MAX_BODY_BYTES + ")");
    }
    byte[] block = new byte[body.remaining()];
    body.get(block);
    byte[] original = new byte[length];
    int found;
    try {
      found = LZ4.safeDecompressor().decompress(block, original);
    } catch (LZ4Exception | IndexOutOfBoundsException e) {
      throw new MalformedException("compressed frame is damaged: " + e.getMessage());
    }
    if (found != length) {
      throw new MalformedException(
          "compressed frame: " + found + " bytes (expected: " + length + ")");
    }
    return new Frame(
        kind, frame.from(), frame.group(), frame.protocol(), ByteBuffer.wrap(original));
  }
}
