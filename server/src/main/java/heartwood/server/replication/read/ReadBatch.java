package heartwood.server.replication.read;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Reads.Mode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A batch whose reads may run. Its mutable fields are confined to the apply thread. */
final class ReadBatch {
  /**
   * How long a read on a follower waits for an entry whose timestamp is later than the read's
   * arrival. An earlier timestamp may belong to an entry that was already in flight. After this
   * time, it means that the leader's clock is behind.
   */
  private static final long MAX_FOLLOWER_WAIT_MILLIS = 1500;

  final CommandBatch commands;
  final Mode mode;

  /**
   * The time of the reads' arrival: a key that has expired by then must not appear in a reply. 0 if
   * the reads never wait for log time.
   */
  final long sinceMillis;

  private final long arrivalMillis;

  /** The timestamp of the first entry that was applied while the reads waited; 0 before that. */
  private long firstStampMillis;

  /** When that entry was applied, by the monotonic clock. */
  private long firstStampNanos;

  /** Whether a reader thread has yet to compute the replies. */
  boolean awaitsReader;

  @Nullable PreparedReads prepared;

  ReadBatch(CommandBatch commands, Mode mode, long arrivalMillis) {
    this.commands = commands;
    this.mode = mode;
    sinceMillis = mode == Mode.STALE ? 0 : arrivalMillis;
    this.arrivalMillis = arrivalMillis;
  }

  /**
   * Called when an entry was applied while the reads waited. Returns whether they accept its
   * timestamp, although it may be from before their arrival.
   *
   * <p>The wait must be over by both nodes' clocks. The leader's timestamps may jump between two
   * entries in flight, and the follower may pause between them. The follower's log time cannot
   * measure the wait, because it jumps too.
   */
  boolean tryEndWaitAt(long stampMillis, long nanos) {
    if (firstStampMillis == 0) {
      firstStampMillis = stampMillis;
      firstStampNanos = nanos;
    }
    return mode == Mode.FOLLOWER
        && stampMillis - firstStampMillis >= MAX_FOLLOWER_WAIT_MILLIS
        && TimeUnit.NANOSECONDS.toMillis(nanos - firstStampNanos) >= MAX_FOLLOWER_WAIT_MILLIS;
  }

  /**
   * The time from which a read computes TTLs if it is later than the log's; 0 to use the log's
   * time. Only stale reads and the plain reads of a node that is alone use the node's clock. In a
   * cluster, the next leader's clock could make a TTL grow again. In a script or transaction, TIME
   * could be later than that of a write that follows.
   */
  long clockMillis(int operation) {
    boolean usesClock =
        mode == Mode.STALE || (mode == Mode.ALONE && PreparedReads.isPlain(commands, operation));
    return usesClock ? arrivalMillis : 0;
  }
}
