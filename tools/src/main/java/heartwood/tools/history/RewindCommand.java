package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.history.KeyRewinder.Outcome;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code heartwood rewind}: previews, asks, and undoes the changes of an interval. */
@Command(
    name = "rewind",
    description = "Undoes the changes since a moment, or those between two moments.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "A moment is -5m, @48213, 2026-11-21T03:15:55Z or #pin.",
      "Example: heartwood rewind -p 6379 --match 'price:*' --to -10m --until -8m"
    })
public final class RewindCommand implements Callable<Integer> {
  /** An interrupted run leaves its pin, so that it can be resumed for this long. */
  private static final int PIN_SECONDS = 86_400;

  @Option(
      names = {"-p", "--ports"},
      split = ",",
      paramLabel = "[HOST:]PORT",
      description = "Addresses of one or more members, which report the others. Default: 6379.")
  private List<String> addresses = List.of("6379");

  @Mixin private ConnectOptions connect = new ConnectOptions();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "MOMENT",
      description = "The last moment at which the data was right.")
  private String to = "";

  @Option(
      names = "--until",
      paramLabel = "MOMENT",
      description = "The end of the damage. Keys written after it are kept. Default: now.")
  private String until = "now";

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "Only keys with this pattern: in database 0, unless --db or --all is given.")
  private @Nullable String pattern;

  @Option(names = "--db", paramLabel = "N", description = "The keys of this database.")
  private @Nullable Integer database;

  @Option(names = "--all", description = "The keys of all databases.")
  private boolean isAll;

  @Option(names = "--only-rewound", description = "Only keys that a rewind wrote last.")
  private boolean isOnlyRewound;

  @Option(names = "--dry-run", description = "Show the preview, and change no key.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask.")
  private boolean isConfirmed;

  @Option(names = "--list", description = "Print every key with its database and result.")
  private boolean lists;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    List<Integer> databases = databases();
    MomentOption.requirePlausible("--to", to);
    MomentOption.requirePlausible("--until", until);
    List<ClientOptions> nodes = addresses.stream().map(connect::to).toList();
    rights(databases).require(nodes);
    try (RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      cluster.waitWhileAlive(RetryingClient.TIMEOUT); // One large key may take minutes.
      long first = resolve(cluster, "--to", to);
      long last = resolve(cluster, "--until", until);
      if (first > last) {
        throw Failure.usage("--to is later than --until");
      }
      if (!MomentOption.isRevision(to)
          && allDatabases().stream().allMatch(each -> Rewind.isEmpty(cluster, each, first))) {
        throw MomentOption.withoutKeys("--to", to);
      }
      Rewind rewind =
          new Rewind(
              first,
              last,
              databases,
              pattern == null ? "*" : pattern,
              isOnlyRewound,
              Rewind.canListMissing(cluster));
      // A pin belongs to its user, so each user needs a name of its own.
      String user = connect.user().isEmpty() ? "" : "-%08x".formatted(connect.user().hashCode());
      String pin = "rewind-" + first + "-" + last + user;
      require(cluster.call("TIMELINE", "PIN", pin, "@" + first, "EX", PIN_SECONDS), "TIMELINE PIN");
      int exitCode = run(cluster, rewind);
      cluster.call("TIMELINE", "UNPIN", pin);
      return exitCode;
    }
  }

  private List<Integer> databases() {
    if (isAll && database != null) {
      throw Failure.usage("give either --db or --all");
    } else if (isAll) {
      return allDatabases();
    } else if (database == null && pattern == null) {
      throw Failure.usage("say which keys to rewind: --match PATTERN, --db N or --all");
    }
    return List.of(database == null ? 0 : database);
  }

  private ToolRights rights(List<Integer> databases) {
    ToolRights rights = ToolRights.REWIND.in(databases.get(databases.size() - 1));
    return MomentOption.isRevision(to) ? rights : rights.and("AT now DBSIZE");
  }

  private static List<Integer> allDatabases() {
    return IntStream.range(0, Keyspace.DEFAULT_DATABASES).boxed().toList();
  }

  private long resolve(RetryingClient cluster, String option, String moment) {
    List<Reply> found = Words.list(require(cluster.call("TIMELINE", "RESOLVE", moment), option));
    long revision = Words.number(found.get(0));
    say("%-7s is revision @%d, written at %s", option, revision, Words.text(found.get(2)));
    return revision;
  }

  static Reply require(Reply reply, String what) {
    String error = Words.error(reply);
    if (error != null) {
      throw Failure.failed(what + ": " + error);
    }
    return reply;
  }

  private int run(RetryingClient cluster, Rewind rewind) throws IOException {
    Tally preview = pass(cluster, rewind, true, Progress.UNKNOWN);
    if (preview.changed() == 0) {
      say(preview.leftOut().isEmpty() ? "Nothing to undo." : "No key can be changed.");
      sayLeftOut(preview, rewind);
      return ExitCode.OK;
    }
    if (isDryRun) {
      say("This would change %,d keys. No key was changed.", preview.changed());
      sayLeftOut(preview, rewind);
      return ExitCode.OK;
    }
    sayLeftOut(preview, rewind);
    if (!isConfirmed && !ask(preview)) {
      say("No key was changed. Without a terminal, add --yes.");
      return ExitCode.FAILED;
    }
    say("If this is interrupted, resume it with:");
    say("  %s", commandLine(rewind.toRevision(), rewind.untilRevision(), isOnlyRewound));
    Tally done = pass(cluster, rewind, false, preview.count(Outcome.values()));
    long end =
        Words.number(Words.list(require(cluster.call("TIMELINE", "NOW"), "TIMELINE")).get(0));
    say("Changed %,d keys. To undo this rewind:", done.changed());
    say("  %s", commandLine(rewind.untilRevision(), end, true));
    sayLeftOut(done, rewind);
    return ExitCode.OK;
  }

  private void sayLeftOut(Tally tally, Rewind rewind) {
    tally.leftOut().forEach(line -> say("%s", line));
    if (!rewind.listsMissing()) {
      say(
          "Keys whose history was trimmed, purged or excluded are not restored. To name them, this needs cluster version 4.");
    }
  }

  /** Goes over all keys once, and prints the totals. */
  private Tally pass(RetryingClient cluster, Rewind rewind, boolean isPreview, long keyCount) {
    Tally tally = new Tally();
    boolean isListed = lists && isPreview == isDryRun;
    try (Progress progress = Progress.beginKeys(isPreview ? "comparing" : "rewinding", keyCount)) {
      rewind.run(
          cluster,
          isPreview,
          (in, outcome, key) -> {
            if (!tally.add(in, outcome, key)) {
              return;
            }
            progress.add(1);
            if (isListed) {
              say("%d %s %s", in, outcome.name().toLowerCase(Locale.ROOT), KeyText.quoteWhole(key));
            }
          });
    }
    say("%n%s", tally.table(isPreview));
    return tally;
  }

  private boolean ask(Tally preview) throws IOException {
    out().format(Locale.ROOT, "Change %,d keys? [y/N] ", preview.changed()).flush();
    String answer = new BufferedReader(new InputStreamReader(System.in, UTF_8)).readLine();
    return answer != null && answer.strip().matches("(?i)y(es)?");
  }

  /** This command for another interval. It leaves out the options that may hold a password. */
  private String commandLine(long first, long last, boolean onlyRewound) {
    return "heartwood rewind -p "
        + String.join(",", addresses)
        + (pattern == null ? "" : " --match '" + pattern.replace("'", "'\\''") + "'")
        + (database == null ? "" : " --db " + database)
        + (isAll ? " --all" : "")
        + (" --to @" + first + " --until @" + last)
        + (onlyRewound ? " --only-rewound" : "");
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private void say(String format, Object... arguments) {
    out().println(String.format(Locale.ROOT, format, arguments));
    out().flush();
  }

  private PrintWriter out() {
    return requireNonNull(spec).commandLine().getOut();
  }
}
