package heartwood.tools.history;

import heartwood.engine.history.frozen.FrozenUndos;
import heartwood.engine.history.rewind.Obstacle;
import heartwood.engine.history.rewind.Problem;
import heartwood.engine.history.rewind.UndoReport;
import heartwood.engine.history.rewind.UndoScope;
import heartwood.rdb.KeyText;
import heartwood.resp.Reply;
import heartwood.tools.client.Words;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The server's verdict on one key: whether it is possibly wrong after an undo, and why. Immutable.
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
  /** Whether a key's result may hide a problem, so that the server must judge it. */
  static boolean mayHideLoss(Rewind.Key key) {
    return key.type().equals("stream") || (key.type().equals("list") && key.hasConflicts());
  }

  /**
   * Has the server judge keys of one database, in one round trip.
   *
   * @param isBlind whether the undo may select good writes. Undoing more of them is no remedy
   */
  static List<Diagnosis> of(Rewind rewind, List<Rewind.Key> keys, boolean isBlind) {
    List<Reply> replies = rewind.verdicts(keys);
    return IntStream.range(0, keys.size())
        .mapToObj(i -> of(rewind, keys.get(i), replies.get(i), isBlind))
        .toList();
  }

  private static Diagnosis of(Rewind rewind, Rewind.Key key, Reply reply, boolean isBlind) {
    if (!(reply instanceof Reply.Array page)) {
      Diagnosis guess = byResult(rewind, key, isBlind);
      boolean mayHideGroup = key.type().equals("stream") && rewind.onConflict().merges();
      return guess.problem == null && mayHideGroup
          ? new Diagnosis(key, Problem.DOUBT, null, null, List.of())
          : guess;
    }
    List<Reply> row = Words.list(Words.list(page.elements().get(1)).get(0));
    // This verdict comes from a later plan, which cannot clear a key that the undo itself named.
    Problem later = problemIn(row.get(0));
    Problem problem = later == null ? key.reason() : later;
    return new Diagnosis(
        key,
        withoutBlindRemedy(problem, isBlind),
        Words.list(row.get(3)).stream().map(Conflict::of).findFirst().orElse(null),
        Rewind.obstacleIn(row.get(4)),
        Words.list(row.get(5)).stream().map(PassedGroup::of).toList());
  }

  /** Reads the word of a problem, or a null. */
  static @Nullable Problem problemIn(Reply word) {
    return word instanceof Reply.Null
        ? null
        : Problem.valueOf(Words.text(word).toUpperCase(Locale.ROOT).replace('-', '_'));
  }

  /** The verdict in a key's result. Only a cluster at version 12 gives none, so that is guessed. */
  static Diagnosis byResult(Rewind rewind, Rewind.Key key, boolean isBlind) {
    if (key.isPlanned()) {
      return new Diagnosis(key, withoutBlindRemedy(key.reason(), isBlind), null, null, List.of());
    }
    Obstacle obstacle = key.hasConflicts() ? rewind.obstacle(key) : null;
    Problem problem =
        FrozenUndos.guess(
            UndoScope.Policy.valueOf(rewind.onConflict().name()),
            rewind.onExpired(),
            new UndoReport.Result(
                key.outcome(), key.type(), key.conflictCount(), key.loss(), key.cause()),
            obstacle);
    return new Diagnosis(key, withoutBlindRemedy(problem, isBlind), null, obstacle, List.of());
  }

  private static @Nullable Problem withoutBlindRemedy(@Nullable Problem problem, boolean isBlind) {
    return isBlind && problem != null && problem.needsOtherPolicy() ? Problem.UNSELECTED : problem;
  }

  /** Empty unless the user must check the key. */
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
