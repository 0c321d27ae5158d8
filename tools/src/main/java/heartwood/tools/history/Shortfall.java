package heartwood.tools.history;

import heartwood.rdb.KeyText;
import heartwood.server.history.rewind.ValueRestorer.Outcome;
import heartwood.storage.Hash64;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the keys for which a run did less than its preview showed, and the commands that finish it.
 * Confined to one thread.
 *
 * <p>A restore drops good writes. So it is advised only for one key at a time, and only if history
 * proves that this key still has its damage.
 */
final class Shortfall {
  private static final int NAMED = 10;

  private final OnConflict onConflict;

  /** What the preview left undone, by a hash of the key. */
  private final Map<Long, Long> previewed = new HashMap<>();

  private final List<Diagnosis> named = new ArrayList<>();
  private long keyCount;
  private boolean hadConflicts;
  private boolean hasConflicts;

  /** The mildest choice that is a remedy for all keys that have one. */
  private @Nullable OnConflict remedy;

  Shortfall(OnConflict onConflict) {
    this.onConflict = onConflict;
  }

  void onPreview(Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    hadConflicts |= key.hasConflicts();
    if (leftUndone(diagnosis) > 0) {
      previewed.put(Hash64.hash(key.database(), key.name()), leftUndone(diagnosis));
    }
  }

  void onRun(Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    long undone = leftUndone(diagnosis);
    if (undone > 0
        && undone > previewed.getOrDefault(Hash64.hash(key.database(), key.name()), 0L)) {
      if (keyCount++ < NAMED) {
        named.add(diagnosis);
      }
      if (isInConflict(key)) {
        hasConflicts = true;
        remedy = OnConflict.stronger(remedy, diagnosis.remedy());
      }
    }
  }

  private long leftUndone(Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    if (diagnosis.isRight()) {
      return 0;
    } else if (key.outcome().isWrite()
        || key.outcome() == Outcome.UNCHANGED
        || key.outcome() == Outcome.REINDEXED) {
      return onConflict == OnConflict.RESTORE ? 0 : key.conflictCount();
    }
    return key.outcome() == Outcome.SKIPPED
        ? Long.MAX_VALUE / 2 + Math.max(1, key.conflictCount())
        : Long.MAX_VALUE;
  }

  private static boolean isInConflict(Rewind.Key key) {
    return key.hasConflicts() && key.outcome() != Outcome.EXPIRED;
  }

  /** Whether another choice could change these keys. It cannot if their old values are gone. */
  boolean hasConflicts() {
    return hasConflicts;
  }

  /**
   * Empty if the run did all that its preview showed.
   *
   * @param commandOfAll the command for all selected keys
   * @param commandOfKey the command for one key
   */
  List<String> lines(
      Rewind rewind,
      Function<Rewind, String> commandOfAll,
      BiFunction<Rewind, Rewind.Key, String> commandOfKey) {
    if (keyCount == 0) {
      return List.of();
    }
    List<String> lines = new ArrayList<>(List.of(warning()));
    if (!hasConflicts) {
      return lines;
    }
    // The same selection would also treat the conflicts that the user has seen and accepted.
    boolean isForEachKey = hadConflicts || rewind.selection().blockedIn != null;
    List<String> keeping = new ArrayList<>();
    List<String> dropping = new ArrayList<>();
    if (remedy != null && !isForEachKey) {
      keeping.add("  " + commandOfAll.apply(rewind.with(remedy)));
    }
    for (Diagnosis each : named.stream().filter(each -> isInConflict(each.key())).toList()) {
      OnConflict ofKey = each.remedy();
      if (ofKey == null && rewind.hasOnlyGrown(each.key())) {
        dropping.add("  " + commandOfKey.apply(rewind.with(OnConflict.RESTORE), each.key()));
      } else if (ofKey != null && isForEachKey) {
        keeping.add("  " + commandOfKey.apply(rewind.with(ofKey), each.key()));
      }
    }
    addSection("To finish, and keep the later writes:", keeping, lines);
    addSection("To finish, and DROP the later writes of these keys:", dropping, lines);
    if (keeping.isEmpty() && dropping.isEmpty()) {
      lines.add("Look at these keys in the data browser. They may be right as they are.");
    } else if (keyCount > NAMED && (isForEachKey || !dropping.isEmpty())) {
      lines.add("  Then run this undo again, to decide on the other conflicts.");
    }
    return lines;
  }

  private static void addSection(String title, List<String> commands, List<String> lines) {
    if (!commands.isEmpty()) {
      lines.add(title);
      lines.addAll(commands);
    }
  }

  private String warning() {
    return "WARNING: the run fell short of its preview in "
        + Tally.keys(keyCount)
        + ", which changed meanwhile: "
        + String.join(" ", named.stream().map(each -> KeyText.quote(each.key().name())).toList())
        + (keyCount > NAMED ? " and more" : "");
  }
}
