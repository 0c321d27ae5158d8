package heartwood.tools.history;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import heartwood.rdb.KeyText;
import heartwood.server.history.rewind.Cause;
import heartwood.server.history.rewind.Obstacle;
import heartwood.server.history.rewind.OnExpired;
import heartwood.server.history.rewind.ValueRestorer.Outcome;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Stdio;
import heartwood.tools.console.Terminals;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * One run of {@code heartwood rewind}: preview, questions, undo, report. Confined to one thread.
 */
final class RewindRun {
  /** The options that say how to run. Read-only once parsed. */
  static final class Options {
    @Option(
        names = "--on-conflict",
        paramLabel = "keep|restore|merge|subtract",
        description =
            "What to do with a key that was written again after the bad writes."
                + " keep leaves it as it is. merge restores only its elements that were not written again."
                + " subtract merges, and also corrects counters. restore drops its later writes."
                + " Default: keep; with an option that selects writes or parts, merge.")
    @Nullable OnConflict onConflict;

    @Option(
        names = "--on-expired",
        paramLabel = "keep|delete|renew",
        description =
            "What to do with a key whose value from before the bad writes has expired. renew restores that value with a new TTL. Default: keep.")
    OnExpired onExpired = OnExpired.KEEP;

    @Option(
        names = "--requeue",
        description =
            "Give a deleted list its old elements back, also if clients have pushed and popped since.")
    boolean requeues;

    @Option(
        names = "--conflicts",
        paramLabel = "FILE",
        description = "Write all conflicts to this file, as JSON lines. It is replaced.")
    @Nullable Path conflictFile;

    @Option(
        names = "--fail-on-conflict",
        description =
            "Exit with 1 if a conflict or a bad value stays, or would after --dry-run. The rest is still undone.")
    private boolean failsOnConflict;

    @Option(names = "--dry-run", description = "Show the preview, and change no key.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean isConfirmed;

    @Option(names = "--list", description = "Print every key with its database and result.")
    private boolean lists;

    /** Fails if these options contradict each other, or the selection. */
    void requireValid(Selection selection) {
      if (selection.hasParts() && onConflict != null && !onConflict.merges()) {
        throw Failure.usage(
            "--on-conflict "
                + onConflict
                + " treats whole keys, so it does not go with --field or --path");
      } else if (selection.hasParts() && (onExpired != OnExpired.KEEP || requeues)) {
        throw Failure.usage("--on-expired and --requeue do not go with --field or --path");
      } else if (requeues && onConflict == OnConflict.RESTORE) {
        throw Failure.usage("--requeue does not go with --on-conflict restore");
      } else if (selection.readsStandardInput() && !isDryRun && !isConfirmed) {
        throw Failure.usage("--keys - needs --yes or --dry-run, because no answer can be read");
      }
    }

    /** Whether a person must agree before any key is changed. */
    boolean asksAtTerminal() {
      return Terminals.isInput() && !isDryRun && !isConfirmed;
    }
  }

  /** The keys with conflicts that are examined in one round trip, and in one pass. */
  private static final int BATCH_KEYS = 100;

  private static final int MAX_EXAMINED_KEYS = 20_000;

  private final Options options;
  private final String program;
  private final RewindPin pin;
  private final PrintWriter out;
  private final BufferedReader in = new BufferedReader(new InputStreamReader(Stdio.in(), UTF_8));
  private final Writers writers;
  private final WriteCounts writes;
  private Rewind rewind;

  /** Compares the run with the last preview. */
  private Shortfall shortfall;

  /** The interval with the author's writes just outside it; null until the first preview. */
  private @Nullable Rewind wider;

  private boolean hasRun;

  /** Whether an interrupted run of the same interval may have changed keys. */
  private final boolean isResumed;

  /** This rewind has written only after this revision. Valid once it {@link #hasRun}. */
  private long startRevision;

  /**
   * @param program the beginning of the commands that it prints
   */
  RewindRun(Rewind rewind, Options options, String program, RewindPin pin, PrintWriter out) {
    this.pin = pin;
    this.isResumed = pin.isLeftOver();
    this.rewind = rewind;
    this.options = options;
    this.program = program;
    this.out = out;
    writers = new Writers(rewind);
    writes = WriteCounts.of(rewind);
    shortfall = new Shortfall(rewind.onConflict());
  }

