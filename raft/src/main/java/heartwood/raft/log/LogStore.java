package heartwood.raft.log;

import heartwood.raft.message.LogEntry;
import java.util.List;

/**
 * Raft's log on disk: entries, hard state, and the base that compaction leaves.
 *
 * <p>Writes come from one thread, the log thread, and block until they are durable. Another thread
 * may compact the log in the meantime. Any thread may read at any time, and sees what was durable
 * when the read began. A failed write poisons the store: every later write throws {@link
 * LogException.Poisoned}, with the first failure as its cause, until the process restarts.
 *
 * <p>Invariant: the entries are consecutive from {@code baseIndex() + 1} to {@code lastIndex()}.
 */
public interface LogStore extends AutoCloseable {
  /** The bytes that {@link #sizeBytes()} counts for an entry in addition to its payload. */
  int ENTRY_OVERHEAD_BYTES = 32;

  /** The hard state as of the last write; {@link HardState#INITIAL} in a new log. */
  HardState hardState();

  /**
   * The index of the last entry that compaction deleted; 0 if there is none. While a compaction
   * runs, this is still the old base, even though the first entries are already deleted.
   */
  long baseIndex();

  /** The term of the entry at {@link #baseIndex()}; 0 if that is 0. */
  long baseTerm();

  /** The index of the last durable entry; {@link #baseIndex()} if the log is empty. */
  long lastIndex();

  /**
   * The term of the entry at an index between the base and the last one, both included.
   *
   * @throws LogException when the index is outside that range
   */
  long termAt(long index);

  /**
   * The first index of each term after the base, ascending. The core builds its table from it at
   * the start. This call is cheap.
   */
  List<TermStart> termStarts();

  /**
   * Reads consecutive entries from an index on, and returns at least one. It stops at {@code
   * toIndex} (included), at the last entry, or before the payloads exceed {@code maxBytes} in
   * total.
   *
   * @throws LogException when {@code fromIndex} is beyond the last index
   * @throws LogException.Compacted when the entry at {@code fromIndex} was deleted by compaction
   * @throws LogException.Corrupt when the checksum of an entry does not match
   */
  List<LogEntry> read(long fromIndex, long toIndex, int maxBytes);

  /**
   * Truncates the log, appends entries and replaces the hard state in one atomic step; durable on
   * return. A very long truncation may be done in several steps, from the end. After a crash in
   * between, the log is shorter. Raft allows that, because truncated entries were never committed.
   *
   * @throws IllegalArgumentException when the batch does not fit the log; nothing has changed
   * @throws LogException.Full when there is no space left; the store is poisoned
   * @throws LogException.Poisoned when an earlier write has failed; nothing has changed
   */
  void write(LogBatch batch);

  /**
   * Deletes the entries up to an index, in slices of limited size. This index and its term become
   * the base. Does nothing if the index is at or before the base. A commit index below the new base
   * is raised to it, because only applied entries may be compacted.
   */
  void compact(long index);

  /**
   * Deletes all entries and sets the base to an index and term. Used after the installation of a
   * snapshot that does not fit the log (Raft §7). The commit index becomes {@code index}. Term and
   * vote stay.
   */
  void reset(long index, long term);

  /**
   * Replaces a damaged entry with a copy from another node; durable on return. Later entries stay,
   * because an index and a term identify the same entry on all nodes (Raft §5.3, Log Matching).
   *
   * @throws IllegalArgumentException when the log has no entry with this index and term; nothing
   *     has changed
   */
  void repair(LogEntry entry);

  /**
   * If the log may have lost entries, the last term in which the node can have acknowledged them;
   * otherwise 0. The store keeps the mark at least until it holds an entry of a later term.
   */
  default long suspectTerm() {
    return 0;
  }

  /**
   * Sets {@link #suspectTerm}, because a leader has shown that entries are lost. Any thread; does
   * not block, so the mark becomes durable a little later.
   *
   * @return false if the store cannot keep the mark, or the other nodes could not repair the log
   */
  default boolean tryMarkSuspect(long term) {
    return false;
  }

  /** The bytes of all entries in the log: payloads and overhead. */
  long sizeBytes();

  @Override
  void close();
}
