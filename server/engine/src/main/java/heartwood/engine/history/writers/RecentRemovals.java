package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.writers.DeletionSearch.Found;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.IntPredicate;
import java.util.function.LongPredicate;
import java.util.function.Predicate;

/**
 * The removals of one database in the last minutes, in bounded memory. It keeps recent ones as
 * parts, each with a few milliseconds of one connection's removals. Of older ones, it keeps only
 * the totals of the bursts that may still continue. Confined to one thread.
 */
final class RecentRemovals {
  private static final int MAX_PARTS = 8192;
  private static final int MAX_OPEN_BURSTS = 64;
  private static final long KEPT_MILLIS = 2 * Deletion.WINDOW_MILLIS;

  private final int database;
  private final KeyPatterns patterns;
  private final LongPredicate hasOtherWrites;
  private final IntPredicate isOfWholeKeys;

  /** In the order of their first revisions. */
  final List<Removals> parts = new ArrayList<>();

  /** The totals of the parts that were dropped, for each burst that may still continue. */
  private List<Deletion> open = new ArrayList<>();

  // The removed keys, and the database's largest and smallest size, over the parts and open bursts.
  private long removedCount;
  private long mostKeys;
  private long fewestKeys = Long.MAX_VALUE;

  /** The number of keys that were removed since the last search. */
  private long unsearchedCount;

  RecentRemovals(
      int database,
      KeyPatterns patterns,
      LongPredicate hasOtherWrites,
      IntPredicate isOfWholeKeys) {
    this.database = database;
    this.patterns = patterns;
    this.hasOtherWrites = hasOtherWrites;
    this.isOfWholeKeys = isOfWholeKeys;
  }

  /**
   * Call it before a revision's parts are added.
   *
   * @param ended receives the mass deletions that can no longer grow
   */
  void beginRevision(long stampMillis, long keysBefore, List<Deletion> ended) {
    if (keysBefore - fewestKeys >= Deletion.MIN_MASS_KEYS) {
      end(ended); // An undo or an import has filled the database again.
    } else if (parts.size() >= MAX_PARTS
        || (!parts.isEmpty()
            && stampMillis - parts.get(0).firstMillis > KEPT_MILLIS + Deletion.WINDOW_MILLIS)) {
      forgetOldParts(stampMillis, ended);
    }
    mostKeys = Math.max(mostKeys, keysBefore);
  }

  void endRevision(long count, long keysAfter) {
    removedCount += count;
    unsearchedCount += count;
    fewestKeys = Math.min(fewestKeys, keysAfter);
  }

  /** Ends all bursts, and adds those that are mass deletions to {@code ended}. */
  void end(List<Deletion> ended) {
    ended.addAll(massDeletions());
    parts.clear();
    open.clear();
    recount();
  }

  private boolean isShrinking() {
    return 2 * (mostKeys - fewestKeys) >= Deletion.MIN_MASS_KEYS;
  }

  private boolean mayHaveMassDeletion() {
    return isShrinking()
        && removedCount >= Deletion.MIN_MASS_KEYS
        && removedCount * Deletion.DATABASE_SHARE >= fewestKeys;
  }

  /**
   * Whether keys were removed since the last search, and a mass deletion is possible.
   *
   * @param isCheap whether to wait for one new key for every 16 parts, which amortizes the search
   */
  boolean needsSearch(boolean isCheap) {
    return unsearchedCount > (isCheap ? parts.size() / 16 : 0) && mayHaveMassDeletion();
  }

  List<Deletion> massDeletions() {
    unsearchedCount = 0;
    return mayHaveMassDeletion() ? massOf(join(search(), part -> true)) : List.of();
  }

  private List<Found> search() {
    parts.forEach(each -> each.pattern = patterns.of(each.pattern.example()));
    open.forEach(each -> each.refresh(patterns));
    return DeletionSearch.find(parts, hasOtherWrites);
  }

