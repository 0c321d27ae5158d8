package heartwood.engine.keyspace;

import java.nio.ByteBuffer;

/**
 * A script outside the state: in a node's memory, in a log entry, or in a frame to the leader.
 * Immutable.
 *
 * <pre>
 *   SHA-1 20 │ flush count 8 │ text          big endian
 * </pre>
 *
 * @param flushCount how often SCRIPT FLUSH had run when the script was used. The next flush
 *     invalidates this copy, wherever it is
 */
public record ScriptText(byte[] sha1, long flushCount, byte[] text) {
  static final int SHA1_BYTES = 20;

  public byte[] encode() {
    return ByteBuffer.allocate(SHA1_BYTES + Long.BYTES + text.length)
        .put(sha1)
        .putLong(flushCount)
        .put(text)
        .array();
  }

  public static ScriptText decode(ByteBuffer source) {
    byte[] sha1 = new byte[SHA1_BYTES];
    long flushCount = source.get(sha1).getLong();
    return new ScriptText(sha1, flushCount, KeyLayout.bytes(source));
  }
}
