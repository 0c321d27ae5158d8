package heartwood.simulation;

import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.MemoryLog;
import heartwood.raft.log.TermStart;
import heartwood.raft.message.LogEntry;
import java.util.ArrayList;
import java.util.List;

/**
 * A node's log on its disk: survives the process. The process may die before, during or after a
 * write. Everything written here is durable, and everything else is lost in a crash. Confined to
 * the simulation.
 */
public final class SimDisk implements LogStore {
  /** The outcome of a write. */
  enum Fate {
    DONE,
    CRASH_BEFORE,
    CRASH_WITHIN,
    CRASH_AFTER,
    FAILURE
  }

  /** Called with every entry that has become durable. */
  interface Observer {
    Fate fateOfWrite();

    void onDurable(LogEntry entry, long prevTerm);

    void onHardState(HardState hardState);
  }

  private MemoryLog log;
  private final Observer observer;

  /** The log as it was before each loss. */
  private final List<MemoryLog> beforeLosses = new ArrayList<>();

  private long suspectTerm;

  SimDisk(MemoryLog log, Observer observer) {
    this.log = log;
    this.observer = observer;
  }

  /** Opens the log that the last process left. */
  void restart() {
    log = log.restart();
  }

  /** Loses the entries after an index; all, and the base too, if the index is before the base. */
  void loseAfter(long index) {
    MemoryLog rest = new MemoryLog(log.identity());
    if (index >= log.baseIndex()) {
      rest.reset(log.baseIndex(), log.baseTerm());
    }
    List<LogEntry> kept =
        index > log.baseIndex()
            ? log.read(log.baseIndex() + 1, index, Integer.MAX_VALUE)
            : List.of();
    HardState old = log.hardState();
    long commitIndex = Math.min(old.commitIndex(), index);
    rest.write(new LogBatch(kept, new HardState(old.currentTerm(), old.votedFor(), commitIndex)));
    suspectTerm = old.currentTerm();
    beforeLosses.add(log);
    log = rest;
  }

  /** Whether the entry was durable before a loss. A leader may still count its acknowledgement. */
  boolean hasLost(long index, long term) {
    return beforeLosses.stream()
        .anyMatch(old -> index <= old.baseIndex() || holds(old, index, term));
  }

  @Override
  public long suspectTerm() {
    return suspectTerm;
  }

  private void maybeEndSuspicion() {
    if (log.termAt(log.lastIndex()) > suspectTerm) {
      suspectTerm = 0;
    }
  }

  boolean holds(long index, long term) {
    return holds(log, index, term);
  }

  private static boolean holds(MemoryLog log, long index, long term) {
    return index >= log.baseIndex() && index <= log.lastIndex() && log.termAt(index) == term;
  }

  @Override
  public void write(LogBatch batch) {
    Fate fate = observer.fateOfWrite();
    if (fate == Fate.CRASH_BEFORE) {
      throw new SimCrash();
    }
    if (fate == Fate.CRASH_WITHIN) {
      cutSome(batch);
      throw new SimCrash();
    }
    if (fate == Fate.FAILURE) {
      log.failNextWrite(MemoryLog.Fault.FULL);
    }
    log.write(batch);
    maybeEndSuspicion();
    for (LogEntry entry : batch.entries()) {
      observer.onDurable(entry, log.termAt(entry.index() - 1));
    }
    observer.onHardState(batch.hardState());
    if (fate == Fate.CRASH_AFTER) {
      throw new SimCrash();
    }
  }

  /**
   * Simulates a partial truncation. A long truncation works in slices from the end, so a crash can
   * interrupt it.
   */
  private void cutSome(LogBatch batch) {
    if (batch.entries().isEmpty()) {
      return;
    }
    long first = batch.entries().get(0).index();
    if (first < log.lastIndex()) {
      List<LogEntry> last = log.read(first, first, Integer.MAX_VALUE);
      log.write(new LogBatch(last, log.hardState()));
    }
  }

  @Override
  public void compact(long index) {
    Fate fate = observer.fateOfWrite();
    if (fate == Fate.CRASH_BEFORE) {
      throw new SimCrash();
    }
    if (fate == Fate.CRASH_WITHIN && index > log.baseIndex() + 1) {
      log.compact(log.baseIndex() + (index - log.baseIndex()) / 2);
      throw new SimCrash();
    }
    log.compact(index);
    if (fate != Fate.DONE) {
      throw new SimCrash();
    }
  }

  @Override
  public void reset(long index, long term) {
    Fate fate = observer.fateOfWrite();
    if (fate == Fate.CRASH_BEFORE || fate == Fate.CRASH_WITHIN) {
      throw new SimCrash();
    }
    log.reset(index, term);
    maybeEndSuspicion();
    if (fate != Fate.DONE) {
      throw new SimCrash();
    }
  }

  @Override
  public HardState hardState() {
    return log.hardState();
  }

  @Override
  public long baseIndex() {
    return log.baseIndex();
  }

  @Override
  public long baseTerm() {
    return log.baseTerm();
  }

  @Override
  public long lastIndex() {
    return log.lastIndex();
  }

  @Override
  public long termAt(long index) {
    return log.termAt(index);
  }

  @Override
  public List<TermStart> termStarts() {
    return log.termStarts();
  }

  @Override
  public List<LogEntry> read(long fromIndex, long toIndex, int maxBytes) throws LogException {
    return log.read(fromIndex, toIndex, maxBytes);
  }

  @Override
  public void repair(LogEntry entry) {
    log.repair(entry);
  }

  @Override
  public long sizeBytes() {
    return log.sizeBytes();
  }

  @Override
  public void close() {}
}