  /**
   * Returns copies of the open bursts and the found ones, with those of one job joined.
   *
   * @param isTaken chooses the parts of the found bursts that count
   */
  private List<Deletion> join(List<Found> found, Predicate<Removals> isTaken) {
    List<Deletion> bursts = new ArrayList<>();
    open.forEach(each -> bursts.add(each.copy()));
    List<Deletion> added = new ArrayList<>();
    for (Found each : found) {
      List<Removals> own = each.parts().stream().filter(isTaken).toList();
      if (!own.isEmpty()) {
        Deletion burst = new Deletion(database, own, each.isShared());
        burst.hasLookalikes = each.hasLookalikes();
        added.add(burst);
      }
    }
    added.sort(Comparator.comparingLong(Deletion::firstRevision));
    List<Deletion> joined = new ArrayList<>();
    for (Deletion each : added) {
      joinTo(joined, each);
    }
    for (Deletion each : joined) {
      joinTo(bursts, each);
    }
    bursts.forEach(each -> excludeOthers(each, found));
    return bursts;
  }

  private void joinTo(List<Deletion> bursts, Deletion burst) {
    bursts.stream()
        .filter(each -> each.belongsWith(burst, isOfWholeKeys))
        .findFirst()
        .ifPresentOrElse(each -> each.addAll(burst), () -> bursts.add(burst));
  }

  /**
   * Excludes from a burst's ranges of connections all others that removed keys with its commands.
   */
  private void excludeOthers(Deletion burst, List<Found> found) {
    Set<Long> members = new HashSet<>();
    for (Found each : found) {
      Removals first = each.parts().get(0);
      if (each.isShared() == burst.hasOtherWrites()
          && burst.kinds.contains(new Deletion.Kind(first.command, first.pattern))) {
        each.parts().forEach(part -> members.add(part.connection));
      }
    }
    List<Integer> commands = burst.commands();
    for (Removals each : parts) {
      if (commands.contains(each.command)
          && !members.contains(each.connection)
          && (each.address == null || burst.addresses.contains(each.address))) {
        burst.connections.exclude(each.connection);
      }
    }
  }

  private static List<Deletion> massOf(List<Deletion> bursts) {
    List<Deletion> mass = new ArrayList<>();
    bursts.sort(Comparator.comparingDouble(Deletion::rate).reversed());
    for (Deletion each : bursts) {
      if (each.isMass(mass)) {
        mass.add(each);
      }
    }
    return mass;
  }

  private void forgetOldParts(long stampMillis, List<Deletion> ended) {
    int kept = parts.size() >= MAX_PARTS ? parts.size() - MAX_PARTS / 2 : 0;
    while (kept < parts.size() && stampMillis - parts.get(kept).firstMillis > KEPT_MILLIS) {
      kept++;
    }
    long endRevision = kept < parts.size() ? parts.get(kept).firstRevision : Long.MAX_VALUE;
    long endMillis = kept < parts.size() ? parts.get(kept).firstMillis : stampMillis;
    Set<Removals> summed = new HashSet<>();
    if (isShrinking()) {
      List<Found> found = search();
      // If a burst's newer parts are too small to be found again alone, add them to its totals now.
      for (Found each : found) {
        List<Removals> rest =
            each.parts().stream().filter(part -> part.firstRevision >= endRevision).toList();
        if (DeletionSearch.count(rest) < DeletionSearch.MIN_KEYS) {
          summed.addAll(rest);
        }
      }
      List<Deletion> bursts =
          join(found, part -> part.firstRevision < endRevision || summed.contains(part));
      massOf(bursts).stream().filter(each -> hasEnded(each, endMillis)).forEach(ended::add);
      bursts.removeIf(each -> hasEnded(each, endMillis));
      bursts.forEach(Deletion::forgetEarlySeconds);
      bursts.sort(Comparator.comparingLong(each -> -each.keyCount()));
      open = new ArrayList<>(bursts.subList(0, Math.min(bursts.size(), MAX_OPEN_BURSTS)));
    } else {
      open.clear();
    }
    parts.removeIf(
        each -> each.firstRevision < endRevision || (!summed.isEmpty() && summed.contains(each)));
    recount();
  }

  private static boolean hasEnded(Deletion burst, long millis) {
    return millis - burst.lastMillis() > Deletion.WINDOW_MILLIS;
  }

  private void recount() {
    removedCount = 0;
    mostKeys = 0;
    fewestKeys = open.isEmpty() ? Long.MAX_VALUE : fewestKeys;
    for (Removals each : parts) {
      removedCount += each.count;
      mostKeys = Math.max(mostKeys, each.keysBefore);
      fewestKeys = Math.min(fewestKeys, each.keysAfter);
    }
    for (Deletion each : open) {
      removedCount += each.keyCount();
      mostKeys = Math.max(mostKeys, each.keysBefore());
    }
  }
}
