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

  /** Remaining times are counted from this time, if it is later than the log's. */
  final long clockMillis;

  boolean awaitsReader;
  @Nullable PreparedReads prepared;

  ReadBatch(CommandBatch commands, Mode mode, long arrivalMillis) {
    this.commands = commands;
    this.mode = mode;
    sinceMillis = mode == Mode.STALE ? 0 : arrivalMillis;
    // Where another node may lead next, its clock could make a remaining time longer again.
    clockMillis = mode == Mode.STALE || mode == Mode.ALONE ? arrivalMillis : 0;
  }
}
