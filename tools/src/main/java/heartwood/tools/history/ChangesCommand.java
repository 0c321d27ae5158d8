package heartwood.tools.history;

import heartwood.engine.command.feed.FeedName;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code heartwood changes}: prints the change feed. Confined to the main thread. */
@Command(
    name = "changes",
    description = "Prints the changes of keys as JSON lines or CSV, and can wait for new ones.",
    footer = {
      "Without --from or --after it begins with the oldest change that is kept, or with --follow at the next change.",
      "A moment is a time ago (-5m), a revision (@48213), a timestamp (2026-11-21T03:15:55Z) or the name of a pin (#before-deploy).",
      "Without an address, it uses the local cluster if nothing listens on 6379."
    })
@Page(
    examples = "heartwood changes --match 'user:*' --from -10m --follow",
    groups = {
      "The interval: --from --until --after --follow --cursor-file",
      "Which keys: --match --field --db --escaped",
      "The lines: --diff --with-connection --progress --csv --raw"
    })
public final class ChangesCommand implements Callable<Integer> {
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

  @Option(
      names = "--cursor-file",
      paramLabel = "FILE",
      description = "Keep the position here. A later run resumes from it, whatever --from says.")
  private @Nullable Path cursorFile;

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Only keys with this pattern. May be repeated.")
  private List<String> patterns = new ArrayList<>();

  @Option(
      names = "--field",
      paramLabel = "PATTERN",
      description = "Only these fields and members, also of JSON. Implies --diff. May be repeated.")
  private List<String> fields = new ArrayList<>();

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

  @Option(names = "--csv", description = "Print CSV, with a row for each changed field.")
  private boolean isCsv;

  @Option(
      names = "--raw",
      description = "With --csv, for programs: no byte order mark, and no escapes before formulas.")
  private boolean isRaw;

  @Override
  public Integer call() throws IOException {
    requireValidOptions();
    ChangeFilter filter = new ChangeFilter(patterns, fields, escapes);
    connect.fallBackToLocalCluster();
    List<ClientOptions> nodes = connect.all();
    boolean hasDiffs = showsDiffs || isCsv || filter.namesFields();
    (hasDiffs || showsSenders ? ToolRights.CHANGES.and("TIMELINE SHOW now") : ToolRights.CHANGES)
        .in(database)
        .require(nodes);
    try (CursorFile cursor = cursorFile == null ? null : CursorFile.open(cursorFile, selection());
        RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      FeedClient feed =
          new FeedClient(
              cluster,
              database,
              FeedName.prefix(hasDiffs, showsSenders || isCsv),
              filter.feedPattern(),
              cursor == null ? Failure::failed : cursor::compacted);
      if (cursor != null) {
        cursor.requireCluster(feed.incarnation());
      }
      long last = feed.revisionOf(until == null ? "now" : until);
      String saved = cursor == null ? null : cursor.id();
      String id = saved != null ? saved : firstId(feed, last);

      RecordOutput out = new RecordOutput();
      boolean isAppending = cursor != null && out.isAppending();
      if (isAppending) {
        out.endTornRecord(isCsv);
      }
      ChangeFormat format =
          isCsv
              ? new ChangeTable(
                  out, filter, new WholeStrings(cluster, database), isRaw, !isAppending)
              : new ChangeLines(out, filter, showsProgress);
      try (Progress progress =
          Progress.beginCount("reading", Progress.UNKNOWN, "change", "changes")) {
        // The line would mix with the rows on a terminal.
        LongConsumer onPage = isCsv && out.isFile() && !follows ? progress::add : count -> {};
        new FeedPrinter(feed, filter, format, out, cursor, onPage)
            .print(id, follows ? FeedPrinter.ENDLESS : last);
      }
      if (format instanceof ChangeTable table) {
        table.warnings().forEach(Stdio.err()::println);
      }
    } catch (RecordOutput.ClosedException e) {
      if (cursorFile != null) {
        throw e;
      }
    }
    return ExitCode.OK;
  }

  private void requireValidOptions() {
    if (from != null && after != null) {
      throw Failure.usage("give either --from or --after");
    }
    if (until != null && follows) {
      throw Failure.usage("give either --until or --follow");
    }
    if (until != null) {
      MomentOption.requirePlausible("--until", until);
    }
    if (after != null && !after.matches("\\d{1,18}-\\d{1,18}")) {
      throw Failure.usage("--after '" + after + "' (expected: an id such as 48213-1)");
    }
    if (isRaw && !isCsv) {
      throw Failure.usage("--raw needs --csv");
    }
    if (showsProgress && isCsv) {
      throw Failure.usage("give either --progress or --csv. To resume CSV, use --cursor-file");
    }
  }

  private String selection() {
    return database + " " + new TreeSet<>(patterns) + new TreeSet<>(fields) + escapes.option();
  }

  private String firstId(FeedClient feed, long last) {
    if (from == null) {
      return after != null ? after : follows ? FeedPrinter.endOf(last) : FeedPrinter.OLDEST;
    }
    long first = feed.revisionOf(from);
    if (until != null && first > last) {
      throw Failure.usage("--from is later than --until");
    }
    return FeedPrinter.endOf(first);
  }
}
