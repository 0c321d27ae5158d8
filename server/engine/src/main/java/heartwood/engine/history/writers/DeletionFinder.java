package heartwood.engine.history.writers;

import heartwood.engine.history.KeyPatterns;
import heartwood.engine.history.KeyPatterns.Pattern;
import heartwood.engine.keyspace.event.DeletedKeys;
import heartwood.storage.Sender;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds the mass deletions in a sequence of revisions. A node feeds it the writes that it applies,
 * to report them in its status, and {@link WriterSearch} feeds it the history. Confined to one
 * thread.
 *
 * <p>A write that removes no key costs one slot of an array. Removals are collected in parts: a
 * part has the keys of one pattern that one connection removed with one command within 20 ms. The
 * parts are searched for bursts only while their database shrinks.
 */
public final class DeletionFinder {
  private static final int SLOT_BITS = 12;
  private static final long PART_MILLIS = 20;

  /** A removal can join only one of this many newest parts. */
  private static final int OPEN_PARTS = 8;

  /** A client's revision. */
  record Revision(long revision, long stampMillis, Sender sender) {}

  private final KeyPatterns patterns = new KeyPatterns();
  private final IntPredicate isOfWholeKeys;

  /** The recent removals of each database, indexed by its number. */
  private final List<RecentRemovals> databases = new ArrayList<>();

  // A hash table of the connections that have made writes other than removals, and the number of
  // those revisions. On a collision, the newer connection replaces the older one.
  private final long[] otherWriters = new long[1 << SLOT_BITS];
  private final int[] otherWriteCounts = new int[1 << SLOT_BITS];

  private final List<Deletion> ended = new ArrayList<>();

  /**
   * @param isOfWholeKeys whether a command acts on keys as a whole, as DEL does and LPOP does not
   */
  public DeletionFinder(IntPredicate isOfWholeKeys) {
    this.isOfWholeKeys = isOfWholeKeys;
  }

  /** Records what one revision did in one database. The sender must be known. */
  public void add(DeletedKeys.Counts counts, Sender sender, long revision, long stampMillis) {
    if (counts.otherWrites > 0) {
      int slot = slotOf(sender.connection());
      otherWriteCounts[slot] =
          otherWriters[slot] == sender.connection() ? Math.max(1, otherWriteCounts[slot] + 1) : 1;
      otherWriters[slot] = sender.connection();
    }
    if (counts.deletedCount() > 0) {
      addRemovals(counts, new Revision(revision, stampMillis, sender));
    }
  }

  private static int slotOf(long connection) {
    return (int) ((connection * 0x9e3779b97f4a7c15L) >>> (Long.SIZE - SLOT_BITS));
  }

  private int otherWriteCountOf(long connection) {
    int slot = slotOf(connection);
    return otherWriters[slot] == connection ? otherWriteCounts[slot] : 0;
  }

  private void addRemovals(DeletedKeys.Counts counts, Revision revision) {
    RecentRemovals recent = recentOf(counts.database);
    // Each other write may have created a key, as in a RENAME.
    long keysBefore = counts.keysLeft + Math.max(0, counts.deletedCount() - counts.otherWrites);
    recent.beginRevision(revision.stampMillis, keysBefore, ended);
    // The parts of a revision that removes several keys. They may have thousands of patterns, in
    // any order.
    Map<Deletion.Kind, Removals> batch = counts.deletedCount() == 1 ? null : new HashMap<>();
    Removals part = null;
    Removals largest = null;
    for (int i = 0; i < counts.deletedCount(); i++) {
      Pattern pattern = patterns.of(counts.key(i));
      int command = counts.command(i);
      if (part == null || part.pattern != pattern || part.command != command) {
        part =
            batch == null
                ? partOf(recent.parts, revision, command, pattern, keysBefore)
                : batch.computeIfAbsent(
                    new Deletion.Kind(command, pattern),
                    kind -> partOf(recent.parts, revision, command, pattern, keysBefore));
        part.keysAfter = counts.keysLeft;
      }
      part.count++;
      largest = largest == null || part.count > largest.count ? part : largest;
    }
    if (batch != null) {
      for (Removals each : batch.values()) {
        each.batch = largest;
      }
    }
    recent.endRevision(counts.deletedCount(), counts.keysLeft);
  }

  private Removals partOf(
      List<Removals> parts, Revision revision, int command, Pattern pattern, long keysBefore) {
    long connection = revision.sender.connection();
    int otherWriteCount = otherWriteCountOf(connection);
    Removals part = findOpen(parts, connection, command, pattern);
    if (part == null
        || part.otherWriteCount != otherWriteCount
        || revision.stampMillis - part.firstMillis >= PART_MILLIS) {
      part = new Removals(revision, command, pattern, otherWriteCount, keysBefore);
      parts.add(part);
    }
    part.lastRevision = revision.revision;
    part.lastMillis = revision.stampMillis;
    return part;
  }

  private static @Nullable Removals findOpen(
      List<Removals> parts, long connection, int command, Pattern pattern) {
    for (int i = parts.size() - 1; i >= Math.max(0, parts.size() - OPEN_PARTS); i--) {
      Removals each = parts.get(i);
      if (each.pattern == pattern && each.connection == connection && each.command == command) {
        return each;
      }
    }
    return null;
  }

  private RecentRemovals recentOf(int database) {
    while (databases.size() <= database) {
      databases.add(
          new RecentRemovals(
              databases.size(), patterns, each -> otherWriteCountOf(each) > 0, isOfWholeKeys));
    }
    return databases.get(database);
  }

  /**
   * Returns the mass deletions that may be new or have grown since the last call.
   *
   * @param isCheap whether to skip a database in which few keys were removed since its last search,
   *     compared with the cost of a search
   */
  public List<Deletion> poll(boolean isCheap) {
    for (int i = 0; i < databases.size(); i++) {
      if (databases.get(i).needsSearch(isCheap)) {
        ended.addAll(databases.get(i).massDeletions());
      }
    }
    return takeEnded();
  }

  /**
   * Ends all bursts of a database, as after a flush. Returns its mass deletions, and those of other
   * databases that have ended.
   */
  public List<Deletion> end(int database) {
    recentOf(database).end(ended);
    return takeEnded();
  }

  /** Returns the mass deletions that have ended since the last call, and forgets them. */
  List<Deletion> takeEnded() {
    if (ended.isEmpty()) {
      return List.of();
    }
    List<Deletion> taken = List.copyOf(ended);
    ended.clear();
    return taken;
  }

  /** The key patterns that it has learned so far. They change with further removals. */
  KeyPatterns patterns() {
    return patterns;
  }
}
