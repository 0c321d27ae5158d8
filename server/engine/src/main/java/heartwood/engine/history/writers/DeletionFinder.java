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
 * for its notices, and {@link WriterSearch} feeds it the history. Confined to one thread.
 *
 * <p>A write that removes no key costs one slot of an array. The removals are only collected, and
 * are searched only while their database shrinks.
 */
public final class DeletionFinder {
  private static final int WORKER_BITS = 12;
  private static final long PART_MILLIS = 20;

  /** So many of the latest parts may still grow. */
  private static final int OPEN_PARTS = 8;

  /** A client's revision. */
  record Revision(long revision, long stampMillis, Sender sender) {}

  private final KeyPatterns patterns = new KeyPatterns();
  private final IntPredicate isOfWholeKeys;

  /** By the number of the database. */
  private final List<RecentRemovals> databases = new ArrayList<>();

  // The connections with other writes than removals, and the number of such revisions. A connection
  // replaces any other one in its slot.
  private final long[] workers = new long[1 << WORKER_BITS];
  private final int[] workCounts = new int[1 << WORKER_BITS];

  private final List<Deletion> ended = new ArrayList<>();

  /**
   * @param isOfWholeKeys whether a command acts on keys as a whole, as DEL does and LPOP does not
   */
  public DeletionFinder(IntPredicate isOfWholeKeys) {
    this.isOfWholeKeys = isOfWholeKeys;
  }

  /** Takes what a client's revision did in one database. Its sender must be known. */
  public void add(DeletedKeys.Counts counts, Sender sender, long revision, long stampMillis) {
    if (counts.otherWrites > 0) {
      int slot = slotOf(sender.connection());
      workCounts[slot] =
          workers[slot] == sender.connection() ? Math.max(1, workCounts[slot] + 1) : 1;
      workers[slot] = sender.connection();
    }
    if (counts.deletedCount() > 0) {
      addRemovals(counts, new Revision(revision, stampMillis, sender));
    }
  }

  private static int slotOf(long connection) {
    return (int) ((connection * 0x9e3779b97f4a7c15L) >>> (Long.SIZE - WORKER_BITS));
  }

  private int workCountOf(long connection) {
    int slot = slotOf(connection);
    return workers[slot] == connection ? workCounts[slot] : 0;
  }

  private void addRemovals(DeletedKeys.Counts counts, Revision revision) {
    RecentRemovals recent = recentOf(counts.database);
    // Each other write may have created a key, as in a RENAME.
    long keysBefore = counts.keysLeft + Math.max(0, counts.deletedCount() - counts.otherWrites);
    recent.beginRevision(revision.stampMillis, keysBefore, ended);
    // The parts of a batch. It may have thousands of patterns, in any order.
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
    int workCount = workCountOf(connection);
    Removals part = findOpen(parts, connection, command, pattern);
    if (part == null
        || part.workCount != workCount
        || revision.stampMillis - part.firstMillis >= PART_MILLIS) {
      part = new Removals(revision, command, pattern, workCount, keysBefore);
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
              databases.size(), patterns, each -> workCountOf(each) > 0, isOfWholeKeys));
    }
    return databases.get(database);
  }

  /**
   * The mass deletions that may be new or have grown since the last call.
   *
   * @param isCheap whether to skip a search that only a few new keys would pay for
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
   * Later removals in a database begin new bursts. Returns its mass deletions, and any others that
   * have ended.
   */
  public List<Deletion> end(int database) {
    recentOf(database).end(ended);
    return takeEnded();
  }

  /** The mass deletions that can no longer grow, each once. */
  List<Deletion> takeEnded() {
    if (ended.isEmpty()) {
      return List.of();
    }
    List<Deletion> taken = List.copyOf(ended);
    ended.clear();
    return taken;
  }

  /** The patterns of its deletions. They go on learning. */
  KeyPatterns patterns() {
    return patterns;
  }
}
