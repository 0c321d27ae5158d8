package heartwood.storage.lmdb;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.LogEntry;
import heartwood.storage.ChecksummedRow;
import heartwood.storage.StorageException;
import heartwood.storage.journal.Journal;
import heartwood.storage.journal.JournalPlace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * All entries that the files of a damaged log still hold, also those after a lost one. Only for a
 * node without peers, because no leader replaces its entries. It changes no file, and the directory
 * may be missing. Confined to one thread.
 */
public final class IntactEntries implements AutoCloseable {
  private final Path directory;
  private final @Nullable FileRemains file;
  private final @Nullable SyncMark mark;
  private @Nullable NodeIdentity identity;
  private @Nullable GroupState group;
  private boolean hasMetPeers;

  /** The journal's records by their first index. Old ones may stand in for damaged rows. */
  private final TreeMap<Long, Batch> batches = new TreeMap<>();

  private final TreeSet<Long> sequences = new TreeSet<>();

  private record Batch(long sequence, JournalPlace place) {}

  public IntactEntries(Path directory) throws IOException {
    this.directory = directory;
    mark = new SyncMarkFiles(directory).found();
    identity = mark == null ? null : mark.identity();
    file = FileRemains.open(directory);
    if (file != null) {
      file.scanAll((key, row, wasCorrected) -> onMetaRow(new String(key, UTF_8), row));
    }
    if (identity != null) {
      TreeMap<Long, Map.Entry<Long, Batch>> written = new TreeMap<>();
      Journal.forEachIntact(
          directory,
          identity.incarnation(),
          (sequence, place, body) -> {
            sequences.add(sequence);
            LogRecord.decode(body).entries().stream()
                .findFirst()
                .ifPresent(
                    first ->
                        written.put(
                            sequence, Map.entry(first.index(), new Batch(sequence, place))));
          });
      for (Map.Entry<Long, Batch> each : written.values()) {
        batches.tailMap(each.getKey()).clear(); // As in a write to the log.
        batches.put(each.getKey(), each.getValue());
      }
    }
  }

  private void onMetaRow(String name, ByteBuffer row) {
    hasMetPeers |= name.startsWith("peer-");
    try {
      if (name.equals("identity")) {
        identity = LogMeta.identityOf(ChecksummedRow.decode(name, LogMeta.VERSION, row));
      } else if (name.equals("group-0")) {
        GroupState found = LogMeta.groupOf(ChecksummedRow.decode(name, LogMeta.VERSION, row));
        if (group == null
            || found.journalSequence() > group.journalSequence()
            || found.baseIndex() > group.baseIndex()) {
          group = found;
        }
      }
    } catch (StorageException.Corrupt damaged) {
      return; // A free page may have an older version.
    }
  }

  public @Nullable NodeIdentity identity() {
    return identity;
  }

  /** Whether the log shows that no other node has ever connected. */
  public boolean hasNeverMetPeers() {
    return group != null && !hasMetPeers;
  }

  public boolean hasMetPeers() {
    return hasMetPeers;
  }

  /** See {@link LmdbLogStore#setRepairable}. */
  public boolean isRepairable() {
    return mark != null && mark.isRepairable();
  }

  /** The entries up to this one were compacted, as far as is known. */
  public long baseIndex() {
    return group == null ? 0 : group.baseIndex();
  }

  /** The log reached at least this index. */
  public long minLastIndex() {
    return group == null ? 0 : group.lastIndex();
  }

  /** How many records are missing after the last known entry; -1 if nothing shows the log's end. */
  public long lostEndRecords() {
    if (mark == null) {
      return -1;
    }
    long known =
        Math.max(movedSequence(), batches.isEmpty() ? 0 : batches.lastEntry().getValue().sequence);
    long last = Math.max(mark.sequence(), sequences.isEmpty() ? 0 : sequences.last());
    return Math.max(0, last - known - sequences.tailSet(known, false).size());
  }

  /** Whether the journal continues LMDB's file, and lacks no record before its last one. */
  public boolean isJournalGapless() {
    NavigableSet<Long> later = sequences.tailSet(movedSequence(), false);
    return group != null
        && identity != null
        && Journal.hasAllFiles(directory, identity.incarnation())
        && (later.isEmpty() || later.last() - movedSequence() == later.size());
  }

  private long movedSequence() {
    return group == null ? 0 : group.journalSequence();
  }

  /** Visits the entries in the order of their indexes. */
  public void forEach(Consumer<LogEntry> action) {
    Merge merge = new Merge(action);
    if (file != null) {
      // Without peers, a row in a free page is as right as any.
      file.scan(
          hasNeverMetPeers() || file.commits().isEmpty()
              ? new BitSet()
              : file.commits().get(0).freePages(),
          merge);
    }
    merge.takeJournalBefore(Long.MAX_VALUE);
  }

  private final class Merge implements FileRemains.Visitor {
    private final Consumer<LogEntry> action;
    private final Iterator<Batch> unread = batches.values().iterator();
    private final Deque<LogEntry> journal = new ArrayDeque<>();
    private long lastIndex;
    private long lastTerm;

    Merge(Consumer<LogEntry> action) {
      this.action = action;
    }

    @Override
    public boolean isIntact(byte[] key, ByteBuffer row) {
      return entryOf(key, row) != null;
    }

    @Override
    public void onRow(byte[] key, ByteBuffer row, boolean wasCorrected) {
      LogEntry entry = requireNonNull(entryOf(key, row));
      takeJournalBefore(entry.index());
      LogEntry rival = journal.peek();
      take(
          rival != null && rival.index() == entry.index() && rival.term() > entry.term()
              ? rival
              : entry);
    }

    void takeJournalBefore(long index) {
      while (journal.isEmpty() ? unread.hasNext() : journal.getFirst().index() < index) {
        if (journal.isEmpty()) {
          List<LogEntry> entries =
              LogRecord.decode(Journal.read(directory, unread.next().place)).entries();
          Long end = batches.higherKey(entries.get(0).index());
          entries.stream()
              .filter(entry -> end == null || entry.index() < end)
              .forEach(journal::add);
        } else {
          take(journal.removeFirst());
        }
      }
    }

    private void take(LogEntry entry) {
      // A snapshot, or a reset of the time, may have replaced what a compacted entry did.
      if (entry.index() > Math.max(lastIndex, baseIndex()) && entry.term() >= lastTerm) {
        lastIndex = entry.index();
        lastTerm = entry.term();
        action.accept(entry);
      }
    }
  }

  /** Null also for a row whose payload is in the journal, because its record has the entry. */
  private static @Nullable LogEntry entryOf(byte[] key, ByteBuffer row) {
    try {
      return key.length == Long.BYTES
          ? LogRow.decode(ByteBuffer.wrap(key).getLong(), row, null)
          : null;
    } catch (LogException.Corrupt damaged) {
      return null;
    }
  }

  @Override
  public void close() throws IOException {
    if (file != null) {
      file.close();
    }
  }
}