  /** Returns the exit code. */
  int run() throws IOException {
    pin.set();
    String table = writers.table(rewind, program);
    if (!table.isEmpty()) {
      say("%n%s", table.stripTrailing());
    }
    Tally tally = preview();
    boolean asks =
        options.asksAtTerminal() && options.onConflict == null && tally.losses().hasDamage();
    do {
      if (asks) {
        OnConflict choice = askOnConflict(tally.losses().recommended(rewind.onConflict()));
        if (choice == null) {
          return decline();
        } else if (choice != rewind.onConflict()) {
          rewind = rewind.with(choice);
          tally = preview();
        } else if (hasRun) {
          break;
        }
      }
      if (options.isDryRun) {
        break;
      } else if (tally.changesNothing()) {
        if (isResumed) {
          pin.removeHolds();
        }
        break;
      } else if (!options.isConfirmed && !confirm(tally)) {
        return decline();
      }
      tally = undo(tally);
      asks = options.asksAtTerminal() && shortfall.hasConflicts();
    } while (asks);
    return exitCode(tally);
  }

  private int exitCode(Tally tally) {
    boolean hasConflicts = tally.losses().exist() && rewind.onConflict() != OnConflict.RESTORE;
    return options.failsOnConflict && (hasConflicts || isIncomplete(tally))
        ? ExitCode.FAILED
        : ExitCode.OK;
  }

  private boolean isIncomplete(Tally tally) {
    return !writers.warnings().isEmpty()
        || !writes.warnings().isEmpty()
        || !tally.leftOut().isEmpty()
        || (tally.losses().hasDamage() && rewind.onConflict() != OnConflict.RESTORE);
  }

  private Tally preview() throws IOException {
    shortfall = new Shortfall(rewind.onConflict());
    rewind.space().beginPreview();
    Tally preview = pass(true, Progress.UNKNOWN);
    writers.countNote(preview.count(Outcome.values())).forEach(note -> say("%s", note));
    List<String> warnings = warnings(preview, true);

    if (preview.changesNothing()) {
      say(warnings.isEmpty() ? "Nothing to undo." : "No key can be changed.");
    } else if (options.isDryRun) {
      say("This would change %s. No key was changed.", Tally.keys(preview.changed()));
    }
    preview.cacheNote().forEach(note -> say("%s", note));
    if (!preview.changesNothing()) {
      writes.notes(writersCommand()).forEach(note -> say("%s", note));
    }
    warnings.forEach(line -> say("%s", line));
    rewind.space().warnings().forEach(line -> say("%s", line));
    return preview;
  }

  private Tally undo(Tally preview) throws IOException {
    if (!hasRun) {
      startRevision = isResumed ? rewind.untilRevision() : rewind.lastRevision();
    }
    hasRun = true;
    pin.set(); // The quota may have refused it before the preview.
    say("If this is interrupted, resume it with:");
    say("  %s%s", commandOf(rewind), Selection.option("--conflicts", conflictFile(false)));
    Tally done = pass(false, preview.count(Outcome.values()));

    say("Changed %s. To undo this rewind:", Tally.keys(done.changed()));
    say(
        "  %s --only-rewound%s",
        commandLine(rewind.selection().keyOptions(), startRevision, rewind.lastRevision())
            + rewind.selection().partOptions(),
        rewind.onConflict().merges() ? " --on-conflict " + rewind.onConflict() : "");
    if (isResumed) {
      say("That includes the interrupted run, and every other rewind after @%d.", startRevision);
    }
    done.cacheNote().forEach(note -> say("%s", note));
    warnings(done, false).forEach(line -> say("%s", line));
    return done;
  }

  private String commandOf(Rewind plan) {
    Selection selection = plan.selection();
    return commandOf(
        plan, selection.keyOptions() + Selection.option("--blocked-in", selection.blockedIn));
  }

  private String commandOf(Rewind plan, Rewind.Key key) {
    return commandOf(plan, plan.selection().optionsOf(key.database(), key.name()));
  }

  private String commandOf(Rewind plan, String keyOptions) {
    boolean isDefault = plan.onConflict() == plan.selection().defaultOnConflict();
    return commandLine(keyOptions, plan.toRevision(), plan.untilRevision())
        + plan.selection().authorOptions()
        + plan.selection().partOptions()
        + (plan.requeues() ? " --requeue" : "")
        + (isDefault ? "" : " --on-conflict " + plan.onConflict())
        + (plan.onExpired() == OnExpired.KEEP ? "" : " --on-expired " + plan.onExpired());
  }

