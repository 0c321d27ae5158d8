package heartwood.storage.lmdb;

import heartwood.raft.log.LogStore;
import heartwood.raft.message.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * The entries that are durable in the journal but not yet in LMDB: always the last ones of the log.
 *
 * <p>Thread-safe. One thread appends and cuts entries; another drops those that LMDB has by now;
 * any thread reads. No method waits for a disk.
 */
final class LogTail {
  /** Consecutive entries. The last one is the last of the log. */
  private final ArrayList<JournaledEntry> entries = new ArrayList<>();

  private long firstIndex;

  /** The number of truncations that removed entries already in LMDB. */
  private long cuts;

  /**
   * @param firstIndex the index of the next entry
   */
  LogTail(long firstIndex) {
    this.firstIndex = firstIndex;
  }

  /** Entries before this index are in LMDB, the others are in memory. */
  synchronized long firstIndex() {
    return firstIndex;
  }

  /**
   * Adds entries, replacing all entries at or after the first new index. That index must not leave
   * a gap in the log.
   */
  synchronized void put(List<JournaledEntry> added) {
    long first = added.get(0).entry().index();
    if (first <= firstIndex) {
      cuts += first < firstIndex ? 1 : 0;
      entries.clear();
      firstIndex = first;
    } else {
      entries.subList((int) (first - firstIndex), entries.size()).clear();
    }
    entries.addAll(added);
  }

  /** Copies the entries from an index on. All of them must be in memory. */
  synchronized List<JournaledEntry> from(long index) {
    return List.copyOf(entries.subList((int) (index - firstIndex), entries.size()));
  }

  /**
   * The part of a range that is in memory.
   *
   * @param firstIndex the first index of the tail at this moment
   * @param cuts the value of {@link #cuts} at this moment. The entries in LMDB fit this part as
   *     long as that value stays the same
   */
  record Part(long firstIndex, long cuts, List<LogEntry> entries) {}

  /** Like {@link LogStore#read}, but begins with the first entry that is in memory. */
  synchronized Part read(long fromIndex, long toIndex, int maxBytes) {
    List<LogEntry> read = new ArrayList<>();
    long bytes = 0;
    for (int i = (int) Math.max(0, fromIndex - firstIndex); i < entries.size(); i++) {
      LogEntry entry = entries.get(i).entry();
      bytes += entry.payload().length;
      if (entry.index() > toIndex || (bytes > maxBytes && !read.isEmpty())) {
        break;
      }
      read.add(entry);
    }
    return new Part(firstIndex, cuts, read);
  }

  /** Bytes of the entries from an index on. */
  synchronized long bytesFrom(long index) {
    long bytes = 0;
    for (int i = (int) Math.max(0, index - firstIndex); i < entries.size(); i++) {
      bytes += LogStore.ENTRY_OVERHEAD_BYTES + entries.get(i).entry().payload().length;
    }
    return bytes;
  }

  /** Drops the entries before an index, which are now in LMDB. */
  synchronized void dropBefore(long index) {
    if (index > firstIndex) {
      entries.subList(0, (int) (index - firstIndex)).clear();
      firstIndex = index;
    }
  }

  /** Drops all entries. The log continues at the given index. */
  synchronized void clear(long nextIndex) {
    cuts++;
    entries.clear();
    firstIndex = nextIndex;
  }

  synchronized long cuts() {
    return cuts;
  }
}
