package heartwood.tools.history;

import static heartwood.tools.history.RewindCommand.require;

import heartwood.resp.Reply;
import heartwood.server.command.feed.FeedName;
import heartwood.server.keyspace.name.GlobPattern;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RespConnection;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood changes}: prints the change feed. Confined to the main thread. */
@Command(
    name = "changes",
    description = "Prints the changes of keys as JSON lines, and can wait for new ones.",
    footer = {
      "Without --from or --after it begins with the oldest change that is kept, or with --follow at the next change.",
      "A moment is a time ago (-5m), a revision (@48213), a timestamp (2026-11-21T03:15:55Z) or the name of a pin (#before-deploy).",
      "Without an address, it uses the local cluster if nothing listens on 6379."
    })
@Page(
    examples = "heartwood changes --match 'user:*' --from -10m --follow",
    groups = {
      "The interval: --from --until --after --follow",
      "Which keys: --match --db --escaped",
      "The lines: --diff --with-connection --progress"
    })
public final class ChangesCommand implements Callable<Integer> {
  private static final int BLOCK_MILLIS = 1000;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(names = "--from", paramLabel = "MOMENT", description = "Begin after this moment.")
  private @Nullable String from;

  @Option(
      names = "--until",
      paramLabel = "MOMENT",
      description = "End at this moment. Default: now.")
  private @Nullable String until;

  @Option(names = "--after", paramLabel = "ID", description = "Resume after a line with this id.")
  private @Nullable String after;

  @Option(names = "--match", paramLabel = "PATTERN", description = "Only keys with this pattern.")
  private String pattern = "*";

  @Mixin private Escapes escapes = new Escapes();

  @Option(names = "--db", paramLabel = "N", description = "The database. Default: 0.")
  private int database;

  @Option(
      names = {"-f", "--follow"},
      description = "Keep waiting for changes.")
  private boolean follows;

  @Option(names = "--progress", description = "Also print progress lines, for --after.")
  private boolean showsProgress;

  @Option(names = "--diff", description = "Add each changed element with its old and new value.")
  private boolean showsDiffs;

  @Option(
      names = "--with-connection",
      description = "Add the address and connection of each write.")
  private boolean showsSenders;

  /** The connection whose cluster was last checked, and the incarnation of the first one. */
  private @Nullable RespConnection checked;

  private @Nullable String incarnation;

  private boolean mayCallExists = true;
  private boolean mayReadKey = true;

  @Override
  public Integer call() throws IOException {
    if (from != null && after != null) {
      throw Failure.usage("give either --from or --after");
    }
    if (until != null && follows) {
      throw Failure.usage("give either --until or --follow");
    }
    if (until != null) {
      MomentOption.requirePlausible("--until", until);
    }
    if (after != null && !after.matches("\\d+-\\d+")) {
      throw Failure.usage("--after '" + after + "' (expected: an id such as 48213-1)");
    }
    connect.fallBackToLocalCluster();
    List<ClientOptions> nodes = connect.all();
    (showsDiffs || showsSenders ? ToolRights.CHANGES.and("TIMELINE SHOW now") : ToolRights.CHANGES)
        .in(database)
        .require(nodes);
    try (RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      requireSameCluster(cluster);
      long last = revisionOf(cluster, until == null ? "now" : until);
      String id = after != null ? after : follows ? (last + 1) + "-0" : "0";
      if (from != null) {
        long first = revisionOf(cluster, from);
        if (until != null && first > last) {
          throw Failure.usage("--from is later than --until");
        }
        id = (first + 1) + "-0";
      }
      print(cluster, id, follows ? Long.MAX_VALUE : last);
      return ExitCode.OK;
    }
  }

  private static long revisionOf(RetryingClient cluster, String moment) {
    Reply found = require(cluster.call("TIMELINE", "RESOLVE", moment), "TIMELINE RESOLVE");
    return Words.number(Words.list(found).get(0));
  }

  /** Prints until the last revision, or until the output is closed. */
  private void print(RetryingClient cluster, String firstId, long lastRevision) throws IOException {
    PrintWriter out = Stdio.outWriter();
    String id = firstId;
    while (!isClosed(out) && !Thread.interrupted()) {
      List<Reply> entries = read(cluster, id);
      if (entries.isEmpty() && !follows) {
        return;
      }
      for (Reply entry : entries) {
        ChangeLine line = new ChangeLine(entry);
        if (line.revision() > lastRevision) {
          out.flush();
          return;
        }
        if (showsProgress || !line.isProgress()) {
          printEntry(cluster, line, out);
        }
        id = line.id();
      }
    }
  }

  /** A large diff takes several lines, so that none needs much memory. */
  private void printEntry(RetryingClient cluster, ChangeLine first, PrintWriter out)
      throws IOException {
    ChangeLine line = first;
    String cursor = first.cursor();
    while (!cursor.equals(ChangeLine.NO_CURSOR) && !isClosed(out)) {
      Reply page =
          require(
              cluster.call("TIMELINE", "SHOW", "@" + first.revision(), "CURSOR", cursor),
              "TIMELINE SHOW");
      requireSameCluster(cluster);
      GlobPattern glob = new GlobPattern(escapes.pattern(pattern));
      for (Reply key : Words.list(Words.field(page, "keys"))) {
        // The pages of a reset have all keys of its database.
        if (Words.field(key, "key") instanceof Reply.BulkString name
            && glob.matches(Words.bytes(name))) {
          ChangeLine next = new ChangeLine(line, key);
          line.markContinued();
          out.println(line.json());
          line = next;
        }
      }
      cursor = Words.text(Words.field(page, "cursor"));
    }
    out.println(line.json());
  }

  /** Both streams swallow a broken pipe. Asking them also flushes them. */
  private static boolean isClosed(PrintWriter out) {
    return out.checkError() || Stdio.out().checkError();
  }

  /** Ids are the same on all nodes, so a read may be repeated on any of them. */
  private List<Reply> read(RetryingClient cluster, String id) throws IOException {
    List<byte[]> xread = follows ? Words.of("XREAD", "BLOCK", BLOCK_MILLIS) : Words.of("XREAD");
    String name = FeedName.prefix(showsDiffs, showsSenders) + pattern;
    byte[] feed = escapes.pattern(name);
    xread.addAll(Words.of("STREAMS", feed, id));
    Reply reply = cluster.callAll(database, List.of(xread)).get(0);
    if (mayReadKey && isKey(cluster, feed)) {
      throw Failure.failed("the key " + name + " hides the feed of that name: rename or delete it");
    }
    requireSameCluster(cluster);
    return require(reply, "XREAD") instanceof Reply.Null
        ? List.of()
        : Words.list(Words.list(Words.list(reply).get(0)).get(1));
  }

  /** Without the right to EXISTS, it reads two streams at once. Only a feed refuses that. */
  private boolean isKey(RetryingClient cluster, byte[] feed) {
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
  private void requireSameCluster(RetryingClient cluster) throws IOException {
    if (cluster.connection() == checked) {
      return;
    }
    Reply info = require(cluster.call("TIMELINE", "INFO"), "TIMELINE INFO");
    String found = Words.text(Words.field(info, "incarnation"));
    if (incarnation != null && !incarnation.equals(found)) {
      throw Failure.failed(
          cluster + " belongs to a cluster that was recovered or replaced: earlier ids are void");
    }
    incarnation = found;
    checked = cluster.connection();
  }
}
