package heartwood.tools.cli;

import heartwood.resp.Reply;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.ZoneId;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Shows the commands of history to a person at a terminal. It asks the node for what a reply lacks.
 * Confined to its client's thread.
 */
final class HistoryViews {
  /** The most further requests for one reply. */
  private static final int MAX_REQUESTS = 100;

  private final RedisClient client;

  HistoryViews(RedisClient client) {
    this.client = client;
  }

  /** Null if the reply has no view of its own. */
  @Nullable String of(List<byte[]> words, Reply reply) throws IOException {
    return switch (word(words, 0)) {
      case "timeline" ->
          word(words, 1).equals("show")
              ? RevisionText.of(lastChange(words, reply), ZoneId.systemDefault())
              : null;
      case "history" ->
          HistoryTable.of(
              reply, asksForSenders(words), ZoneId.systemDefault(), changedFields(words, reply));
      case "rewind" -> RewindTable.of(reply);
      default -> null;
    };
  }

  /** The warning for a purge of a pattern, or a REWIND to an empty database; otherwise null. */
  @Nullable String warning(List<byte[]> words) throws IOException {
    if (words.size() > 2
        && word(words, 0).equals("timeline")
        && word(words, 1).equals("purge")
        && word(words, 2).contains("*")) {
      return "WARNING: TIMELINE PURGE takes one key. For a pattern, run heartwood erase --match.";
    }
    int to = words.size() - 2;
    while (to > 1 && !word(words, to).equals("to")) {
      to--;
    }
    boolean isRewindToTime =
        word(words, 0).equals("rewind")
            && to > 1
            && !word(words, to + 1).matches("[@~].*")
            && !word(words, words.size() - 1).equals("dryrun");
    return isRewindToTime
            && client
                .call(Words.of("AT", words.get(to + 1), "DBSIZE"))
                .equals(new Reply.IntegerReply(0))
        ? "WARNING: the database held no key at that time, so this REWIND deletes keys."
        : null;
  }

  /** Whether HISTORY has the option WITHCONNECTION, and not just a field of that name. */
  private static boolean asksForSenders(List<byte[]> words) {
    int at = 2;
    while (at < words.size() && !word(words, at).equals("withconnection")) {
      at += word(words, at).matches("field|path|from|to|count") ? 2 : 1;
    }
    return at < words.size();
  }

  /** The last revision before a time has often changed no key. */
  private Reply lastChange(List<byte[]> words, Reply reply) throws IOException {
    Reply shown = reply;
    boolean hasSender = words.size() == 4 && word(words, 3).equals("withconnection");
    boolean isTime = (words.size() == 3 || hasSender) && !word(words, 2).startsWith("@");
    for (int i = 0; isTime && i < MAX_REQUESTS && isMap(shown) && keysOf(shown).isEmpty(); i++) {
      long before = Words.number(Words.field(shown, "revision")) - 1;
      List<byte[]> request = Words.of("TIMELINE", "SHOW", "@" + before);
      request.addAll(words.subList(3, words.size()));
      shown = client.call(request);
    }
    return keysOf(shown).isEmpty() ? reply : shown;
  }

  /**
   * For the versions of a hash, by their revisions. A user without the right sees only the sizes.
   */
  private Map<Long, String> changedFields(List<byte[]> words, Reply reply) throws IOException {
    Map<Long, String> texts = new HashMap<>();
    for (Reply version : reply instanceof Reply.Array all ? all.elements() : List.<Reply>of()) {
      List<Reply> fields = Words.list(version);
      boolean isWholeHash =
          fields.size() > 5
              && Words.text(fields.get(3)).equals("hash")
              && fields.get(4) instanceof Reply.IntegerReply
              && fields.get(5) instanceof Reply.IntegerReply;
      if (isWholeHash && texts.size() < MAX_REQUESTS) {
        long revision = Words.number(fields.get(0));
        List<Reply> keys =
            keysOf(client.call(Words.of("TIMELINE", "SHOW", "@" + revision, "KEY", words.get(1))));
        if (keys.isEmpty()) {
          break;
        }
        texts.put(revision, RevisionText.fieldsOf(Words.list(Words.field(keys.get(0), "changes"))));
      }
    }
    return texts;
  }

  private static boolean isMap(Reply reply) {
    return reply instanceof Reply.Array || reply instanceof Reply.MapReply;
  }

  private static List<Reply> keysOf(Reply revision) {
    return isMap(revision) ? Words.list(Words.field(revision, "keys")) : List.of();
  }

  private static String word(List<byte[]> words, int position) {
    return position < words.size()
        ? new String(words.get(position), StandardCharsets.UTF_8).toLowerCase(Locale.ROOT)
        : "";
  }
}
