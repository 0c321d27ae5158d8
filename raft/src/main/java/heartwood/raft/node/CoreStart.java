package heartwood.raft.node;

import heartwood.raft.core.ConfigurationLog;
import heartwood.raft.core.CoreOptions;
import heartwood.raft.core.RaftCore;
import heartwood.raft.core.RaftLog;
import heartwood.raft.log.HardState;
import heartwood.raft.log.LogBatch;
import heartwood.raft.log.LogException;
import heartwood.raft.log.LogStore;
import heartwood.raft.log.TermStart;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates the core from the log and the state machine when a node starts. Blocks on the log's disk.
 *
 * @param damaged unreadable entries among those that are not applied yet
 * @param isStateLost whether committed entries cannot be applied until a snapshot is installed
 */
record CoreStart(RaftCore core, List<Long> damaged, boolean isStateLost) {
  private static final Logger logger = LoggerFactory.getLogger(CoreStart.class);

  private static final int CONFIGURATION_SCAN_BYTES = 4 << 20;

  /**
   * @param configuration the one at the state machine's applied index
   * @param seed for the core's random numbers
   */
  static CoreStart of(
      NodeId self,
      CoreOptions options,
      long seed,
      LogStore log,
      StateMachine stateMachine,
      Configuration configuration) {
    boolean isStateLost = stateMachine.appliedIndex() == StateMachine.LOST;
    if (!isStateLost) {
      fitLogToState(log, stateMachine);
    }
    long appliedIndex = isStateLost ? log.baseIndex() : stateMachine.appliedIndex();
    HardState hardState = log.hardState();
    List<Long> damaged = new ArrayList<>();
    RaftCore core =
        new RaftCore(
            self,
            options,
            seed,
            hardState.currentTerm(),
            hardState.votedFor(),
            shapeOf(log),
            hardState.commitIndex(),
            appliedIndex,
            configurationsOf(log, appliedIndex, configuration, damaged));
    return new CoreStart(core, damaged, isStateLost);
  }

  /**
   * Resets the log if it ends before the state's applied index or has a different entry at that
   * index. This happens after a crash between installing a snapshot and resetting the log (Raft
   * §7).
   */
  private static void fitLogToState(LogStore log, StateMachine stateMachine) {
    long index = stateMachine.appliedIndex();
    long term = stateMachine.appliedTerm();
    if (index < log.baseIndex()) {
      throw new LogException.Compacted(
          "applied index: "
              + index
              + " (expected: at least the log's base "
              + log.baseIndex()
              + ")");
    }
    if (index > log.lastIndex() || log.termAt(index) != term) {
      logger.info(
          "log does not match the state, resetting the log lastIndex={} appliedIndex={}",
          log.lastIndex(),
          index);
      log.reset(index, term);
    }
    HardState hardState = log.hardState();
    if (term > hardState.currentTerm()) { // The snapshot became durable before the term did.
      log.write(new LogBatch(List.of(), new HardState(term, null, hardState.commitIndex())));
    }
  }

  private static RaftLog shapeOf(LogStore log) {
    Map<Long, Long> termByFirstIndex = new TreeMap<>();
    for (TermStart start : log.termStarts()) {
      termByFirstIndex.put(start.firstIndex(), start.term());
    }
    long count = log.lastIndex() - log.baseIndex();
    int averageBytes = count == 0 ? 0 : (int) Math.min(1 << 20, log.sizeBytes() / count);
    return new RaftLog(
        log.baseIndex(), log.baseTerm(), log.lastIndex(), termByFirstIndex, averageBytes);
  }

  /**
   * The configuration that the state machine has applied, and those in the log after it.
   *
   * @param damaged receives the indexes of unreadable entries
   */
  private static ConfigurationLog configurationsOf(
      LogStore log, long appliedIndex, Configuration applied, List<Long> damaged) {
    Map<Long, Configuration> above = new TreeMap<>();
    damaged.addAll(
        DamageScan.of(
            log,
            appliedIndex + 1,
            CONFIGURATION_SCAN_BYTES,
            entry -> {
              if (entry.kind() == EntryKind.CONFIGURATION) {
                above.put(entry.index(), ConfigurationCodec.decode(entry.payload()));
              }
            }));
    return new ConfigurationLog(applied, above);
  }
}
