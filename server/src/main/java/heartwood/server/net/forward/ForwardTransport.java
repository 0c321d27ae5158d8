package heartwood.server.net.forward;

import heartwood.raft.message.Member;
import heartwood.server.trace.Span;
import io.netty.buffer.CompositeByteBuf;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** What a {@link Forwarder} needs of its node. Confined to the forwarder's event loop. */
public interface ForwardTransport {
  /**
   * Begins to connect to a leader. The link reconnects by itself until it is closed.
   *
   * <p>Before a node accepts a connection, it must close the earlier one of the same forwarder, and
   * drop what it has not read from that. Fences rely on this.
   */
  Link open(Member leader, Listener listener);

  /** Reports the span of a traced write. */
  void finish(Span span);

  /** A connection to a leader. Frames arrive in order, or the connection breaks. */
  interface Link {
    boolean isConnected();

    /** Whether the link is moving to a new connection. New commands must wait until it has. */
    default boolean isRenewing() {
      return false;
    }

    /** Sends a frame of {@link ForwardFormat} records. The caller may reuse the buffer. */
    void sendCommands(ByteBuffer body);

    void close();
  }

  /** Gets the events of a link, never from within a call of the link. */
  interface Listener {
    void onReady();

    /** The connection broke, or an attempt to connect failed. */
    void onBroken();

    /** Whether the link may move to a new connection, because no reply is due on the old one. */
    boolean isDrained();

    /** Whether a reply has been due for a second, as during a trial or a long read. */
    boolean awaitsLongWork();

    void onReplies(ByteBuffer body);

    /**
     * Takes one record of a long frame.
     *
     * @param large the record's only reply, which the listener releases; null if the record has it
     */
    void onReply(ReplyRecord record, @Nullable CompositeByteBuf large);
  }
}
