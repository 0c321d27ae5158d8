package heartwood.tools.history;

import static java.util.Objects.requireNonNull;

import heartwood.rdb.KeyText;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.StateDefrag;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.Escapes;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Questions;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/** {@code heartwood erase}: preview, question, purge, each node's files, and the report. */
@Command(
    name = "erase",
    description = "Removes the old values of keys from the history, and from every node's files.",
    footer = {
      "Without --delete, it keeps current values. If no key matches, the exit code is 1.",
      "Without an address, it uses the local cluster if nothing listens on 6379, but only if it can ask at a terminal first."
    })
@Page(
    examples = {
      "heartwood erase -p 6379 user:42 cart:42",
      "heartwood erase -p 6379 --match '*:42' --all",
      "heartwood erase -p 6379 --match 'thumb:*' --delete"
    },
    groups = {
      "What to erase: --match --db --all --delete --escaped",
      "The run: --dry-run --yes --allow-missing",
      "If something is in the way: --force --shorten-history"
    })
public final class EraseCommand implements Callable<Integer> {
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Parameters(paramLabel = "KEY", arity = "0..*", description = "The keys, also deleted ones.")
  private List<String> keys = List.of();

  @Option(
      names = "--match",
      paramLabel = "PATTERN",
      description = "All keys with this pattern, also deleted ones.")
  private @Nullable String pattern;

  @Option(names = "--db", paramLabel = "N", description = "The database. Default: 0.")
  private @Nullable Integer database;

  @Option(names = "--all", description = "Look in all databases.")
  private boolean isAll;

  @Option(names = "--delete", description = "Also delete the current values, and free their space.")
  private boolean deletes;

  @Mixin private Escapes escapes = new Escapes();

  @Option(names = "--dry-run", description = "Show the preview, and change nothing.")
  private boolean isDryRun;

  @Option(names = "--yes", description = "Do not ask for confirmation.")
  private boolean isConfirmed;

  @Option(
      names = "--allow-missing",
      description =
          "Succeed also if no key matches, as when you repeat an erasure, or the keys have left the history.")
  private boolean allowsMissing;

  @Option(
      names = "--force",
      description =
          "Also delete log entries that the archive or a stopped node still needs. The archive then"
              + " has a gap, and the node needs a snapshot.")
  private boolean isForced;

  @Option(
      names = "--shorten-history",
      description =
          "If a disk has no space for a copy of its node's data, drop the oldest history of all keys, on all nodes, until it has.")
  private boolean shortensHistory;

  @Spec private @Nullable CommandSpec spec;

  @Override
  public Integer call() throws IOException {
    if (keys.isEmpty() && pattern == null) {
      throw Failure.usage("say what to erase: keys, or --match PATTERN");
    }
    List<Integer> databases = databases();
    Purge purge =
        new Purge(
            databases,
            keys.stream().map(escapes::word).toList(),
            pattern == null ? null : escapes.pattern(pattern),
            deletes);
    if (Terminals.isInput() && !isConfirmed && !isDryRun) {
      connect.fallBackToLocalCluster();
    }
    List<ClientOptions> nodes = connect.all();
    ToolRights rights = deletes ? ToolRights.ERASE.and("DEL key", "INFO") : ToolRights.ERASE;
    rights = shortensHistory ? rights.and(ToolRights.SHORTEN) : rights;
    rights.in(databases.get(databases.size() - 1)).require(nodes);
    PrintWriter out = Stdio.outWriter();
    try (RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      NodeErasures files = new NodeErasures(cluster, isForced, shortensHistory, out);
      List<String> silent = files.silentNodes();
      Purge.Count found = purge.preview(cluster);
      Map<String, List<String>> oldFolders = files.findOldFolders();
      preview(found, files.size(), silent, out);
      warnOfOldFolders(oldFolders, files.unsureNodes(), out);
      String noMatch = pattern == null || found.hasMatch ? "" : noMatchWarning(purge, cluster);
      out.append(noMatch).flush();
      if (isDryRun) {
        requireMatch(found);
        return ExitCode.OK;
      } else if (!silent.isEmpty() && !isForced) {
        throw Failure.unhealthy(
            "nothing was erased. Start or remove "
                + String.join(", ", silent)
                + ", or add --force");
      } else if (!isConfirmed && !confirm(oldFolders, out)) {
        throw Failure.failed(
            "nothing was erased." + (Terminals.isInput() ? "" : " Without a terminal, add --yes."));
      }
      Purge.Count purged = purge.run(cluster);
      if (deletes) {
        out.println("Deleted " + Tally.keys(purged.deletedCount) + ".");
      }
      out.println("Purged the history of " + Tally.keys(purged.keyCount) + ".");
      out.flush();
      requireMatch(purged);
      Map<String, String> left = files.run();
      report(purged, files.orphansObstacle(), left, out);
      out.append(purged.hasMatch ? "" : noMatch).flush();
      return left.isEmpty() ? ExitCode.OK : ExitCode.FAILED;
    }
  }

