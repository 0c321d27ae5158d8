package heartwood.tools.history;

import static heartwood.tools.console.Progress.bytesText;

import heartwood.engine.keyspace.usage.UsageScan.Usage;
import heartwood.engine.keyspace.usage.Uuids;
import heartwood.resp.Reply;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.TextTable;
import heartwood.tools.help.Page;
import java.io.PrintWriter;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood usage}: the sizes of a node's files, and of the keys by prefix. */
@Command(
    name = "usage",
    description = "Shows what fills the disk: keys and history by prefix, the log and free pages.",
    footer = "Without an address, it uses the local cluster if nothing listens on 6379.")
@Page(examples = {"heartwood usage", "heartwood usage -p 6379 --match 'app:*'"})
public final class UsageCommand implements Callable<Integer> {
  /** A smaller prefix is not worth the lines of its parts. */
  private static final long MIN_DIVIDED_BYTES = 16 << 10;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(names = "--match", paramLabel = "PATTERN", description = "Only keys with this pattern.")
  private @Nullable String pattern;

  @Option(names = "--db", paramLabel = "N", description = "Only this database. Default: all.")
  private @Nullable Integer onlyDatabase;

  @Mixin private Escapes escapes = new Escapes();

  @Override
  public Integer call() {
    List<Integer> databases = EraseCommand.databases(onlyDatabase, onlyDatabase == null);
    connect.fallBackToLocalCluster();
    ToolRights.USAGE.in(databases.get(databases.size() - 1)).require(connect.all());
    PrintWriter out = Stdio.outWriter();
    TextTable table =
        new TextTable("db", "total", "keys", "current", "deleted", "history", "pattern");
    try (RetryingClient cluster = RetryingClient.connectToNode(connect.all())) {
      printFiles(cluster, out);
      try (Progress progress = Progress.begin("measuring", Progress.UNKNOWN)) {
        for (int database : databases) {
          addRows(table, database, measure(cluster, database, progress).tree(), "");
        }
      }
    }
    String rows = table.toString();
    if (rows.isBlank()) {
      out.println("Found no key that you may read.");
    } else {
      out.println(rows);
      out.println(
          "These estimates omit search indexes, and partly filled pages, which can double a size.");
      out.println(
          "They cover the keys that you may read"
              + (pattern == null ? "." : " and that match. A line's pattern may match more."));
      out.printf(
          "To delete keys and free their space: heartwood erase %s --delete --db N --match 'PATTERN'%s%n",
          connect.arguments(), rows.contains("\\") ? " --escaped" : "");
      out.println("Without --delete, that frees only their history.");
    }
    out.flush();
    return ExitCode.OK;
  }

  private static void printFiles(RetryingClient cluster, PrintWriter out) {
    Map<String, String> info = new HashMap<>(cluster.info("history"));
    info.putAll(cluster.info("memory"));
    UnaryOperator<String> size = field -> bytesText(Words.infoNumber(info, field));
    out.printf(
            "The disk of %s%n  state  %s, with %s of free pages%n"
                + "         %s of recent writes are only in memory and in the log, until a checkpoint%n"
                + "  log    %s%n  free   %s%n%n",
            cluster.options().address(),
            size.apply("state_bytes"),
            size.apply("state_free_bytes"),
            size.apply("used_memory_overlay"),
            size.apply("log_file_bytes"),
            size.apply("disk_free_bytes"))
        .flush();
  }

  private PrefixTotals measure(RetryingClient cluster, int database, Progress progress) {
    PrefixTotals totals = new PrefixTotals();
    byte[] match = escapes.pattern(pattern == null ? "*" : pattern);
    String cursor = "0";
    do {
      Reply reply = cluster.callIn(database, "TIMELINE", "USAGE", match, "CURSOR", cursor);
      List<Reply> page = Words.list(RewindCommand.require(reply, "TIMELINE USAGE"));
      Words.list(page.get(1)).forEach(group -> progress.add(totals.add(Words.list(group))));
      cursor = Words.text(page.get(0));
    } while (!cursor.equals("0"));
    return totals;
  }

  private static void addRows(
      TextTable table, int database, PrefixTotals.Line line, String indent) {
    Usage usage = line.usage();
    addRow(table, database, usage, indent + patternOf(usage));
    if (!line.children().isEmpty() && (indent.isEmpty() || usage.allBytes() >= MIN_DIVIDED_BYTES)) {
      line.children().forEach(child -> addRows(table, database, child, indent + "  "));
      addRow(table, database, line.rest(), indent + "  (the rest)");
    }
  }

  private static void addRow(TextTable table, int database, Usage usage, String name) {
    if (usage.allBytes() > 0) {
      table.row(
          String.valueOf(database),
          bytesText(usage.allBytes()),
          String.valueOf(usage.keyCount),
          bytesText(usage.bytes),
          String.valueOf(usage.deletedCount),
          bytesText(usage.historyBytes),
          name);
    }
  }

  private static String patternOf(Usage usage) {
    return switch (usage.kind) {
      case PREFIX -> Escapes.literalOf(usage.name) + "*";
      case KEY -> Escapes.literalOf(usage.name);
      case UUIDS -> Uuids.PATTERN;
    };
  }
}
