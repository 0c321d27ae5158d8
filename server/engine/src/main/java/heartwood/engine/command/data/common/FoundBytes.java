package heartwood.engine.command.data.common;

import heartwood.engine.command.CommandException;
import heartwood.engine.command.DiscardException;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.version.Feature;

/**
 * Limits what a command gathers in memory before it replies or writes. Confined to one command.
 *
 * <p>The limit for a read depends on this node's memory. A command that writes, and a read inside a
 * transaction or a script that may write, must fail on all nodes or on none, however much memory
 * each has. So it counts against the cluster's budget, or before cluster version 3 against a fixed
 * limit.
 */
public final class FoundBytes {
  private static final long MAX_IN_WRITE = 128 << 20;

  private final boolean isWrite;
  private final long max;
  private final Keyspace keyspace;
  private final long writesBefore;
  private long bytes;

  public FoundBytes(Keyspace keyspace) {
    this.keyspace = keyspace;
    writesBefore = keyspace.writer().rows().writeCount();
    isWrite = keyspace.budget().isWrite();
    max = isWrite ? MAX_IN_WRITE : MemoryBounds.MAX_REPLY_BYTES;
  }

  public void add(long more) {
    if (isWrite && keyspace.meter().isOn()) {
      keyspace.meter().collect(more);
      return;
    }
    bytes += more;
    if (bytes <= max) {
      keyspace.meter().onNeeded(bytes);
      return;
    }
    Errors.require(isWrite, "ERR the reply is too large for this node's memory");
    String error = "ERR the command needs more than 128 MB for what it takes at once";
    boolean hasWritten = keyspace.writer().rows().writeCount() != writesBefore;
    throw hasWritten && keyspace.has(Feature.DISCARDED_LARGE_RESULTS)
        ? new DiscardException(error)
        : new CommandException(error);
  }
}
