package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.Problem;
import heartwood.rdb.KeyText;
import heartwood.resp.ByteText;
import heartwood.tools.client.Words;
import heartwood.tools.console.ShellWord;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The commands that {@code heartwood rewind} prints, quoted for a shell. Immutable.
 *
 * @param connect the options that reach the cluster
 * @param address of one node, for programs that do not take those options
 */
record Remedies(String connect, String address) {
  /** The prefix and the name of a BullMQ queue, in the name of one of its lists. */
  private static final Pattern BULLMQ_LIST =
      Pattern.compile("([!-~]+):([!-~&&[^:]]+):(?:wait|paused|active)");

  private static final ByteText ESCAPES = ByteText.asciiExcept("\\");

  String program() {
    return "heartwood rewind " + connect;
  }

  /** The command that runs an undo. */
  String undo(Rewind plan) {
    Selection selection = plan.selection();
    return undo(
        plan, selection.keyOptions() + Selection.option("--blocked-in", selection.blockedIn));
  }

  private String undo(Rewind plan, String keyOptions) {
    boolean isDefault = plan.onConflict() == plan.selection().defaultOnConflict();
    return commandLine(keyOptions, plan.toRevision(), plan.untilRevision())
        + plan.selection().authorOptions()
        + plan.selection().partOptions()
        + plan.selection().correction.options()
        + (plan.requeues() ? " --requeue" : "")
        + (isDefault ? "" : " --on-conflict " + plan.onConflict())
        + (plan.onExpired() == OnExpired.KEEP ? "" : " --on-expired " + plan.onExpired());
  }

  /**
   * The command that takes back the rewinds between two revisions. It subtracts whatever the undo
   * did, because clients may add to any restored counter before it runs. It has no --change or
   * --scale: those describe the bad writes, and this selects the rewind's own.
   */
  String takeBack(Selection selection, long first, long last) {
    return commandLine(selection.keyOptions(), first, last)
        + (selection.partOptions() + " --only-rewound --on-conflict " + OnConflict.SUBTRACT);
  }

  private String commandLine(String keyOptions, long first, long last) {
    return program() + keyOptions + " --to @" + first + " --until @" + last;
  }

  String writers(Rewind plan) {
    return "heartwood writers %s --since @%s --until @%s"
        .formatted(connect, plan.toRevision(), plan.untilRevision());
  }

  private String diff(Rewind plan, int database) {
    return "heartwood diff %s%s --db %s --from @%s --to @%s"
        .formatted(
            connect,
            plan.selection().patternOptions(),
            database,
            plan.toRevision(),
            plan.untilRevision());
  }

  /** Explains a problem, and leads to its commands. */
  static String textOf(Problem problem) {
    return switch (problem) {
      case KEPT -> "Clients have written other parts since, so the whole key stays. To merge:";
      case INCREMENTED -> "Clients have added to a wrong number. To subtract the selected writes:";
      case QUEUE -> "Clients have pushed to a deleted list. To give it its old elements back:";
      case UNSELECTED ->
          "Clients have written these since, and nothing says which earlier writes were wrong."
              + " To choose them:";
      case COMMANDS ->
          "A transaction or script also ran other commands on these. To choose a field:";
      case EXPIRED ->
          "The old values have expired, and reviving a lock or a token can do harm. To delete the keys,"
              + " or to renew them, as for sessions:";
      case NOT_RENEWED ->
          "History does not prove that these have existed ever since, so their sessions may have"
              + " ended. To delete them:";
      case BLOCKED -> "An earlier undo is in the way. To get past it:";
      case ENTANGLED ->
          "An earlier undo took other writes. To go back before both, and DROP the key's good writes"
              + " since:";
      case GROUP ->
          "A consumer group has passed the restored entries. To deliver them after the undo:";
      case IDS ->
          "The deleted list held ids that are in use again, so leave its queue out with --exclude."
              + " To get the old jobs:";
      case IN_FLIGHT ->
          "The deleted list held jobs that workers may have finished. To copy it for a check:";
      case MOVE -> "These hold moved data whose source does not come back. To inspect one:";
      case EXISTENCE -> "An undo of parts would have to create or delete these. To inspect one:";
      case RESAVED ->
          "Clients have saved the wrong values again. If those are all wrong, select them with --change. To inspect one:";
      case POPPED -> "Workers have got selected elements, and no pop returns. To inspect one:";
      case UNSCALED ->
          "--scale has found no number in these, or would give an integer a fraction. To inspect one:";
      case REWOUND ->
          "A rewind has written these since, and its result may hold the damage. To inspect one:";
      case BUSY ->
          "Clients have kept changing these while the undo ran. Pause them, and run it again:";
      case LARGE ->
          "The changes are too many for command-budget. Raise it, or undo a shorter interval or fewer fields at a time. To inspect one:";
      case AMENDED -> "Later writes have built on the selected ones. To inspect one:";
      case DOUBT -> "A later write may depend on a selected one. To inspect one:";
      case TRIMMED ->
          "history-max-versions-per-key has trimmed their history. A backup may have them:";
      case PURGED -> "Their history was purged. A backup may have them:";
      case EXCLUDED -> "They have no history, by history-exclude-pattern. A backup may have them:";
      case FORMER_CACHE ->
          "They have no history, because they were cache keys. A backup may have them:";
    };
  }

