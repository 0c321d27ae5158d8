package heartwood.tools.history;

import static java.util.stream.Collectors.joining;

import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.ValueRestorer.Outcome;
import heartwood.rdb.KeyText;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Counts the server's verdicts on the keys of an undo: restored, overwritten since, and to check. A
 * key that has its old value already is in no count. It words the closing lines. Confined to one
 * thread.
 */
final class Verdict {
  private static final int NAMED_KEYS = 3;

  /** Some problems need a command for each key. */
  private static final int MAX_REMEDIES = 10;

  private static final Comparator<Diagnosis> LARGEST_LOSS_FIRST =
      Comparator.comparingLong((Diagnosis each) -> -each.key().loss())
          .thenComparing(each -> each.key().name(), Arrays::compareUnsigned);

  /** A number of keys, with those that have the largest losses. */
  private static final class Keys {
    private final List<Diagnosis> named = new ArrayList<>();
    private final Set<List<String>> remedies = new LinkedHashSet<>();
    private long count;
    private boolean hasMoreRemedies;

    /** Whether a pattern stands for more keys, whose names are gone. */
    private boolean isOpen;

    void add(Diagnosis diagnosis) {
      isOpen |= diagnosis.key().standsForMore();
      count += diagnosis.key().standsForMore() ? 0 : 1;
      named.add(diagnosis);
      named.sort(LARGEST_LOSS_FIRST);
      named.subList(Math.min(named.size(), NAMED_KEYS), named.size()).clear();
    }

    String count() {
      return (isOpen ? "over " : "") + Tally.keys(count);
    }

    String names() {
      return named.stream().map(each -> nameOf(each.key())).collect(joining(" "))
          + (count > named.size() ? " and more" : "");
    }
  }

  private final Rewind rewind;
  private final Remedies remedies;
  private final Keys wrong = new Keys();
  private final Map<Problem, Keys> byProblem = new EnumMap<>(Problem.class);
  private long restoredCount;
  private long overwrittenCount;
  private boolean hasWrongConflicts;

  /** Keys with conflicts that leave nothing wrong, because a good write or a restore has won. */
  private final Keys settled = new Keys();

  private final Keys recreated = new Keys();

  Verdict(Rewind rewind, Remedies remedies) {
    this.rewind = rewind;
    this.remedies = remedies;
  }

  void add(Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    if (!diagnosis.problems().isEmpty()) {
      wrong.add(diagnosis);
      hasWrongConflicts |= key.hasConflicts() && key.outcome() != Outcome.EXPIRED;
      diagnosis.problems().forEach(problem -> add(problem, diagnosis));
    } else if (key.outcome().isWrite()) {
      restoredCount++;
    } else if (key.hasConflicts()) {
      overwrittenCount++;
    }
    if (key.hasConflicts() && diagnosis.problem() == null) {
      settled.add(diagnosis);
    }
    if (key.isRecreated() && (key.outcome().isWrite() || diagnosis.problem() == Problem.KEPT)) {
      recreated.add(diagnosis);
    }
  }

  private void add(Problem problem, Diagnosis diagnosis) {
    Keys keys = byProblem.computeIfAbsent(problem, each -> new Keys());
    keys.add(diagnosis);
    List<String> remedy = remedies.ofKey(rewind, problem, diagnosis);
    if (keys.remedies.size() < MAX_REMEDIES) {
      keys.remedies.add(remedy);
    }
    keys.hasMoreRemedies |= !keys.remedies.contains(remedy);
  }

  long wrongCount() {
    return wrong.count + (wrong.isOpen ? 1 : 0);
  }

  /** Whether another value of --on-conflict could change a key that is possibly wrong. */
  boolean hasWrongConflicts() {
    return hasWrongConflicts;
  }

  /** Whether a good write has overwritten a bad value, which --fail-on-conflict counts. */
  boolean hasOverwrittenKeys() {
    return settled.count > 0 && rewind.onConflict() != OnConflict.RESTORE;
  }

  /** The choice that repairs the most keys. It never drops a later write. */
  OnConflict recommended() {
    if (byProblem.containsKey(Problem.INCREMENTED)) {
      return OnConflict.SUBTRACT;
    }
    return byProblem.containsKey(Problem.KEPT) ? OnConflict.MERGE : rewind.onConflict();
  }

  /** What the user should know about keys that do not count as possibly wrong. */
  List<String> notes() {
    List<String> lines = new ArrayList<>();
    if (settled.count > 0 && rewind.onConflict() == OnConflict.RESTORE) {
      lines.add(
          "WARNING: restore drops the later writes of %s: %s. A restored counter can hand out ids again."
              .formatted(settled.count(), settled.names()));
    } else if (settled.count > 0) {
      lines.add(
          "Good writes have overwritten selected values in %s: %s. The new values stay."
              .formatted(settled.count(), settled.names()));
    }
    if (recreated.count > 0) {
      lines.add(
          "Clients have created %s again: %s. If such a key is another record with the same id, leave it out with --exclude."
              .formatted(recreated.count(), recreated.names()));
    }
    return lines;
  }

  /**
   * @param hasDoubts whether warnings say that keys beyond these may be wrong
   */
  List<String> lines(boolean isPreview, boolean hasDoubts) {
    List<String> lines = new ArrayList<>();
    lines.add(isPreview ? "Expected result:" : "Result:");
    lines.add("  restored           " + Tally.keys(restoredCount));
    lines.add("  overwritten since  " + Tally.keys(overwrittenCount));
    lines.add(
        "  to check           " + wrong.count() + (hasDoubts ? ", and see the warnings" : ""));
    // One command has all choices that help, so that a single further run is enough.
    Rewind best = rewind.with(recommended());
    Rewind advised = byProblem.containsKey(Problem.QUEUE) ? best.withRequeue() : best;
    byProblem.forEach(
        (problem, keys) -> {
          Diagnosis first = keys.named.get(0);
          lines.add(
              "%s, %s: %s. %s"
                  .formatted(problem.word(), keys.count(), keys.names(), Remedies.textOf(problem)));
          List<String> details = new ArrayList<>(remedies.ofAll(advised, problem, first.key()));
          keys.remedies.forEach(details::addAll);
          if (keys.hasMoreRemedies) {
            details.add("More keys need such a command. Run these, and then this undo again.");
          }
          if (first.example() != null && problem != Problem.GROUP) {
            details.add("In " + nameOf(first.key()) + ", " + first.example().text());
          }
          details.forEach(line -> lines.add("  " + line));
        });
    if (byProblem.values().stream().anyMatch(keys -> keys.count > NAMED_KEYS)) {
      lines.add("--list names all these keys, and --conflicts FILE saves their values.");
    }
    return lines;
  }

  private static String nameOf(Rewind.Key key) {
    return KeyText.quote(key.name()) + (key.database() == 0 ? "" : " (db " + key.database() + ")");
  }
}
