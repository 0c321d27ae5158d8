package heartwood.tools.history;

import static java.util.Objects.requireNonNullElse;

import heartwood.resp.Reply;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.MomentOption;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.console.Failure;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code heartwood rewind}: checks its options, pins the moment, and starts a {@link RewindRun}.
 */
@Command(
    name = "rewind",
    description = "Undoes the changes since a moment, or those between two moments.",
    customSynopsis = "heartwood rewind --to MOMENT [--until MOMENT] [OPTIONS]",
    footer = {
      "heartwood diff, status and writers find what went wrong, and print this command for it.",
      "The exit code is 0 if all selected keys are right, 4 if there is a key to check or a listed key does not exist, and 1 if no write matches. --dry-run exits as the run would.",
      "A moment is a time ago (-5m), a revision (@48213), a timestamp (2026-11-21T03:15:55Z) or the name of a pin (#before-deploy).",
      "Without an address, it uses the local cluster if nothing listens on 6379, but only if it can ask at a terminal first."
    })
@Page(
    examples = {
      "heartwood rewind -p 6379 --match 'product:*' --field price --to -10m --until -8m",
      "heartwood rewind --field price --change factor:100 --scale 0.01 --to -1h",
      "heartwood rewind -p 6379 --address 10.0.0.7 --command hset --to -1h",
      "heartwood rewind -p 6379 --client 'billing-v2*' --to -1h"
    },
    groups = {
      "The interval: --to --until",
      "Which writes (all given kinds must match; default: all writes): --by --client --address --connection --command --deleted --change",
      "Which keys: --match --db --all --exclude --keys --escaped",
      "Which parts of them (default: all): --field --path",
      "The run: --scale --dry-run --yes --list",
      "Conflicts: --on-conflict --on-expired --requeue --conflicts --fail-on-conflict",
      "After an earlier undo: --only-rewound --blocked-in"
    })
public final class RewindCommand implements Callable<Integer> {
  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  @Option(
      names = "--to",
      required = true,
      paramLabel = "MOMENT",
      description = "The last moment at which the data was right.")
  private String to = "";

  @Option(
      names = "--until",
      paramLabel = "MOMENT",
      description = "The end of the bad writes. Later writes count as good ones. Default: now.")
  private String until = "now";

  @Mixin private Selection selection = new Selection();

  @Mixin private Correction correction = new Correction();

  @Option(
      names = "--blocked-in",
      paramLabel = "@TO,@UNTIL",
      description =
          "Only the keys that a rewind from @TO to @UNTIL cannot restore, because an earlier undo has changed them. That rewind prints a command with this option, so you need not write one.")
  private @Nullable String blockedIn;

  @Mixin private RewindRun.Options options = new RewindRun.Options();

  @Override
  public Integer call() throws IOException {
    selection.blockedIn = blockedIn;
    selection.correction = correction;
    selection.requireValid();
    options.requireValid(selection);
    MomentOption.requirePlausible("--to", to);
    MomentOption.requirePlausible("--until", until);
    if (options.conflictFile != null) {
      // A bad path must leave no pin.
      OutputFile.createReport(options.conflictFile, true).close();
    }
    selection.readKeys();
    if (options.asksAtTerminal()) {
      connect.fallBackToLocalCluster();
    }
    List<ClientOptions> nodes = connect.all();
    rights().require(nodes);
    try (RetryingClient cluster = RetryingClient.connectToCluster(nodes)) {
      cluster.waitWhileAlive(RetryingClient.TIMEOUT); // One large key may take minutes.
      cluster.returnQuotaErrors();
      Rewind rewind = plan(cluster);
      RewindPin pin = new RewindPin(rewind, nodes.get(0).user());
      Remedies remedies = new Remedies(connect.arguments(), nodes.get(0).address());
      try {
        int exitCode = new RewindRun(rewind, options, remedies, pin, Stdio.outWriter()).run();
        pin.remove();
        return exitCode;
      } catch (UndoSpace.Refused e) {
        throw pin.onRefused(e);
      }
    }
  }

  private ToolRights rights() {
    ToolRights rights = ToolRights.REWIND.in(Collections.max(selection.databases()));
    rights = selection.hasAddresses() ? rights.and("CLIENT LIST") : rights;
    return MomentOption.isRevision(to) ? rights : rights.and("AT now DBSIZE");
  }

