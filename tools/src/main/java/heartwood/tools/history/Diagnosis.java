package heartwood.tools.history;

import heartwood.server.history.rewind.Cause;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What is still wrong in a key with conflicts, and which choice repairs it without dropping a later
 * write. Immutable.
 *
 * <p>{@code keep} and {@code restore} judge a key as a whole, so they cannot tell whether its good
 * writes touched the damaged fields. This class therefore asks what a merge would do.
 *
 * @param conflicts the first conflicts of a merge. Those that good writes have overwritten are last
 * @param untouched the first damaged parts that were not written again; empty if the undo merges
 * @param remedy the mildest choice that restores more of the key; null if there is none
 */
record Diagnosis(
    Rewind.Key key,
    List<Conflict> conflicts,
    List<Conflict> untouched,
    Finding finding,
    @Nullable OnConflict remedy) {
  /** A longer page could take megabytes for each key. */
  private static final int PAGE_CONFLICTS = 20;

  enum Finding {
    /** Good writes have replaced all that is left of the damage. */
    RIGHT,
    /** The remedy leaves no damage. */
    REPAIRABLE,
    /** Damage stays after any remedy. */
    DAMAGED,
    /** The key was not examined, so its remedy is a guess. */
    UNKNOWN
  }

  /** Examines keys of one database, in up to three round trips. */
  static List<Diagnosis> of(Rewind rewind, List<Rewind.Key> keys) {
    OnConflict choice = rewind.onConflict();
    Rewind merge = choice.merges() ? rewind : rewind.with(OnConflict.MERGE);
    List<Rewind.Page> conflicts = pages(merge, keys, false, i -> true);
    List<Rewind.Page> untouched = pages(merge, keys, true, i -> !choice.merges());
    List<Rewind.Page> subtracted =
        pages(
            rewind.with(OnConflict.SUBTRACT),
            keys,
            false,
            i -> conflicts.get(i).rows().stream().anyMatch(Conflict::isIncremented));

    List<Diagnosis> all = new ArrayList<>();
    for (int i = 0; i < keys.size(); i++) {
      boolean isRead = conflicts.get(i).isRead() && (choice.merges() || untouched.get(i).isRead());
      all.add(
          isRead
              ? of(choice, keys.get(i), conflicts.get(i), untouched.get(i), subtracted.get(i))
              : byCause(rewind, keys.get(i)));
    }
    return all;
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

  private static Diagnosis of(
      OnConflict choice,
      Rewind.Key key,
      Rewind.Page conflicts,
      Rewind.Page untouched,
      Rewind.Page subtracted) {
    OnConflict remedy = null;
    Rewind.Page left = conflicts;
    if (subtracted.isRead() && damagedCount(subtracted) < damagedCount(conflicts)) {
      remedy = OnConflict.SUBTRACT;
      left = subtracted;
    } else if (untouched.isRead() && !(untouched.isLast() && untouched.rows().isEmpty())) {
      remedy = OnConflict.MERGE;
    }
    Finding finding;
    if (key.cause() == Cause.OVERWRITTEN) {
      finding = Finding.RIGHT;
    } else if (damagedCount(left) > 0) {
      finding = Finding.DAMAGED;
    } else if (!left.isLast()) {
      finding = Finding.UNKNOWN;
    } else if (remedy != null) {
      finding = Finding.REPAIRABLE;
    } else {
      finding = choice.merges() ? Finding.DAMAGED : Finding.RIGHT; // A merge knows its causes.
    }
    List<Conflict> sorted =
        conflicts.rows().stream().sorted(Comparator.comparing(Conflict::isOverwritten)).toList();
    return new Diagnosis(
        key, sorted, untouched.rows(), finding, finding == Finding.RIGHT ? null : remedy);
  }

  private static long damagedCount(Rewind.Page page) {
    return page.rows().stream().filter(each -> !each.isOverwritten()).count();
  }

  /** Judges a key by its result alone. */
  static Diagnosis byCause(Rewind rewind, Rewind.Key key) {
    if (key.cause() == Cause.OVERWRITTEN) {
      return new Diagnosis(key, List.of(), List.of(), Finding.RIGHT, null);
    }
    boolean mayMerge = rewind.onConflict() == OnConflict.KEEP && !key.type().equals("list");
    OnConflict remedy =
        key.cause() == Cause.INCREMENTED ? OnConflict.SUBTRACT : mayMerge ? OnConflict.MERGE : null;
    return new Diagnosis(key, List.of(), List.of(), Finding.UNKNOWN, remedy);
  }

  boolean isRight() {
    return finding == Finding.RIGHT;
  }

  /** Whether the good writes can all stay, and no damage with them. */
  boolean needsNoRestore() {
    return finding == Finding.RIGHT || finding == Finding.REPAIRABLE;
  }
}
