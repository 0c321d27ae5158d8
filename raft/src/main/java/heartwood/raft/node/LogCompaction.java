package heartwood.raft.node;

import heartwood.raft.core.Input;
import heartwood.raft.core.RaftCore;
import heartwood.raft.log.LogStore;
import heartwood.raft.message.Member;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log within its size limit (Raft §7). Deletes entries that the durable state includes,
 * and requests a checkpoint if that is not enough. Confined to the raft loop; the snapshot thread
 * deletes the entries.
 */
final class LogCompaction {
  private static final Logger logger = LoggerFactory.getLogger(LogCompaction.class);

  private static final int CHECK_TICKS = 50;

  /** The share of a full log that is deleted in one step. */
  private static final double LOG_CUT = 1 / 16.0;

  /**
   * If the free space is unknown, the log may grow to this multiple of its limit for a peer that
   * catches up.
   */
  private static final int MAX_LOG_FACTOR = 4;

  private final RaftNode node;
  private final LogStore log;
  private final StateMachine stateMachine;
  private final SnapshotSource snapshotSource;
  private final NodeExecutors executors;

  private long maxLogBytes;
  private long trimmedLogBytes = Long.MAX_VALUE;

  /** The disk space that may still be used; negative if it is unknown. */
  private long headroomBytes = -1;

  private LogHold hold = LogHold.NONE;
  private final Cadence checks = new Cadence(CHECK_TICKS);
  private boolean isCompacting;

  /**
   * @param snapshotSource says which entries peers still need
   */
  LogCompaction(
      RaftNode node,
      LogStore log,
      StateMachine stateMachine,
      SnapshotSource snapshotSource,
      NodeExecutors executors,
      long maxLogBytes) {
    this.node = node;
    this.log = log;
    this.stateMachine = stateMachine;
    this.snapshotSource = snapshotSource;
    this.executors = executors;
    this.maxLogBytes = maxLogBytes;
  }

  void setMaxLogBytes(long bytes) {
    maxLogBytes = bytes;
  }

  void setTrimmedLogBytes(long bytes) {
    trimmedLogBytes = bytes;
  }

  void setHeadroomBytes(long bytes) {
    headroomBytes = bytes;
  }

  void setHold(LogHold hold) {
    this.hold = hold;
  }

  /** Called each tick. */
  void tick(int count) {
    if (checks.advance(count)) {
      maybeCompact();
    }
  }

  private void maybeCompact() {
    long excessBytes = Math.max(0, log.sizeBytes() - maxLogBytes);
    long limitBytes = excessBytes > 0 ? maxLogBytes : trimmedLogBytes;
    if (isCompacting || node.hasFailed() || log.sizeBytes() <= limitBytes) {
      return;
    }
    RaftCore core = node.core();
    // Delete a small part at a time, so that other work is not held up. Delete more if the log is
    // far above its limit.
    double part = 1 - (1 - LOG_CUT) * limitBytes / log.sizeBytes();
    long cut = core.baseIndex() + (long) Math.ceil(part * (core.lastIndex() - core.baseIndex()));
    if (mayKeepForPeers(excessBytes)) {
      // This also avoids checkpoints, which enlarge a state that is being streamed.
      cut = Math.min(cut, snapshotSource.keepAfterIndex());
    }
    long upTo = Math.min(cut, lastDeletableIndex());
    if (stateMachine.durableIndex() < cut) {
      stateMachine.requestDurable();
    }
    upTo = Math.min(upTo, hold.keepAfterIndex(core.baseIndex(), excessBytes));
    if (excessBytes == 0 && core.isLeader()) {
      upTo = Math.min(upTo, lowestMatchIndex(core));
    }
    if (upTo > core.baseIndex()) {
      compact(upTo);
    }
  }

  /**
   * The state may be ahead of this node's durable log, when others have committed the entries.
   * While a snapshot is being installed, the state is also ahead of the core's commit index.
   */
  private long lastDeletableIndex() {
    RaftCore core = node.core();
    return Math.min(stateMachine.durableIndex(), Math.min(core.durableIndex(), core.commitIndex()));
  }

  /**
   * Whether the log may exceed its limit for peers. The kept entries may take half of the space
   * that would be free without them; if that is unknown, {@link #MAX_LOG_FACTOR} limits the log.
   */
  private boolean mayKeepForPeers(long excessBytes) {
    return headroomBytes < 0
        ? log.sizeBytes() / MAX_LOG_FACTOR <= maxLogBytes
        : excessBytes <= headroomBytes;
  }

  private static long lowestMatchIndex(RaftCore leader) {
    return leader.configuration().members().stream()
        .map(Member::id)
        .filter(id -> !id.equals(leader.self()))
        .mapToLong(leader::matchIndex)
        .min()
        .orElse(Long.MAX_VALUE);
  }

  /**
   * Starts to delete the log up to an entry, unless a deletion is running. Returns false, and
   * requests a checkpoint instead, if the entry is after {@link #lastDeletableIndex}.
   */
  boolean forget(long index) {
    boolean isKept = index <= lastDeletableIndex();
    if (!isKept) {
      stateMachine.requestDurable();
    } else if (!isCompacting) {
      compact(index);
    }
    return isKept;
  }

  /** See {@link RaftNode#dropLog}. */
  @Nullable String drop(long index, boolean isForced) {
    RaftCore core = node.core();
    if (index <= core.baseIndex()) {
      return null;
    } else if (!isForced && hold.keepAfterIndex(core.baseIndex(), 0) < index) {
      return "the archive or a backup still needs its log";
    } else if (!isForced && snapshotSource.keepAfterIndex() < index) {
      return "a node that gets a snapshot still needs its log";
    }
    forget(index);
    return RaftNode.COMPACTING;
  }

  private void compact(long index) {
    isCompacting = true;
    executors
        .snapshot()
        .execute(
            () -> {
              try {
                log.compact(index);
              } catch (RuntimeException
                  | VirtualMachineError
                  | LinkageError
                  | AssertionError failure) {
                executors.loop().execute(() -> node.fail(failure));
                return;
              }
              executors.loop().execute(() -> onCompacted(index));
            });
  }

  private void onCompacted(long index) {
    isCompacting = false;
    if (node.core().baseIndex() < index) {
      node.step(new Input.Compacted(index));
      logger.debug("compacted log baseIndex={} lastIndex={}", index, node.core().lastIndex());
    }
  }
}