  private String writersCommand() {
    return program.replaceFirst("^heartwood rewind", "heartwood writers")
        + (" --since @" + rewind.toRevision() + " --until @" + rewind.untilRevision());
  }

  private String commandLine(String keyOptions, long first, long last) {
    return program + keyOptions + " --to @" + first + " --until @" + last;
  }

  /** Goes over all keys once, and prints the totals. */
  private Tally pass(boolean isPreview, long keyCount) throws IOException {
    Tally tally = new Tally(rewind.onConflict(), rewind.onExpired());
    Consumer<Diagnosis> judge = diagnosis -> addConflict(diagnosis, tally.losses());
    judge = judge.andThen(isPreview ? shortfall::onPreview : shortfall::onRun);
    // A restore leaves no conflict to examine.
    boolean examines = isPreview || rewind.onConflict() != OnConflict.RESTORE;
    long examinedCount = 0;
    Path path = conflictFile(isPreview);
    try (Output file = path == null ? null : OutputFile.create(path, true);
        Progress progress = Progress.beginKeys(isPreview ? "comparing" : "rewinding", keyCount)) {
      for (int database : rewind.selection().databases()) {
        List<Rewind.Key> batch = new ArrayList<>();
        for (Rewind.Key key : rewind.keys(database, isPreview)) {
          if (!tally.add(key)) {
            continue;
          }
          progress.add(1);
          if (examines && key.hasConflicts() && examinedCount++ < MAX_EXAMINED_KEYS) {
            batch.add(key);
          } else {
            judge.accept(Diagnosis.byCause(rewind, key));
          }
          if (batch.size() == BATCH_KEYS) {
            Diagnosis.of(rewind, batch).forEach(judge);
            batch.clear();
          }
          if (options.lists && isPreview == options.isDryRun) {
            String outcome = key.outcome().name().toLowerCase(Locale.ROOT);
            say("%d %s %s", database, outcome, KeyText.quoteWhole(key.name()));
          }
          if (file != null && key.hasConflicts()) {
            Iterator<BadWrite> writes = rewind.writes(key, Rewind.PAGE_SIZE);
            for (Conflict conflict : rewind.conflicts(key, Rewind.PAGE_SIZE)) {
              file.stream().write((conflict.json(key, writes) + "\n").getBytes(US_ASCII));
              writes = Collections.emptyIterator();
            }
          }
        }
        Diagnosis.of(rewind, batch).forEach(judge);
      }
      if (file != null) {
        file.commit();
      }
    }
    say("%n%s", tally.table(isPreview));
    if (tally.revivedCount() > 0) {
      say(
          "The bad writes had removed %s of these. Writes that found no key meanwhile, such as DEL or EXPIRE, are not replayed.",
          Tally.keys(tally.revivedCount()));
    }
    return tally;
  }

  private void addConflict(Diagnosis diagnosis, Losses losses) {
    Rewind.Key key = diagnosis.key();
    if (!key.hasConflicts()) {
      return;
    }
    Obstacle obstacle = rewind.obstacle(key);
    if (obstacle != null && !(obstacle.restoresKey() && diagnosis.needsNoRestore())) {
      losses.obstacles.add(key, obstacle, commandPast(obstacle, key));
    } else if (key.outcome() != Outcome.EXPIRED || key.cause() == Cause.OVERWRITTEN) {
      losses.add(diagnosis); // Otherwise the expiry is in the way, and no later write.
    }
  }

  /** The command changes only keys that have this obstacle. */
  private String commandPast(Obstacle obstacle, Rewind.Key key) {
    long to = obstacle.toRevision();
    long until = obstacle.untilRevision();
    if (obstacle.restoresKey()) {
      return commandLine(rewind.selection().optionsOf(key.database(), key.name()), to, until)
          + " --on-conflict restore";
    }
    Rewind remedy = rewind.between(to, until);
    return rewind.selection().blockedIn == null
        ? commandOf(remedy) + BlockedKeys.optionOf(rewind)
        : commandOf(remedy, key);
  }

