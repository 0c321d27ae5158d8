package heartwood.server.replication.apply;

import heartwood.engine.command.CommandSpec;
import heartwood.resp.RespVersion;
import heartwood.server.replication.Ticket;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A forwarded command for which this node makes a reply of its own, in case the leader's is lost:
 * see {@link ForwardOutcomes}. An event loop creates it, and the apply thread fills it in.
 */
public final class WatchedCommand {
  final CommandSpec spec;

  /** The command in the format of a log entry. */
  final byte[] bytes;

  final RespVersion version;

  /** For a write: the client's unanswered reads since its previous write, in order. */
  final List<WatchedCommand> readsBefore;

  /** A write's ticket; NONE for a read. Set once, before the apply thread can find the command. */
  Ticket ticket = Ticket.NONE;

  /** Whether a snapshot has replaced entries that may have contained the command. */
  volatile boolean mayBeSkipped;

  /** The job of a sliced write whose first step was applied; otherwise 0. */
  volatile long job;

  /** Whether a patch of that job was applied. It has taken effect, even if the job never ends. */
  volatile boolean isPatched;

  /** The reply that this node has made. Invariant: set once at most. */
  private volatile byte @Nullable [] reply;

  private boolean isForgotten;

  public WatchedCommand(
      CommandSpec spec, byte[] bytes, RespVersion version, List<WatchedCommand> readsBefore) {
    this.spec = spec;
    this.bytes = bytes;
    this.version = version;
    this.readsBefore = readsBefore;
  }

  public Ticket ticket() {
    return ticket;
  }

  /** The reply that this node has made; null if it has not run the command. Any thread. */
  public byte @Nullable [] reply() {
    return reply;
  }

  synchronized boolean isForgotten() {
    return isForgotten;
  }

  /** Stores the reply. Returns false, and stores nothing, if the command has been forgotten. */
  synchronized boolean tryKeep(byte[] made) {
    if (!isForgotten) {
      reply = made;
    }
    return !isForgotten;
  }

  /** Stops further replies from being stored. Returns the size of the stored one, or 0. */
  synchronized int forget() {
    isForgotten = true;
    byte[] kept = reply;
    return kept == null ? 0 : kept.length;
  }
}
