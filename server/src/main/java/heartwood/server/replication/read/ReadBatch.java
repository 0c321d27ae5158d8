package heartwood.server.replication.read;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Reads.Mode;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A batch whose reads may run. Its mutable fields are confined to the apply thread. */
final class ReadBatch {
  /**
   * How long a follower waits for a timestamp from after a read's arrival. An older one may be that
   * of an entry that was in flight then. After this time, it shows that the leader's clock is
   * behind.
   */
  private static final long MAX_FOLLOWER_WAIT_MILLIS = 1500;

  final CommandBatch commands;
  final Mode mode;

  /** The replies must still be true at this time; 0 if they need no later log time. */
  final long sinceMillis;

  private final long arrivalMillis;

  /** The timestamp of the first entry that was applied while the reads waited; 0 before that. */
  private long firstStampMillis;

  /** When that entry was applied, by the monotonic clock. */
  private long firstStampNanos;

  boolean awaitsReader;
  @Nullable PreparedReads prepared;

  ReadBatch(CommandBatch commands, Mode mode, long arrivalMillis) {
    this.commands = commands;
    this.mode = mode;
    sinceMillis = mode == Mode.STALE ? 0 : arrivalMillis;
    this.arrivalMillis = arrivalMillis;
  }

  /**
   * An entry was applied while the reads waited. Returns whether they accept its timestamp,
   * although it may be from before their arrival.
   *
   * <p>The wait must be over by both nodes' clocks. The leader's timestamps may jump between two
   * entries in flight, and the follower may pause between them. The follower's log time is no
   * measure, because it jumps too.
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
   * Remaining times are counted from this time, if it is later than the log's. Not where another
   * node may lead next, whose clock could make them longer again. Nor in a script or transaction:
   * its TIME could then be later than that of a write that follows it.
   */
  long clockMillis(int operation) {
    boolean usesClock =
        mode == Mode.STALE || (mode == Mode.ALONE && PreparedReads.isPlain(commands, operation));
    return usesClock ? arrivalMillis : 0;
  }
}
