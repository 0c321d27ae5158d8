package heartwood.tools.history;

import static heartwood.tools.history.RewindCommand.require;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.engine.history.diff.DiffCursor;
import heartwood.resp.Reply;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ServerError;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads one change feed, from any node of one cluster. Confined to one thread. */
final class FeedClient {
  private static final int BLOCK_MILLIS = 1000;

  private final RetryingClient cluster;
  private final int database;
  private final byte[] feed;
  private final Function<String, Failure> onCompacted;
  private final String incarnation;

  /** The connection whose cluster was last checked. */
  private @Nullable RespConnection checked;

  private @Nullable String idAhead;
  private boolean mayCallExists = true;
  private boolean mayReadKey = true;

  /**
   * @param onCompacted words the error for changes that have left the history
   */
  FeedClient(
      RetryingClient cluster,
      int database,
      String prefix,
      byte[] pattern,
      Function<String, Failure> onCompacted)
      throws IOException {
    this.cluster = cluster;
    this.database = database;
    this.onCompacted = onCompacted;
    feed = Arrays.copyOf(Words.word(prefix), prefix.length() + pattern.length);
    System.arraycopy(pattern, 0, feed, prefix.length(), pattern.length);
    incarnation = askIncarnation(cluster);
    checked = cluster.connection();
  }

  String incarnation() {
    return incarnation;
  }

  long revisionOf(String moment) {
    Reply found = require(cluster.call("TIMELINE", "RESOLVE", moment), "TIMELINE RESOLVE");
    return Words.number(Words.list(found).get(0));
  }

  /** Ids are the same on all nodes, so a read may be repeated on any of them. */
  List<Reply> entriesAfter(String id, boolean waits) throws IOException {
    Reply reply = id.equals(idAhead) ? cluster.takeAhead() : null;
    if (!(reply instanceof Reply.Array)) {
      reply = cluster.callAll(database, List.of(xread(id, waits))).get(0);
    }
    if (mayReadKey && isKey()) {
      throw Failure.failed(
          "the key "
              + new String(feed, UTF_8)
              + " hides the feed of that name: rename or delete it");
    }
    return checked(reply, "XREAD") instanceof Reply.Null
        ? List.of()
        : Words.list(Words.list(Words.list(reply).get(0)).get(1));
  }

  /**
   * Lets the node collect the entries after an id meanwhile. It must follow {@link #entriesAfter}
   * at once, which has checked the connection's cluster.
   */
  void askAhead(String id) {
    idAhead = id;
    cluster.sendAhead(database, xread(id, false));
  }

  private List<byte[]> xread(String id, boolean waits) {
    return waits
        ? Words.of("XREAD", "BLOCK", BLOCK_MILLIS, "STREAMS", feed, id)
        : Words.of("XREAD", "STREAMS", feed, id);
  }

  /** Adds an entry, and the rest of its diff in pages, so that none needs much memory. */
  void addWhole(FeedItem entry, ChangeFilter filter, ChangeFormat format) throws IOException {
    format.add(entry);
    String cursor = entry.has("cursor") ? entry.text("cursor") : DiffCursor.NONE;
    while (!cursor.equals(DiffCursor.NONE)) {
      Reply page = cluster.call("TIMELINE", "SHOW", "@" + entry.revision(), "CURSOR", cursor);
      for (Reply key : Words.list(Words.field(checked(page, "TIMELINE SHOW"), "keys"))) {
        FeedItem part = entry.continuedBy(key);
        // The pages of a reset have the reset itself, and all keys of its database.
        if (part.key() == null ? part.has("unknown") : filter.selects(part)) {
          format.add(part);
        }
      }
      cursor = Words.text(Words.field(page, "cursor"));
    }
  }

  private Reply checked(Reply reply, String command) throws IOException {
    requireSameCluster();
    if (ServerError.of(reply).is("COMPACTED")) {
      throw onCompacted.apply(command + ": " + Words.error(reply));
    }
    return require(reply, command);
  }

  /** Without the right to EXISTS, it reads two streams at once. Only a feed refuses that. */
  private boolean isKey() {
    if (mayCallExists
        && cluster.callAll(database, List.of(Words.of("EXISTS", feed))).get(0)
            instanceof Reply.IntegerReply count) {
      return count.value() > 0;
    }
    mayCallExists = false;
    List<byte[]> probe = Words.of("XREAD", "STREAMS", feed, feed, "$", "$");
    String error = Words.error(cluster.callAll(database, List.of(probe)).get(0));
    // A user who may not read such a key gets NOPERM for the feed too, if the key exists.
    mayReadKey = error == null || !error.startsWith("NOPERM");
    return error == null || error.startsWith("WRONGTYPE");
  }

  /** A cluster that was recovered or restored uses some ids again, for other changes. */
  private void requireSameCluster() throws IOException {
    if (cluster.connection() == checked) {
      return;
    }
    if (!askIncarnation(cluster).equals(incarnation)) {
      throw Failure.failed(
          cluster + " belongs to a cluster that was recovered or replaced: earlier ids are void");
    }
    checked = cluster.connection();
  }

  private static String askIncarnation(RetryingClient cluster) {
    Reply info = require(cluster.call("TIMELINE", "INFO"), "TIMELINE INFO");
    return Words.text(Words.field(info, "incarnation"));
  }
}
