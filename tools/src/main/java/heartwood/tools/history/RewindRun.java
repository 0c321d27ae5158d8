package heartwood.tools.history;

import heartwood.engine.history.rewind.OnExpired;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Progress;
import heartwood.tools.console.Questions;
import heartwood.tools.console.Terminals;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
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
                + " Default: keep; with an option that selects writes or parts, or with --scale, merge.")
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
        description =
            "Write all conflicts and possibly wrong keys to this file, as JSON lines. It is replaced.")
    @Nullable Path conflictFile;

    @Option(
        names = "--fail-on-conflict",
        description =
            "Exit with 1 in place of 4, and also if a good write has overwritten a bad value. The rest is still undone.")
    private boolean failsOnConflict;

    @Option(names = "--dry-run", description = "Show the preview, and change no key.")
    private boolean isDryRun;

    @Option(names = "--yes", description = "Do not ask for confirmation.")
    private boolean isConfirmed;

    @Option(
        names = "--list",
        description = "Print every key with its database and result, and why it is possibly wrong.")
    private boolean lists;

    /** Fails if these options contradict each other, or the selection. */
    void requireValid(Selection selection) {
      if (selection.hasParts() && onConflict != null && !onConflict.merges()) {
        throw Failure.usage(
            "--on-conflict "
                + onConflict
                + " treats whole keys, so it does not go with --field or --path");
      } else if (!selection.correction.isEmpty() && onConflict != null && !onConflict.merges()) {
        throw Failure.usage(
            "--on-conflict "
                + onConflict
                + " treats whole keys, so it does not go with --change or --scale");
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

  /** What one pass over all keys has found. */
  private record Pass(Tally tally, Verdict verdict) {}

  private final Options options;
  private final Remedies remedies;
  private final RewindPin pin;
  private final PrintWriter out;
  private final Questions questions;
  private final Writers writers;
  private final WriteCounts writes;
  private final List<String> listWarnings;
  private Rewind rewind;

  /** The interval with the author's writes just outside it; null until the first preview. */
  private @Nullable Rewind wider;

  private boolean hasRun;

  /** Whether an interrupted run of the same interval may have changed keys. */
  private final boolean isResumed;

  /** This rewind has written only after this revision. Valid once it {@link #hasRun}. */
  private long startRevision;

  RewindRun(Rewind rewind, Options options, Remedies remedies, RewindPin pin, PrintWriter out) {
    this.pin = pin;
    this.isResumed = pin.isLeftOver();
    this.rewind = rewind;
    this.options = options;
    this.remedies = remedies;
    this.out = out;
    this.questions = new Questions(out);
    writers = new Writers(rewind);
    writes = WriteCounts.of(rewind);
    listWarnings =
        ListedKeys.warnings(rewind.cluster(), rewind.selection(), rewind.toRevision(), "--to");
  }

  /** Returns the exit code. */
  int run() throws IOException {
    pin.set();
    String table = writers.table(rewind, remedies.program());
    if (!table.isEmpty()) {
      say("%n%s", table.stripTrailing());
    }
    Pass last = preview();
    boolean asks =
        options.asksAtTerminal() && options.onConflict == null && last.verdict.hasWrongConflicts();
    do {
      if (asks) {
        OnConflict choice = askOnConflict(last.verdict.recommended());
        if (choice == null) {
          return decline();
        } else if (choice != rewind.onConflict()) {
          rewind = rewind.with(choice);
          last = preview();
        } else if (hasRun) {
          break;
        }
      }
      if (options.isDryRun) {
        break;
      } else if (last.tally.changesNothing()) {
        if (mustBeRecorded(last)) {
          say("Recording this undo, so that no later one returns to an overwritten value.");
          last = undo(last.tally);
        }
        if (isResumed) {
          pin.removeHolds();
        }
        break;
      } else if (!options.isConfirmed && !confirm(last.tally)) {
        return decline();
      }
      long expectedCount = last.verdict.wrongCount();
      last = undo(last.tally);
      asks =
          options.asksAtTerminal()
              && last.verdict.wrongCount() > expectedCount
              && last.verdict.hasWrongConflicts();
    } while (asks);
    return exitCode(last);
  }

  /** A later undo of the writes that have overwritten the selected ones would bring those back. */
  private boolean mustBeRecorded(Pass preview) {
    return rewind.totals() != null
        && rewind.onConflict().merges()
        && preview.verdict.hasOverwrittenKeys()
        && preview.tally.count(Outcome.UNCHANGED) == 0 // Otherwise it is most likely a repeat.
        && !hasRun
        && (options.isConfirmed || options.asksAtTerminal());
  }

  private int exitCode(Pass pass) {
    boolean isWrong = pass.verdict.wrongCount() > 0 || !doubts(pass).isEmpty();
    if (matchesNothing(pass)
        || (options.failsOnConflict && (isWrong || pass.verdict.hasOverwrittenKeys()))) {
      return ExitCode.FAILED;
    }
    return isWrong ? ExitCode.POSSIBLY_WRONG : ExitCode.OK;
  }

  /** A mistyped name must not look like an undo that has succeeded. */
  private boolean matchesNothing(Pass pass) {
    return pass.tally.isEmpty()
        && !rewind.selection().narrowingOptions().isEmpty()
        && !writes.mayHaveAny();
  }

  /** The warnings about damage that may stay, in keys that the verdict does not name. */
  private List<String> doubts(Pass pass) {
    return Stream.of(writers.warnings(), writes.warnings(), pass.tally.warnings(), listWarnings)
        .flatMap(List::stream)
        .toList();
  }

  private Pass preview() throws IOException {
    rewind.space().beginPreview();
    NetTotals totals = rewind.totals();
    if (totals != null) {
      totals.beginPreview();
    }
    Pass preview = pass(true, options.isDryRun, Progress.UNKNOWN);
    Tally tally = preview.tally;
    if (matchesNothing(preview)) {
      doubts(preview).forEach(this::sayLine);
      say(
          "No write in the interval matches%s, so nothing was done.%s",
          rewind.selection().narrowingOptions(), writers.similarNames());
      return preview;
    } else if (tally.changesNothing() && options.lists && !options.isDryRun) {
      pass(true, true, tally.count(Outcome.values())); // No run follows that could list the keys.
    }
    say(
        "%n%s%s",
        tally.changesNothing() ? "" : summary() + (totals == null ? "" : totals.text()),
        tally.table().stripTrailing());
    writers.countNote(tally.count(Outcome.values())).forEach(this::sayLine);
    if (tally.changesNothing()) {
      say(preview.verdict.wrongCount() == 0 ? "Nothing to undo." : "No key can be changed.");
    } else {
      if (options.isDryRun) {
        say("This would change %s. No key was changed.", Tally.keys(tally.changed()));
      }
      writes.notes(remedies.writers(rewind)).forEach(this::sayLine);
    }
    if (writes.isBlind() && tally.hasFields()) {
      say("This takes back every field. If only one is wrong, add --field, or --path for JSON.");
    }
    rewind.space().warnings().forEach(this::sayLine);
    report(preview, !tally.changesNothing());
    return preview;
  }

  /** What the undo would change, by field, and a blank line. Empty if the cluster cannot say. */
  private String summary() {
    if (rewind.selection().blockedIn != null) {
      return ""; // A summary would also have the keys that --blocked-in leaves alone.
    }
    try {
      String table = SummaryTable.preview(rewind, rewind.requeues());
      return table.isEmpty() ? "" : table + "\n";
    } catch (Failure e) { // The undo needs no right to it, and may succeed where it takes too long.
      return "WARNING: the preview cannot show the changed fields. " + e.getMessage() + "\n\n";
    }
  }

  private Pass undo(Tally preview) throws IOException {
    if (!hasRun) {
      startRevision = isResumed ? rewind.untilRevision() : rewind.lastRevision();
    }
    hasRun = true;
    pin.set(); // The quota may have refused it before the preview.
    say("%nIf this is interrupted, resume it with:");
    say("  %s%s", remedies.undo(rewind), Selection.option("--conflicts", conflictFile(false)));
    Pass done = pass(false, true, preview.count(Outcome.values()));

    say("Changed %s. To undo this rewind:", Tally.keys(done.tally.changed()));
    say("  %s", remedies.takeBack(rewind.selection(), startRevision, rewind.lastRevision()));
    if (isResumed) {
      say("That includes the interrupted run, and every other rewind after @%d.", startRevision);
    }
    report(done, false);
    return done;
  }

  /** Goes over all keys once. */
  private Pass pass(boolean isPreview, boolean mayList, long keyCount) throws IOException {
    Pass pass = new Pass(new Tally(rewind.onExpired()), new Verdict(rewind, remedies));
    boolean lists = mayList && options.lists;
    long examinedCount = 0;
    Path path = conflictFile(isPreview);
    try (ConflictFile file = path == null ? null : new ConflictFile(rewind, path);
        Progress progress = Progress.beginKeys(isPreview ? "comparing" : "rewinding", keyCount)) {
      for (int database : rewind.selection().databases()) {
        List<Rewind.Key> batch = new ArrayList<>();
        for (Rewind.Key key : rewind.keys(database, isPreview)) {
          if (!pass.tally.add(key)) {
            continue;
          }
          progress.add(1);
          if (Diagnosis.mayHideLoss(key)
              || (key.needsExplanation() && examinedCount++ < MAX_EXAMINED_KEYS)) {
            batch.add(key);
          } else {
            judge(List.of(Diagnosis.byResult(rewind, key, writes.isBlind())), pass, lists, file);
          }
          if (batch.size() == BATCH_KEYS) {
            judge(Diagnosis.of(rewind, batch, writes.isBlind()), pass, lists, file);
            batch.clear();
          }
        }
        judge(Diagnosis.of(rewind, batch, writes.isBlind()), pass, lists, file);
      }
      if (file != null) {
        file.commit();
      }
    }
    return pass;
  }

  private void judge(List<Diagnosis> keys, Pass pass, boolean lists, @Nullable ConflictFile file)
      throws IOException {
    for (Diagnosis each : keys) {
      pass.verdict.add(each);
      if (lists) {
        sayLine(each.line());
      }
      if (file != null) {
        file.add(each);
      }
    }
  }

  /** The file that a pass writes. A restore ends its conflicts, so the preview's file stays. */
  private @Nullable Path conflictFile(boolean isPreview) {
    return isPreview || rewind.onConflict() != OnConflict.RESTORE ? options.conflictFile : null;
  }

  /** Prints the notes and warnings, and last the verdict. */
  private void report(Pass pass, boolean isExpected) {
    List<String> doubts = doubts(pass);
    Stream.of(pass.tally.notes(), pass.verdict.notes(), widerLines(), doubts)
        .flatMap(List::stream)
        .forEach(this::sayLine);
    if (rewind.selection().hasPipedKeys()) {
      say("A printed command with --keys - needs the same list on standard input, and --yes.");
    }
    say("");
    pass.verdict.lines(isExpected, !doubts.isEmpty()).forEach(this::sayLine);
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
            "  " + remedies.undo(wider.with(rewind.onConflict())));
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
          questions.ask(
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
    return questions.confirm(
        "Change "
            + Tally.keys(preview.changed())
            + (preview.count(Outcome.REINDEXED) > 0 ? " and restore the indexes" : "")
            + "?");
  }

  private int decline() {
    if (hasRun) {
      say("No further key was changed.");
      return options.failsOnConflict ? ExitCode.FAILED : ExitCode.POSSIBLY_WRONG;
    }
    say("No key was changed.%s", Terminals.isInput() ? "" : " Without a terminal, add --yes.");
    return ExitCode.FAILED;
  }

  private void sayLine(String line) {
    say("%s", line);
  }

  @SuppressWarnings("AnnotateFormatMethod") // The annotation is not a dependency of this module.
  private void say(String format, Object... arguments) {
    out.println(String.format(Locale.ROOT, format, arguments));
    out.flush();
  }
}