  /**
   * Fails if no key matched and --allow-missing was not given. A mistyped name must not look like
   * an erasure that has succeeded, nor make the nodes rewrite and delete files.
   */
  private void requireMatch(Purge.Count count) {
    if (count.keyCount == 0 && !allowsMissing) {
      throw Failure.failed(
          "no key matched, so no file was rewritten. If the keys were purged before, or have left the history, add --allow-missing.");
    }
  }

  private List<Integer> databases() {
    return databases(database, isAll);
  }

  static List<Integer> databases(@Nullable Integer database, boolean isAll) {
    if (isAll && database != null) {
      throw Failure.usage("give either --db or --all");
    } else if (database != null && !Selection.ALL_DATABASES.contains(database)) {
      throw Failure.usage("--db must be between 0 and " + (Selection.ALL_DATABASES.size() - 1));
    }
    return isAll ? Selection.ALL_DATABASES : List.of(database == null ? 0 : database);
  }

  private void preview(Purge.Count found, int nodeCount, List<String> silent, PrintWriter out) {
    out.println("This removes the history of " + Tally.keys(found.keyCount) + found.examples());
    if (deletes) {
      out.println("It also DELETES the current values of " + found.existing());
      out.println(
          "New writes can reuse their space. The files shrink if a copy of the rest fits on the disk.");
    } else if (found.existingCount > 0) {
      out.println("Current values stay. They exist in " + found.existing());
    }
    out.println(
        (nodeCount == 1 ? "The node then rewrites its" : "Each node in turn then rewrites its")
            + " log and state, and deletes the files that a repair or a recovery has put aside.");
    warnOfUnknown(found, out);
    silent.forEach(node -> out.println("WARNING: " + node + " does not answer."));
    if (shortensHistory) {
      out.println("WARNING: if a disk is too full, other keys lose their oldest history too.");
    }
    if (isForced) {
      out.println("WARNING: --force deletes log entries that the archive or a node may need.");
    }
    out.flush();
  }

  private static void warnOfOldFolders(
      Map<String, List<String>> oldFolders, List<String> unsureNodes, PrintWriter out) {
    oldFolders.forEach(
        (node, folders) ->
            folders.forEach(
                folder ->
                    out.printf(
                        "WARNING: %s deletes %s with all its keys. It may be their only copy.%n",
                        node, folder)));
    for (String node : unsureNodes) {
      out.printf(
          "WARNING: %s has not named its old files, because it does not answer. If the erasure reaches it, it deletes each folder such as before-load.%n",
          node);
    }
  }

  private void warnOfUnknown(Purge.Count found, PrintWriter out) {
    if (!found.unknown.isEmpty()) {
      out.println(
          "WARNING: "
              + (isAll ? "no database has a" : "database " + databases().get(0) + " has no")
              + " history of "
              + String.join(", ", found.unknown)
              + ". Check the name and the database, unless it was purged before.");
    }
  }