  /**
   * The commands for all keys with a problem. Empty if each key needs {@linkplain #ofKey its own}.
   *
   * @param advised the undo with the choices that repair the most keys
   */
  List<String> ofAll(Rewind advised, Problem problem, Rewind.Key example) {
    return switch (problem) {
      case KEPT, INCREMENTED, QUEUE, BUSY -> List.of(undo(advised));
      case UNSELECTED, COMMANDS -> List.of(diff(advised, example.database()));
      case EXPIRED ->
          List.of(undo(advised.with(OnExpired.DELETE)), undo(advised.with(OnExpired.RENEW)));
      case NOT_RENEWED -> List.of(undo(advised.with(OnExpired.DELETE)));
      case MOVE, EXISTENCE, AMENDED, DOUBT, RESAVED, POPPED, UNSCALED, REWOUND, LARGE ->
          List.of(cli(example, "HISTORY", example.name(), "WITHAUTHOR"));
      case TRIMMED, PURGED, EXCLUDED, FORMER_CACHE -> List.of("heartwood help restore");
      case BLOCKED, ENTANGLED, GROUP, IDS, IN_FLIGHT -> List.of();
    };
  }

  /** The lines for one key. Keys may share them. */
  List<String> ofKey(Rewind plan, Problem problem, Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    return switch (problem) {
      case BLOCKED, ENTANGLED -> List.of(past(plan, requireNonNull(diagnosis.obstacle()), key));
      case GROUP -> deliveries(key, diagnosis.groups());
      case IN_FLIGHT -> List.of(copy(key, beforeDeletion(plan, diagnosis)));
      case IDS -> List.of(oldJobs(key, beforeDeletion(plan, diagnosis)));
      default -> List.of();
    };
  }

  /** The command changes only keys that have this obstacle. */
  private String past(Rewind plan, Obstacle obstacle, Rewind.Key key) {
    String keyOptions = plan.selection().optionsOf(key.database(), key.name());
    Rewind wider = plan.between(obstacle.toRevision(), obstacle.untilRevision());
    if (obstacle.restoresKey()) {
      return commandLine(keyOptions, wider.toRevision(), wider.untilRevision())
          + " --on-conflict restore";
    }
    return plan.selection().blockedIn == null
        ? undo(wider) + BlockedKeys.optionOf(plan)
        : undo(wider, keyOptions);
  }

  private List<String> deliveries(Rewind.Key key, List<PassedGroup> groups) {
    List<String> lines = new ArrayList<>();
    for (PassedGroup group : groups) {
      lines.add(cli(key, "XGROUP", "SETID", key.name(), group.name(), group.id()));
      lines.add(
          String.format(
              Locale.ROOT,
              "  The group %s then gets %,d that it has missed, and %,d a second time.",
              KeyText.quote(group.name()),
              group.missedCount(),
              group.twiceCount()));
    }
    return lines;
  }

  /** With a selector, good writes may have changed a list between --to and its deletion. */
  private static long beforeDeletion(Rewind plan, Diagnosis diagnosis) {
    Conflict conflict = diagnosis.example();
    Conflict.Value before = conflict == null ? null : conflict.before();
    return before == null ? plan.toRevision() : Math.max(plan.toRevision(), before.revision());
  }

  private String oldJobs(Rewind.Key key, long revision) {
    Matcher name = BULLMQ_LIST.matcher(new String(key.name(), ISO_8859_1));
    if (!name.matches()) {
      return copy(key, revision);
    }
    return "node docs/examples/requeue.js %s %s %s %s"
        .formatted(
            ShellWord.of("redis://" + address + "/" + key.database()),
            ShellWord.of(name.group(2)),
            revision,
            ShellWord.of(name.group(1)));
  }

  /** The copy's name has the key's slot, which a redirect port requires. */
  private String copy(Rewind.Key key, long revision) {
    String name = new String(key.name(), ISO_8859_1);
    String copy = (name.contains("}") ? name : "{" + name + "}") + ":old";
    return cli(key, "REWIND", key.name(), "TO", "@" + revision, "AS", copy.getBytes(ISO_8859_1));
  }

  private String cli(Rewind.Key key, Object... words) {
    List<String> texts = Words.of(words).stream().map(ESCAPES::of).toList();
    return ("heartwood cli " + connect + " -c")
        + (key.database() == 0 ? "" : " -n " + key.database())
        + (texts.stream().anyMatch(text -> text.contains("\\")) ? " --escaped " : " ")
        + texts.stream().map(ShellWord::of).collect(joining(" "));
  }
}
