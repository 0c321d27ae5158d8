package heartwood.server.replication;

import heartwood.engine.command.Caller;
import heartwood.resp.RespVersion;
import heartwood.server.trace.SpanIds;
import heartwood.storage.Sender;
import org.jspecify.annotations.Nullable;

/**
 * The client that sent an operation. Confined to the client's event loop, apart from the methods of
 * {@link Caller}.
 */
public interface Client extends Caller {
  /** The database that the next command works on. */
  int database();

  RespVersion version();

  /** Whether the client has disconnected. Any thread. */
  boolean isGone();

  /** Whether the client has disconnected or stopped waiting. Any thread. */
  default boolean hasLeft() {
    return isGone();
  }

  /**
   * Whether the client has closed its sending side. It may have disconnected, or may still read
   * replies. Any thread.
   */
  default boolean isLeaving() {
    return false;
  }

  /** The monotonic clock of the client's event loop. Any thread. */
  long nowNanos();

  /** Whether the next command gets no reply (CLIENT REPLY OFF and SKIP). */
  boolean isSilent();

  /** The applied index at which the apply thread last ran a read of this client. Apply thread. */
  long lastReadIndex();

  void lastReadIndex(long index);

  /**
   * Whether the client's reads must not count as uses of a cache key (CLIENT NO-TOUCH). Any thread.
   */
  default boolean isNoTouch() {
    return false;
  }

  /**
   * The client's connection number and address, as reported by the node to which it is connected.
   */
  default Sender sender() {
    return Sender.UNKNOWN;
  }

  /**
   * The term of the leader to which the client's unanswered commands were sent. Any thread that has
   * one of them.
   */
  default long leaderTerm() {
    return 0;
  }

  /** The ticket with which another node has forwarded the next command. */
  default Ticket ticket() {
    return Ticket.NONE;
  }

  /**
   * Whether the client's commands came over a link from another node, and that link is closed. The
   * node may log a fence then, so no further command of the client may be proposed. Any thread.
   */
  default boolean isFenced() {
    return false;
  }

  /** The span of the client's next write on this node; null if that write is not traced. */
  default @Nullable SpanIds nextTrace() {
    return null;
  }
}
