package heartwood.server.net;

import heartwood.resp.RespVersion;
import heartwood.server.config.MemoryBounds;
import heartwood.server.replication.WaitOutcomes;
import heartwood.server.replication.WaitOutcomes.Outcome;
import heartwood.server.replication.WaitTicket;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import org.jspecify.annotations.Nullable;

/**
 * A blocking write that was sent to the leader, and that this node watches in the log: see {@link
 * WaitOutcomes}. Confined to the client's event loop.
 */
final class ForwardedWait {
  private final WaitOutcomes outcomes;
  private final WaitTicket ticket;
  private final BoundedReplySink sink =
      new BoundedReplySink(Unpooled.buffer(0), MemoryBounds.MAX_REPLY_BYTES);

  /**
   * The monotonic time since which only the log can reveal the outcome. Null while the leader may
   * still reply.
   */
  private @Nullable Long inDoubtSinceNanos;

  ForwardedWait(WaitOutcomes outcomes, WaitTicket ticket, RespVersion version) {
    this.outcomes = outcomes;
    this.ticket = ticket;
    sink.version(version);
    outcomes.watch(ticket, sink);
  }

  WaitTicket ticket() {
    return ticket;
  }

  /** The leader will not say what became of the command. */
  void beginDoubt() {
    inDoubtSinceNanos = System.nanoTime();
  }

  boolean isInDoubt() {
    return inDoubtSinceNanos != null;
  }

  /**
   * The outcome according to the log. It is unknown once the command has been in doubt for too
   * long.
   */
  Outcome outcome(long maxDoubtNanos) {
    Outcome found = outcomes.of(ticket);
    Long since = inDoubtSinceNanos;
    boolean isTooLate = since != null && System.nanoTime() - since >= maxDoubtNanos;
    return found == Outcome.OPEN && isTooLate ? Outcome.UNKNOWN : found;
  }

  /** The reply of a command that was served. */
  byte[] reply() {
    if (sink.takeOverflow()) {
      sink.buffer().clear();
      sink.error(BoundedReplySink.TOO_LARGE);
    }
    return ByteBufUtil.getBytes(sink.buffer());
  }

  void close() {
    outcomes.forget(ticket);
  }
}
