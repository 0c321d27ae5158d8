package heartwood.server.replication.read;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.read.Reads.Mode;
import org.jspecify.annotations.Nullable;

/** A batch whose reads may run. Its mutable fields are confined to the apply thread. */
final class ReadBatch {
  final CommandBatch commands;
  final Mode mode;

  /** The replies must still be true at this time; 0 if they need no later log time. */
  final long sinceMillis;

  private final long arrivalMillis;

  boolean awaitsReader;
  @Nullable PreparedReads prepared;

  ReadBatch(CommandBatch commands, Mode mode, long arrivalMillis) {
    this.commands = commands;
    this.mode = mode;
    sinceMillis = mode == Mode.STALE ? 0 : arrivalMillis;
    this.arrivalMillis = arrivalMillis;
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
