package heartwood.server.net.forward;

import heartwood.resp.EncodedReplies;
import heartwood.server.replication.NoResult;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Before cluster version 4, a leader can report {@link NoResult} only as the text of a reply. A
 * script may return the same text, so each node of this release guards against that by itself: the
 * leader in {@link #ofResults}, and a follower by checking its log. Stateless.
 */
final class UnmarkedReplies {
  private static final byte[] NOT_EXECUTED = NoResult.NOT_EXECUTED.reply();
  private static final byte[] UNCERTAIN = NoResult.UNCERTAIN.reply();

  private UnmarkedReplies() {}

  static ByteBuffer of(NoResult why, int count) {
    byte[] reply = why.reply();
    ByteBuffer replies = ByteBuffer.allocate(count * reply.length);
    while (replies.hasRemaining()) {
      replies.put(reply);
    }
    return replies.flip();
  }

  /**
   * Replaces each result that reads as "not executed" by "uncertain". Then no follower sends the
   * write again. It finds the write in its own log, and takes the script's reply from there.
   */
  static ByteBuffer ofResults(byte[] bytes, int offset, int length) {
    ByteArrayOutputStream changed = null;
    int copied = offset;
    for (int start = offset, end; start < offset + length; start = end) {
      end = EncodedReplies.endOf(bytes, start);
      if (claimOf(bytes, start, end) == NoResult.NOT_EXECUTED) {
        changed = changed == null ? new ByteArrayOutputStream() : changed;
        changed.write(bytes, copied, start - copied);
        changed.writeBytes(UNCERTAIN);
        copied = end;
      }
    }
    if (changed == null) {
      return ByteBuffer.wrap(bytes, offset, length);
    }
    changed.write(bytes, copied, offset + length - copied);
    return ByteBuffer.wrap(changed.toByteArray());
  }

  /** What a reply claims about its command; null if it is a result. */
  static @Nullable NoResult claimOf(byte[] bytes, int start, int end) {
    if (Arrays.equals(bytes, start, end, NOT_EXECUTED, 0, NOT_EXECUTED.length)) {
      return NoResult.NOT_EXECUTED;
    }
    return Arrays.equals(bytes, start, end, UNCERTAIN, 0, UNCERTAIN.length)
        ? NoResult.UNCERTAIN
        : null;
  }
}
