package heartwood.server.net.connection;

import heartwood.resp.EncodedReplies;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Reads what a {@link MemorySocket} sends, as one line of text for each reply: {@code $1 x} for a
 * bulk string. Confined to one thread.
 */
public final class ReplyLines {
  /** The beginning of a reply whose rest has not arrived. */
  private byte[] rest = {};

  /** Takes the next bytes, and returns the replies that they complete. */
  public List<String> read(byte[] more) {
    byte[] bytes = Arrays.copyOf(rest, rest.length + more.length);
    System.arraycopy(more, 0, bytes, rest.length, more.length);
    List<String> lines = new ArrayList<>();
    int start = 0;
    for (int end = endOf(bytes, start); end <= bytes.length; end = endOf(bytes, start)) {
      lines.add(text(bytes, start, end - start));
      start = end;
    }
    rest = Arrays.copyOfRange(bytes, start, bytes.length);
    return lines;
  }

  /** Where a reply ends; beyond the bytes if it is incomplete. */
  private static int endOf(byte[] bytes, int start) {
    try {
      return start == bytes.length ? Integer.MAX_VALUE : EncodedReplies.endOf(bytes, start);
    } catch (IndexOutOfBoundsException incomplete) {
      return Integer.MAX_VALUE;
    }
  }

  /** Converts one reply to text, with spaces for line breaks. */
  public static String text(byte[] bytes, int offset, int length) {
    return new String(bytes, offset, length, StandardCharsets.UTF_8).replace("\r\n", " ").strip();
  }
}
