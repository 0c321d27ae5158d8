package heartwood.tools.backup;

import heartwood.engine.command.Timeline;
import heartwood.server.config.Deployment;
import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.recovery.OldFiles;
import heartwood.server.disk.recovery.Restore;
import heartwood.server.disk.recovery.RestorePins;
import heartwood.tools.console.Plural;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Waiting;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The result and the advice of {@code heartwood restore}. The parameter {@code kept} is the folder
 * to which the swap has moved the node's data, or null if it had none. Confined to one thread.
 */
final class RestoreReport {
  private static final long MAX_SKEW_MILLIS = 60_000;

  private final ServerConfig config;
  private final Path directory;
  private final String flags;
  private final PrintWriter out = Stdio.outWriter();

  /**
   * @param flags those that name the node, each after a space
   */
  RestoreReport(ServerConfig config, String flags) {
    this.config = config;
    this.flags = flags;
    directory = NodeData.directoryOf(config);
  }

  void restored(Restore.Result result) {
    out.printf(
        "restored %s into %s: %d %s%n",
        result.isOfDump()
            ? "a dump"
            : "@%d (%s)"
                .formatted(result.moment().revision(), Timeline.iso(result.moment().stampMillis())),
        config.get(Directives.DIR),
        result.keys(),
        Plural.noun(result.keys(), "key"));
    if (result.isRewound()) {
      out.println(
          "The backup begins after this moment, so its keys were rewound. Users, settings, scripts and ONCE tokens"
              + " have no history, and stay as in the backup. Function libraries that were deleted in between stay deleted.");
    }
    if (result.isImporting()) {
      out.println(
          "An import had not finished, so this may be only a part of the keys. The node refuses writes until"
              + " you finish the import, or run heartwood import --abort.");
    }
    if (result.expiredKeys() > 0) {
      out.printf(
          "%d of them have expired since, and the node will delete them.%n", result.expiredKeys());
    }
    if (result.isPinned()) {
      out.printf(
          "The pin #%s keeps this moment readable for %d days.%n",
          RestorePins.OF_MOMENT, RestorePins.DAYS);
    }
    if (result.oldest() != null) {
      out.printf(
          "The pin #%s keeps the history before it as long, unless space is short.%n",
          RestorePins.OF_HISTORY);
    }
    if (!result.omissions().isEmpty()) {
      out.println("Left out, because the history does not have them:");
      result.omissions().forEach(line -> out.println("  " + line));
    }
    if (!result.skipped().isEmpty()) {
      result.skipped().forEach(out::println);
      out.println("The later entries were applied, but their digests could not be compared.");
    }
    if (result.stampMillis() > System.currentTimeMillis() + MAX_SKEW_MILLIS) {
      out.println(
          "Its log time is ahead of this machine's clock. To set it back, read about --reset-time in: heartwood recover --help");
    }
  }

  /** Follows {@link #restored} for a restore in place. */
  void replaced(boolean isOfDump, OldFiles.Cluster former, @Nullable Path kept) {
    if (!isOfDump) {
      out.println(
          "The users and passwords are now those of the backup. If it has no requirepass, the present one stays.");
    } else if (kept != null) {
      out.println("The users, passwords and settings stay. History begins again.");
    } else {
      out.println("A dump has no users, so the node has only those of its configuration.");
    }
    nameOldFolders(kept);
    if (!former.otherMembers().isEmpty() && ListenAddress.isUnnamed(config)) {
      out.println(
          "The old files belong to a cluster, but these settings name none. So this is now a single node, and the other nodes must stay stopped. To restore the cluster instead, repeat this command with this node's cluster settings.");
    } else if (!former.otherMembers().isEmpty()
        || config.get(Directives.CLUSTER_PEERS).size() > 1) {
      out.println("This node begins a new cluster. " + adviceForOthers());
    }
  }

  String adviceForOthers() {
    return config.get(Directives.CLUSTER_MEMBERS).isEmpty()
        ? "Before the other nodes start, run this on each, with its own settings: heartwood restore --from-peers --replace"
            + (Deployment.CURRENT == Deployment.IMAGE ? flags : " --config FILE")
        : "Move the data of the other nodes away, and add each with RAFT ADD.";
  }

  void movedAway(@Nullable Path kept) {
    out.println("The node has no data now. Its next start copies the data of its peers.");
    nameOldFolders(kept);
    if (kept != null) {
      out.println("Keep the old files until the node has joined: its peers may lack some writes.");
    }
  }

  void returned(Path earlier, @Nullable Path kept) {
    OldFolder present = Waiting.during("reading the files", () -> OldFolder.read(directory));
    out.printf(
        "The node has the files of %s again. %s These files' last write: %s%n",
        earlier,
        kept == null // It may have waited for peers that still have their data.
            ? "If other nodes have put their data aside too, return on each of them."
            : "In a cluster, return on every node.",
        present.lastWrite());
    // The user knows that the data which has just moved away may be later.
    nameOldFolders(kept).stream()
        .filter(other -> other.isReturnable() && !other.path().equals(kept))
        .filter(other -> other.lastWriteMillis() > present.lastWriteMillis())
        .findFirst()
        .ifPresent(
            later ->
                out.printf(
                    "Warning: %s has later writes. To return to that folder instead, run: %s%n",
                    later.describe(), returnTo(later.path())));
  }

  /** The failure of a return to a missing folder. */
  String missing(Path earlier) {
    return earlier
        + " does not exist. The node may have returned to it already."
        + readOldFolders().stream()
            .map(other -> "\nOther old files are in " + other.describe() + ".")
            .collect(Collectors.joining());
  }

  /** Returns them, the latest write first. */
  private List<OldFolder> nameOldFolders(@Nullable Path kept) {
    List<OldFolder> all = readOldFolders();
    all.stream().filter(each -> each.path().equals(kept)).forEach(this::printWayBack);
    all.stream()
        .filter(each -> !each.path().equals(kept))
        .forEach(other -> out.println("Other old files are in " + other.describe() + "."));
    return all;
  }

  private List<OldFolder> readOldFolders() {
    return Waiting.during("reading the old files", () -> OldFolder.allIn(directory));
  }

  private void printWayBack(OldFolder kept) {
    out.printf(
        "The old files are in %s. Delete that folder when you no longer need it. Its last write: %s.%n",
        kept.path(), kept.lastWrite());
    out.println("To return to them, stop the node and run: " + returnTo(kept.path()));
    for (NodeFile part : List.of(NodeFile.LOG, NodeFile.STATE)) {
      if (Files.isSymbolicLink(part.in(kept.path()))) {
        out.printf(
            "%s was a link, and is no longer one. The link's target has its old files.%n",
            part.in(directory));
      }
    }
  }

  private String returnTo(Path folder) {
    return "heartwood restore " + ShellWord.of(folder) + " --replace" + flags;
  }
}