  /** The file that a pass writes. A restore ends its conflicts, so the preview's file stays. */
  private @Nullable Path conflictFile(boolean isPreview) {
    return isPreview || rewind.onConflict() != OnConflict.RESTORE ? options.conflictFile : null;
  }

  /** All that does not get its old value, and the later writes that are dropped. */
  private List<String> warnings(Tally tally, boolean isPreview) {
    List<String> lines = new ArrayList<>(writers.warnings());
    lines.addAll(writes.warnings());
    lines.addAll(tally.leftOut());
    lines.addAll(tally.expired().lines(rewind, this::commandOf));
    if (tally.losses().exist()) {
      lines.addAll(tally.losses().lines(rewind, isPreview));
      lines.add(whereConflictsAre(isPreview));
    }
    boolean hasRestored = !isPreview && rewind.onConflict() == OnConflict.RESTORE;
    if (!hasRestored && !shortfall.hasConflicts()) {
      lines.addAll(tally.losses().recommendation(rewind, this::commandOf));
    }
    lines.addAll(widerLines());
    lines.addAll(shortfall.lines(rewind, this::commandOf, this::commandOf));
    if (isIncomplete(tally)) {
      lines.add(isPreview ? "The undo would be incomplete." : "The undo is incomplete.");
    }
    return lines;
  }

  private List<String> widerLines() {
    if (wider == null) {
      wider =
          WiderInterval.of(rewind, writers); // Later, the rewind itself may look like the author.
    }
    List<String> sides = new ArrayList<>();
    if (wider.toRevision() < rewind.toRevision()) {
      sides.add("just before --to");
    }
    if (wider.untilRevision() > rewind.untilRevision()) {
      sides.add("after --until");
    }
    return sides.isEmpty()
        ? List.of()
        : List.of(
            "WARNING: this writer also wrote "
                + String.join(" and ", sides)
                + ". If those writes are bad too, stop it and run:",
            "  " + commandOf(wider.with(rewind.onConflict())));
  }

  private String whereConflictsAre(boolean isPreview) {
    String all = isPreview || conflictFile(false) != null ? "All" : "The preview's";
    if (options.conflictFile != null) {
      return all + " conflicts are in " + options.conflictFile + ".";
    }
    return rewind.onConflict() == OnConflict.RESTORE && !isPreview
        ? "HISTORY shows the dropped writes."
        : "--conflicts FILE saves all conflicts.";
  }

  /**
   * Returns null if the user quits.
   *
   * @param recommended what Enter chooses. It never drops a later write
   */
  private @Nullable OnConflict askOnConflict(OnConflict recommended) throws IOException {
    List<OnConflict> choices = List.of(OnConflict.values());
    say("%nHow should the conflicts be treated?");
    for (OnConflict choice : choices) {
      say("  %-8s %s%s", choice, choice.meaning, choice == recommended ? " (recommended)" : "");
    }
    while (true) {
      String answer =
          ask(
              String.join(", ", choices.stream().map(String::valueOf).toList())
                  + " or quit ["
                  + recommended
                  + "]: ");
      if (answer != null && answer.isEmpty()) {
        return recommended;
      } else if (answer == null || "quit".startsWith(answer)) {
        return null;
      }
      for (OnConflict choice : choices) {
        if (choice.toString().startsWith(answer)) {
          return choice;
        }
      }
    }
  }

  private boolean confirm(Tally preview) throws IOException {
    String answer =
        ask(
            "Change "
                + Tally.keys(preview.changed())
                + (preview.count(Outcome.REINDEXED) > 0 ? " and restore the indexes" : "")
                + "? [y/N] ");
    return "y".equals(answer) || "yes".equals(answer);
  }

  /** Returns the answer in lower case, or null at the end of the input. */
  private @Nullable String ask(String question) throws IOException {
    out.print(question);
    out.flush();
    String answer = in.readLine();
    return answer == null ? null : answer.strip().toLowerCase(Locale.ROOT);
  }

  private int decline() {
    if (hasRun) {
      say("No further key was changed. The undo is incomplete.");
      return options.failsOnConflict ? ExitCode.FAILED : ExitCode.OK;
    }
    say("No key was changed.%s", Terminals.isInput() ? "" : " Without a terminal, add --yes.");
    return ExitCode.FAILED;
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private void say(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }
}
