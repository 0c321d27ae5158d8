package heartwood.tools.history;

import heartwood.rdb.KeyText;
import heartwood.server.history.rewind.Cause;
import heartwood.server.history.rewind.Obstacle;
import heartwood.server.history.rewind.OnExpired;
import heartwood.server.history.rewind.ValueRestorer.Outcome;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Whether a key is possibly wrong after an undo, and why. Immutable.
 *
 * <p>A key's result does not say which other choice would repair it. And {@code keep} judges a key
 * as a whole, so it cannot tell whether the good writes touched the damaged fields. This class
 * therefore asks what a merge, a subtraction and a requeue would do.
 *
 * @param problem null if the key's value is right
 * @param example a part that stays wrong, if one was read
 * @param groups the consumer groups that miss entries, although the value may be right
 */
record Diagnosis(
    Rewind.Key key,
    @Nullable Problem problem,
    @Nullable Conflict example,
    @Nullable Obstacle obstacle,
    List<PassedGroup> groups) {
  /** A longer page could take megabytes for each key. */
  private static final int PAGE_CONFLICTS = 20;

  /** What the other choices would do to a key. */
  private record Trials(
      Rewind.Page merged, Rewind.Page untouched, Rewind.Page subtracted, Rewind.Page requeued) {}

  /** Whether a key may be wrong although its result shows no damage, so it must be examined. */
  static boolean mayHideLoss(Rewind.Key key) {
    return key.type().equals("stream") || (key.type().equals("list") && key.hasConflicts());
  }

  /**
   * Examines keys of one database, in a few round trips.
   *
   * @param isBlind whether the undo may select good writes. Undoing more of them is no remedy
   */
  static List<Diagnosis> of(Rewind rewind, List<Rewind.Key> keys, boolean isBlind) {
    boolean keeps = rewind.onConflict() == OnConflict.KEEP;
    Rewind merge = keeps ? rewind.with(OnConflict.MERGE) : rewind;
    IntPredicate stays = i -> staysInConflict(rewind, keys.get(i));
    // A client's write turns an untouched part into a conflict. In this order, one read sees it.
    List<Rewind.Page> untouched = pages(merge, keys, true, stays.and(i -> keeps));
    List<Rewind.Page> merged = pages(merge, keys, false, stays);
    List<Rewind.Page> subtracted =
        pages(
            rewind.with(OnConflict.SUBTRACT),
            keys,
            false,
            i -> merged.get(i).rows().stream().anyMatch(Conflict::isIncremented));
    List<Rewind.Page> requeued =
        pages(
            rewind.withRequeue(),
            keys,
            false,
            stays.and(i -> !rewind.requeues() && keys.get(i).type().equals("list")));
    List<List<PassedGroup>> groups = rewind.passedGroups(keys);

    List<Diagnosis> all = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      Trials trials =
          new Trials(merged.get(i), untouched.get(i), subtracted.get(i), requeued.get(i));
      all.add(of(rewind, keys.get(i), trials, groups.get(i), isBlind));
    }
    return all;
  }

  /** Judges a key by its result alone. */
  static Diagnosis byResult(Rewind rewind, Rewind.Key key, boolean isBlind) {
    Rewind.Page none = Rewind.Page.UNREAD;
    return of(rewind, key, new Trials(none, none, none, none), List.of(), isBlind);
  }

  private static List<Rewind.Page> pages(
      Rewind rewind, List<Rewind.Key> keys, boolean isPreview, IntPredicate isWanted) {
    List<Integer> wanted = IntStream.range(0, keys.size()).filter(isWanted).boxed().toList();
    List<Rewind.Page> read =
        rewind.firstPages(wanted.stream().map(keys::get).toList(), isPreview, PAGE_CONFLICTS);
    List<Rewind.Page> all = new ArrayList<>(Collections.nCopies(keys.size(), Rewind.Page.UNREAD));
    for (int i = 0; i < wanted.size(); i++) {
      all.set(wanted.get(i), read.get(i));
    }
    return all;
  }

  private static boolean staysInConflict(Rewind rewind, Rewind.Key key) {
    return rewind.onConflict() == OnConflict.RESTORE
        ? key.outcome() == Outcome.SKIPPED
        : key.hasConflicts();
  }

  private static Diagnosis of(
      Rewind rewind, Rewind.Key key, Trials trials, List<PassedGroup> groups, boolean isBlind) {
    Conflict example =
        Stream.concat(trials.merged.damaged().stream(), trials.untouched.rows().stream())
            .findFirst()
            .orElse(null);
    Problem problem = problemOf(rewind, key, trials);
    Obstacle obstacle = key.hasConflicts() ? rewind.obstacle(key) : null;
    boolean hasRemedy = problem == Problem.KEPT || problem == Problem.INCREMENTED;
    if (obstacle != null && !obstacle.restoresKey()) {
      problem = Problem.BLOCKED;
    } else if (obstacle != null && problem != null && !hasRemedy) {
      problem = Problem.ENTANGLED;
    } else if (hasRemedy && isBlind) {
      problem = Problem.UNSELECTED;
    } else if (problem == Problem.MOVE && example != null && example.isOfDeletedList()) {
      problem = Problem.IN_FLIGHT;
    }
    if (groups.contains(PassedGroup.UNKNOWN)) {
      Problem doubt = problem == null ? Problem.DOUBT : problem;
      return new Diagnosis(key, doubt, example, obstacle, List.of());
    }
    return new Diagnosis(key, problem, example, obstacle, groups);
  }

  private static @Nullable Problem problemOf(Rewind rewind, Rewind.Key key, Trials trials) {
    Problem expired = rewind.onExpired() == OnExpired.RENEW ? Problem.NOT_RENEWED : Problem.EXPIRED;
    return switch (key.outcome()) {
      case TRIMMED -> Problem.TRIMMED;
      case PURGED -> Problem.PURGED;
      case EXCLUDED -> Problem.EXCLUDED;
      case FORMER_CACHE -> Problem.FORMER_CACHE;
      case EXPIRED -> key.loss() > 0 ? expired : null;
      default -> staysInConflict(rewind, key) ? problemOfConflict(rewind, key, trials) : null;
    };
  }

  private static @Nullable Problem problemOfConflict(Rewind rewind, Rewind.Key key, Trials trials) {
    boolean keeps = rewind.onConflict() == OnConflict.KEEP;
    if (trials.requeued.isEmpty()) {
      return Problem.QUEUE;
    } else if (!trials.requeued.damaged().isEmpty()) {
      return Problem.of(worstCause(trials.requeued));
    } else if (key.cause() == Cause.OVERWRITTEN) {
      return null;
    } else if (!trials.merged.isRead() || (keeps && !trials.untouched.isRead())) {
      return guess(rewind.onConflict(), key);
    } else if (trials.subtracted.isRead()
        && trials.subtracted.damaged().size() < trials.merged.damaged().size()) {
      return Problem.INCREMENTED;
    } else if (keeps && !trials.untouched.isEmpty()) {
      return Problem.KEPT;
    } else if (!trials.merged.damaged().isEmpty()) {
      return Problem.of(worstCause(trials.merged));
    }
    // A merge takes a write that arrives while it runs for an amendment. History knows better.
    boolean isOverwritten =
        key.outcome().isWrite()
            && key.cause() == Cause.AMENDED
            && trials.merged.rows().size() >= key.conflictCount();
    return (keeps || isOverwritten) && trials.merged.isLast() ? null : Problem.of(key.cause());
  }

  private static Cause worstCause(Rewind.Page page) {
    return page.rows().stream().map(Conflict::cause).max(Comparator.naturalOrder()).orElseThrow();
  }

  private static Problem guess(OnConflict choice, Rewind.Key key) {
    if (key.cause() == Cause.INCREMENTED && choice != OnConflict.SUBTRACT) {
      return Problem.INCREMENTED;
    }
    boolean mayMerge = choice == OnConflict.KEEP && !List.of("list", "string").contains(key.type());
    return mayMerge ? Problem.KEPT : Problem.of(key.cause());
  }

  /** Empty if the key is repaired, or right already. */
  List<Problem> problems() {
    return Stream.concat(
            Stream.ofNullable(problem), groups.stream().limit(1).map(group -> Problem.GROUP))
        .toList();
  }

  /** Its line of --list. */
  String line() {
    List<String> words = problems().stream().map(Problem::word).toList();
    return (key.database() + " " + key.outcome().name().toLowerCase(Locale.ROOT))
        + (" " + KeyText.quoteWhole(key.name()))
        + (words.isEmpty() ? "" : " possibly wrong: " + String.join(" ", words));
  }
}
