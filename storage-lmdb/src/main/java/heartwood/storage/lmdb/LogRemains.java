package heartwood.storage.lmdb;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.LogEntry;
import heartwood.storage.ChecksummedRow;
import heartwood.storage.StorageException;
import heartwood.storage.journal.Journal;
import heartwood.storage.journal.JournalReader;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Copies the entries of a damaged log that follow the base of another log, up to the first lost
 * one. Damage before that base costs nothing. An instance holds the state of one copy.
 */
final class LogRemains {
  private static final String GROUP_ROW = "group-0";
  private static final int BATCH_BYTES = 1 << 20;

  private final LogStore target;
  private @Nullable GroupState group;

  /** The next entries of the target. Each write syncs, so they are written together. */
  private final List<LogEntry> pending = new ArrayList<>();

  private long pendingBytes;

  /** The last intact row in LMDB, and its chain value. */
  private long rowIndex = -1;

  private long rowChain;

  /** Whether the damaged log has another entry at the target's base (Raft §7). */
  private boolean isOtherBranch;

  LogRemains(LogStore target) {
    this.target = target;
  }

  void copy(Path directory, Journal journal) {
    ReadableRows.forEach(directory, "meta", this::onMetaRow);
    try (JournalReader payloads = journal.reader()) {
      ReadableRows.forEach(directory, "log-0", (key, row) -> onRow(key, row, payloads));
    }
    if (group != null) { // Otherwise nothing shows which records are newer than LMDB's rows.
      journal.recover(
          group.journalSequence(),
          0,
          Set.of(),
          body -> LogRecord.decode(body).entries().forEach(this::put));
    }
    flush();
  }

  private void onMetaRow(byte[] key, ByteBuffer row) {
    try {
      if (GROUP_ROW.equals(new String(key, StandardCharsets.UTF_8))) {
        group = LogMeta.groupOf(ChecksummedRow.decode(GROUP_ROW, LogMeta.VERSION, row));
      }
    } catch (StorageException.Corrupt lost) {
      group = null;
    }
  }

  private void onRow(byte[] key, ByteBuffer row, JournalReader payloads) {
    long index = key.length == Long.BYTES ? ByteBuffer.wrap(key).getLong() : -1;
    if (index <= rowIndex || index < target.baseIndex() || index > nextIndex()) {
      return;
    }
    LogEntry entry;
    try {
      entry = LogRow.decode(index, row, payloads);
    } catch (LogException.Corrupt lost) {
      return;
    }
    if (index != rowIndex + 1 || LogRow.chainOf(row) == LogRow.chain(rowChain, entry)) {
      rowIndex = index;
      rowChain = LogRow.chainOf(row);
      put(entry);
    }
  }

  /** As in a write to a log, an entry replaces all from its index on. */
  private void put(LogEntry entry) {
    if (entry.index() < nextIndex()) {
      flush();
    }
    if (entry.index() <= target.baseIndex()) {
      isOtherBranch = entry.term() != target.baseTerm();
      if (target.lastIndex() > target.baseIndex()) {
        target.reset(target.baseIndex(), target.baseTerm());
      }
    } else if (!isOtherBranch
        && entry.index() <= nextIndex()
        && entry.term() >= target.baseTerm()) {
      pending.add(entry);
      pendingBytes += LogStore.ENTRY_OVERHEAD_BYTES + entry.payload().length;
      if (pendingBytes >= BATCH_BYTES) {
        flush();
      }
    }
  }

  private long nextIndex() {
    return pending.isEmpty() ? target.lastIndex() + 1 : pending.get(0).index() + pending.size();
  }

  private void flush() {
    if (!pending.isEmpty()) {
      long term =
          Math.max(target.hardState().currentTerm(), pending.get(pending.size() - 1).term());
      target.write(
          new LogBatch(List.copyOf(pending), new HardState(term, null, target.baseIndex())));
      pending.clear();
      pendingBytes = 0;
    }
  }
}
