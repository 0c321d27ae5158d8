package heartwood.tools.history;

import heartwood.rdb.KeyText;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Counts the keys with conflicts, describes them, and recommends a choice. Confined to one thread.
 */
final class Losses {
  private static final int NAMED_KEYS = 5;
  private static final int NAMED_PARTS = 3;

  private final boolean staysDamaged;
  private final LossGroups groups = new LossGroups();
  private long recreatedCount;
  private boolean mayReuseIds;

  /** The keys in which good writes have replaced all that is left of the damage. */
  private long rightCount;

  private final List<String> rightKeys = new ArrayList<>();
  private final Set<String> overwrittenParts = new LinkedHashSet<>();

  /** The mildest choice that is a remedy for all keys that have one. */
  private @Nullable OnConflict remedy;

  private long remedyCount;
  private long repairableCount;

  /** The keys that an earlier undo keeps damaged, and not a later write. */
  final Obstacles obstacles = new Obstacles();

  Losses(boolean staysDamaged) {
    this.staysDamaged = staysDamaged;
  }

  void add(Diagnosis diagnosis) {
    Rewind.Key key = diagnosis.key();
    recreatedCount += key.isRecreated() ? 1 : 0;
    if (diagnosis.isRight()) {
      addRight(diagnosis);
      if (staysDamaged) {
        return;
      }
    }
    groups.add(diagnosis);
    mayReuseIds |=
        diagnosis.finding() == Diagnosis.Finding.UNKNOWN
            || diagnosis.conflicts().stream().anyMatch(this::mayLowerCounter);
    remedy = OnConflict.stronger(remedy, diagnosis.remedy());
    remedyCount += diagnosis.remedy() == null ? 0 : 1;
    repairableCount += diagnosis.finding() == Diagnosis.Finding.REPAIRABLE ? 1 : 0;
  }

  /** A restore drops later increments, and any other choice may keep a bad decrement. */
  private boolean mayLowerCounter(Conflict conflict) {
    String sum = conflict.sum();
    return sum == null ? conflict.isIncremented() : !staysDamaged || sum.startsWith("-");
  }

  private void addRight(Diagnosis diagnosis) {
    if (rightCount++ < NAMED_KEYS) {
      rightKeys.add(KeyText.quote(diagnosis.key().name()));
    }
    for (Conflict conflict : diagnosis.conflicts()) {
      if (conflict.isField() && overwrittenParts.size() <= NAMED_PARTS) {
        overwrittenParts.add(conflict.part());
      }
    }
  }

  /** Whether any key has a conflict, even one that is right. */
  boolean exist() {
    return hasDamage() || rightCount > 0;
  }

  /** Whether any key stays damaged, or loses its later writes. */
  boolean hasDamage() {
    return groups.keyCount() + obstacles.keyCount() > 0;
  }

  /** Reads the values of the keys that it names. Empty if there are no conflicts. */
  List<String> lines(Rewind rewind, boolean isPreview) {
    List<String> lines = new ArrayList<>(obstacles.lines());
    lines.addAll(linesOfRightKeys());
    if (recreatedCount > 0) {
      lines.add(
          "A key that was created again ("
              + Tally.keys(recreatedCount)
              + " here) may be another record with the same id, such as a new job."
              + " merge blends the two, and restore drops the new one: leave it out with --exclude.");
    }
    if (groups.keyCount() == 0) {
      return lines;
    }

    lines.add(
        staysDamaged
            ? "WARNING: later writes leave bad values in "
                + Tally.keys(groups.keyCount())
                + ". The largest losses come first:"
            : "WARNING: restore drops the later writes of " + Tally.keys(groups.keyCount()) + ":");
    lines.addAll(groups.lines(rewind, staysDamaged || isPreview));
    if (mayReuseIds) {
      lines.add(
          staysDamaged
              ? "A kept counter can hand out old ids again. Raise it above its old value."
              : "A restored counter can hand out the latest ids again. Raise it above them.");
    }
    return lines;
  }

  private List<String> linesOfRightKeys() {
    if (rightCount == 0) {
      return List.of();
    }
    String keys =
        Tally.keys(rightCount)
            + (": " + String.join(" ", rightKeys))
            + (rightCount > NAMED_KEYS ? " and more" : "");
    if (!staysDamaged) {
      return List.of("WARNING: good writes have already replaced the bad values in " + keys);
    }
    String parts =
        String.join(", ", overwrittenParts.stream().limit(NAMED_PARTS).toList())
            + (overwrittenParts.size() > NAMED_PARTS ? " and more" : "");
    return List.of(
        "Good writes have overwritten the bad values in " + keys,
        "  The new values"
            + (parts.isEmpty() ? "" : " of " + parts)
            + " stay. They are right unless a client computed them from the bad ones.");
  }

  /** The choice that restores the most without dropping a later write. */
  OnConflict recommended(OnConflict current) {
    if (remedy != null) {
      return remedy;
    }
    return current == OnConflict.RESTORE ? OnConflict.MERGE : current;
  }

  /** Empty if no key stays damaged, or if only a restore removes any damage and is chosen. */
  List<String> recommendation(Rewind rewind, Function<Rewind, String> commandOf) {
    OnConflict choice = recommended(rewind.onConflict());
    if (groups.keyCount() == 0 || (!staysDamaged && remedyCount + rightCount == 0)) {
      return List.of();
    } else if (choice == rewind.onConflict()) {
      return List.of(
          "Recommended: stay with "
              + choice
              + ", and repair these keys by hand. Only restore changes more, and it drops good writes.");
    }
    long partlyCount = remedyCount - repairableCount;
    return List.of(
        "Recommended: "
            + choice
            + ". It keeps the later writes"
            + (repairableCount == 0 ? "" : ", and repairs " + Tally.keys(repairableCount))
            + (partlyCount == 0 ? "" : ". It may repair " + Tally.keys(partlyCount) + " in part")
            + ":",
        "  " + commandOf.apply(rewind.with(choice)));
  }
}
