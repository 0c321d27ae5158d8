package heartwood.tools.history;

import heartwood.engine.history.writers.WriterSearch;
import heartwood.resp.Reply;
import heartwood.server.report.MassDeletion;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import heartwood.tools.console.Plural;
import java.io.IOException;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The row of {@code heartwood writers} for a mass deletion that a node has reported. Only the
 * history has its patterns and addresses, and shows them by the user's rights. Immutable.
 */
public final class LossUndo {
  /** The server estimates a higher number. */
  private static final int EXACT_CONNECTIONS = 768;

  private final WriterRow row;

  private LossUndo(WriterRow row) {
    this.row = row;
  }

  /** Returns null if no node shows this user such a row. */
  public static @Nullable LossUndo of(MassDeletion deletion, List<ClientOptions> nodes) {
    return ask(deletion.firstRevision(), deletion.revision(), nodes).stream()
        .filter(row -> row.database() == deletion.database() && !row.kind().equals("flush"))
        .filter(row -> row.texts("commands").stream().anyMatch(deletion.commands()::contains))
        .min(
            Comparator.comparingLong(
                row ->
                    Math.abs(row.number("first") - deletion.firstRevision())
                        + Math.abs(row.number("last") - deletion.revision())))
        .map(LossUndo::new)
        .orElse(null);
  }

  /** Whether the undo of a flush should requeue lists. */
  public static boolean requeuesFlush(long revision, List<ClientOptions> nodes) {
    return ask(revision, revision, nodes).stream()
        .anyMatch(row -> row.kind().equals("flush") && row.undoNumber("requeue") != 0);
  }

  /** If a node replies with an error, as while it is loading, the next one is asked. */
  private static List<WriterRow> ask(long first, long last, List<ClientOptions> nodes) {
    for (ClientOptions node : nodes) {
      try (RedisClient client = new RedisClient(node)) {
        Reply reply =
            client.call(
                "TIMELINE",
                "WRITERS",
                "@" + (first - 1),
                "@" + last,
                "COUNT",
                Integer.toString(WriterSearch.MAX_ROWS),
                "DELETIONS");
        if (Words.error(reply) == null) {
          return new WriterList(reply).rows();
        }
      } catch (IOException e) {
        break; // The search takes too long for a status, and would on any node.
      }
    }
    return List.of();
  }

  /** Whether an undo has just restored the keys, and the node has not yet ended its notice. */
  public boolean isUndone() {
    return !row.hasUndo();
  }

  /** Says who has deleted how many keys. */
  public String subject() {
    long connectionCount = row.number("connection-count");
    List<String> addresses = row.texts("addresses");
    return (connectionCount == 1
            ? "One connection"
            : (connectionCount > EXACT_CONNECTIONS ? "About " : "")
                + Plural.number(connectionCount)
                + " connections")
        + (addresses.isEmpty() ? "" : " from " + WriterTable.addresses(row))
        + " deleted "
        + (row.number("estimated") == 0 ? "" : "about ")
        + Plural.number(row.number("keys"))
        + " keys";
  }

  /** The busiest patterns, for a terminal. */
  public String shownPatterns() {
    return WriterTable.patterns(row);
  }

  public List<String> patterns() {
    return row.unicodePatterns();
  }

  /** The options of {@code heartwood rewind}, unquoted. It must not be undone. */
  public List<String> options() {
    return row.undoOptions();
  }

  /** What the reader must know about the undo. */
  public List<String> warnings() {
    return row.warnings();
  }
}
