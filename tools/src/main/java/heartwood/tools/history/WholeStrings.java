package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.engine.history.diff.Change;
import heartwood.engine.history.diff.DiffPage;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.Words;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Reads the old and new value of a long string. A diff has only the pieces that differ, and those
 * end inside words and characters. Confined to one thread.
 */
final class WholeStrings {
  /** Commands whose changes stay in pieces, which say more than two copies of a bitmap or a log. */
  private static final Set<String> EDITS = Set.of("append", "setrange", "setbit", "bitfield");

  private final RetryingClient cluster;
  private final int database;

  WholeStrings(RetryingClient cluster, int database) {
    this.cluster = cluster;
    this.database = database;
  }

  /**
   * Returns one change in place of all pieces. Returns null if a value is too long or cannot be
   * read, for example because it had expired.
   *
   * @param piece the first change of the kind {@code bytes} or {@code length}
   * @param command the one that made it, or several with spaces between them
   */
  @Nullable Change tryRead(FeedItem item, Change piece, String command, boolean isCreated) {
    if (!piece.kind().equals("bytes") || EDITS.containsAll(List.of(command.split(" ")))) {
      return null;
    }
    boolean isGone = !item.text("event").equals("set");
    byte[] before = isCreated ? null : tryRead(item, item.revision() - 1);
    byte[] after = isGone ? null : tryRead(item, item.revision());
    int offset = Integer.parseInt(new String(requireNonNull(piece.name()), UTF_8));
    return (isCreated || holds(before, offset, piece.before()))
            && (isGone || holds(after, offset, piece.after()))
        ? new Change("value", null, null, before, after, false)
        : null;
  }

  private byte @Nullable [] tryRead(FeedItem item, long revision) {
    byte[] key = requireNonNull(item.key());
    int last = DiffPage.MAX_VALUE_BYTES;
    Reply reply = cluster.callIn(database, "AT", "@" + revision, "GETRANGE", key, 0, last);
    byte[] value = reply instanceof Reply.BulkString ? Words.bytes(reply) : null;
    return value == null || value.length > last ? null : value;
  }

  /** Whether a value is the one that the diff has compared. */
  private static boolean holds(byte @Nullable [] value, int offset, byte @Nullable [] piece) {
    if (value == null || piece == null) {
      return value != null && value.length == offset;
    }
    int end = offset + piece.length;
    return end <= value.length && Arrays.equals(value, offset, end, piece, 0, piece.length);
  }
}