  private String noMatchWarning(Purge purge, RetryingClient cluster) {
    String advice = "Check the pattern, unless its keys were purged before.";
    try {
      List<String> others =
          purge.otherDatabasesWithMatch(cluster).stream().map(String::valueOf).toList();
      if (!others.isEmpty()) {
        advice =
            (others.size() == 1 ? "It matches keys in database " : "It matches keys in databases ")
                + String.join(", ", others)
                + ": use --db or --all.";
      }
    } catch (Failure e) { // An erasure in database 0 needs no right to SELECT.
      advice += " The other databases could not be searched: " + e.getMessage();
    }
    return String.format(
        "WARNING: the pattern %s matches no key in %s, so it erases nothing. %s%n",
        KeyText.quoteWhole(requireNonNull(purge.pattern())),
        isAll ? "any database" : "database " + databases().get(0),
        advice);
  }

  private static boolean confirm(Map<String, List<String>> oldFolders, PrintWriter out)
      throws IOException {
    oldFolders.forEach(
        (node, folders) ->
            folders.forEach(folder -> out.printf("This deletes %s on %s. ", folder, node)));
    return new Questions(out).confirm("This cannot be undone. Erase?");
  }

  private void report(
      Purge.Count purged,
      @Nullable String orphansObstacle,
      Map<String, String> left,
      PrintWriter out) {
    List<String> places = new ArrayList<>();
    if (purged.existingCount > 0) {
      places.add("the current values of " + purged.existing());
    }
    places.addAll(
        List.of(
            "copies under other keys, such as those of COPY, and the target of a RENAME",
            "the names of the keys",
            "the former name of a renamed key, if the rename is not in the history",
            "the former name of a key that was renamed to a name without history",
            "the slow log's entries of flushed keys without history, unless you have named those keys",
            "the stored replies of ONCE, until once-retention has passed",
            "earlier backups, the archive, and the disks of nodes that were removed",
            "RDB files and AOFs, such as dump.rdb in a node's directory",
            "the dumps that a drop-in has kept, such as dump.rdb.kept: it rewrites only its latest exports",
            "any of these in a node's directory: " + operatorsFiles(),
            "values in the body of a script or function",
            "the text logs, the audit log, and the logs of your applications"));
    if (orphansObstacle != null) {
      places.add(
          "large collections that history-max-versions-per-key has cut off, until the retention has passed");
      places.add(
          "values that no version points to, such as the scratch keys of scripts: "
              + orphansObstacle);
    }
    out.println();
    out.println("This did not reach:");
    places.forEach(place -> out.println("  - " + place));
    String advice = StateDefrag.SHORTEN.replace("defrag", "erase") + " " + arguments();
    left.forEach(
        (node, reason) ->
            out.println(
                "  - the files of " + node + ": " + reason.replace(StateDefrag.SHORTEN, advice)));
    warnOfUnknown(purged, out);
    out.println(
        left.isEmpty()
            ? "Apart from these, the old values are in no node's log or state."
            : "The erasure is incomplete. Remove the cause, and run the same command with --allow-missing.");
    out.flush();
  }

  private static String operatorsFiles() {
    return Stream.of(NodeFile.values())
        .filter(file -> file.holdsValues() && file.lifetime() == NodeFile.Lifetime.OPERATOR)
        .map(NodeFile::fileName)
        .collect(Collectors.joining(", "));
  }

  /** Those that repeat this erasure. They delete nothing, because a key may have a new value. */
  private String arguments() {
    List<String> words = new ArrayList<>(List.of(connect.arguments(), "--allow-missing"));
    ParseResult given = requireNonNull(spec).commandLine().getParseResult();
    for (String name : List.of("--db", "--all", "--escaped", "--force", "--yes", "--match")) {
      if (given.hasMatchedOption(name)) {
        Object value = given.matchedOption(name).getValue();
        words.add(value instanceof Boolean ? name : name + "=" + ShellWord.of(value));
      }
    }
    words.addAll(keys.stream().anyMatch(key -> key.startsWith("-")) ? List.of("--") : List.of());
    keys.forEach(key -> words.add(ShellWord.of(key)));
    return String.join(" ", words);
  }
}