  private Rewind plan(RetryingClient cluster) {
    boolean isPlanned = isPlanned(cluster);
    requireKnownSelectors(cluster);
    OnConflict onConflict = requireNonNullElse(options.onConflict, selection.defaultOnConflict());
    long first = resolve(cluster, "--to", to);
    long last = resolve(cluster, "--until", until);
    if (first > last) {
      throw Failure.usage("--to is later than --until");
    }
    if (!selection.hasParts()
        && !selection.isOnlyDeleted
        && correction.isEmpty()
        && mayCountKeys(cluster)
        && Selection.ALL_DATABASES.stream().allMatch(in -> Rewind.isEmpty(cluster, in, first))) {
      if (!MomentOption.isRevision(to) && !selection.isSelective()) {
        throw MomentOption.withoutKeys("--to", to);
      }
      Stdio.outWriter()
          .println(
              "WARNING: the cluster held no key at "
                  + to
                  + ", so this deletes every selected key that "
                  + (selection.hasAuthor()
                      ? "only this writer has written."
                      : "was not written again."));
    }
    return new Rewind(
        cluster,
        first,
        last,
        selection,
        onConflict,
        options.onExpired,
        options.requeues,
        new UndoSpace(Stdio.outWriter()),
        isPlanned ? new NetTotals() : null);
  }

  /**
   * Whether the cluster plans its undos, as it does from version 13 on. A user may lack the right
   * to INFO, so this tries an option of that version.
   */
  private boolean isPlanned(RetryingClient cluster) {
    String error = errorOf(cluster, Words.of("CHANGE", "added"));
    if (!error.isEmpty() && !correction.isEmpty()) {
      throw Failure.failed(
          "nothing was done: "
              + (error.startsWith("ERR syntax")
                  ? "--change and --scale need cluster version 13. Upgrade all nodes, and remove a"
                      + " lower cluster-version-max. See docs/operate/upgrading.md."
                  : error));
    }
    return error.isEmpty();
  }

  /** Only a node knows its commands, and the syntax of a path. */
  private void requireKnownSelectors(RetryingClient cluster) {
    if (!selection.hasLists() && !selection.hasParts()) {
      return;
    }
    List<byte[]> words = new ArrayList<>();
    selection.addAuthor(words);
    selection.addParts(words);
    String error = errorOf(cluster, words);
    if (error.startsWith("ERR COMMAND ")) {
      throw Failure.usage(
          error.replace("ERR COMMAND", "--command").replace("ONLYREWOUND", "--only-rewound"));
    } else if (error.startsWith("ERR PATH ")) {
      throw Failure.usage(error.replace("ERR PATH", "--path"));
    } else if (error.startsWith("ERR ")) {
      throw Failure.failed("nothing was done: " + error);
    }
  }

  /** Tries the options of an undo on an empty interval. Empty if the cluster accepts them. */
  private String errorOf(RetryingClient cluster, List<byte[]> words) {
    // As the name of a key, the pattern is within the rights of a user who may undo its keys.
    List<byte[]> command = Words.of("TIMELINE", "CONFLICTS", selection.pattern(), "now", "now");
    command.addAll(words);
    Reply reply = cluster.callAll(selection.databases().get(0), List.of(command)).get(0);
    return requireNonNullElse(Words.error(reply), "");
  }

  /** With a revision after --to, the user needs no right to look into every database. */
  private boolean mayCountKeys(RetryingClient cluster) {
    return !MomentOption.isRevision(to)
        || !(cluster.call("ACL", "CHECK", "SELECT", "1") instanceof Reply.Array
            || cluster.call("ACL", "CHECK", "AT", "now", "DBSIZE") instanceof Reply.Array);
  }

  private long resolve(RetryingClient cluster, String option, String moment) {
    List<Reply> found = Words.list(require(cluster.call("TIMELINE", "RESOLVE", moment), option));
    long revision = Words.number(found.get(0));
    String when =
        revision == 0 ? "before the first write" : "written at " + Words.text(found.get(2));
    Stdio.outWriter().format(Locale.ROOT, "%-7s is revision @%d, %s%n", option, revision, when);
    Stdio.outWriter().flush();
    return revision;
  }

  static Reply require(Reply reply, String what) {
    String error = Words.error(reply);
    if (error != null) {
      throw Failure.failed(what + ": " + error);
    }
    return reply;
  }
}
