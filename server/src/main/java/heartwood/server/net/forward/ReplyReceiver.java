package heartwood.server.net.forward;

import io.netty.buffer.CompositeByteBuf;

/**
 * A client whose commands may be forwarded. Each client that a dispatcher passes to a {@link
 * Forwarder} implements this. Confined to the client's event loop.
 */
public interface ReplyReceiver {
  /** Called for each command of the client that is forwarded. */
  void onForwarded();

  /** CLIENT PAUSE holds the client's oldest unanswered command at the leader. */
  void onPausedAtLeader();

  /** Counts reply bytes that wait for the client on this node. */
  void onArrived(int bytes);

  /**
   * Delivers the replies {@code from} to {@code to}, exclusive, to the next unanswered commands.
   *
   * @param ends where each reply ends in the bytes. The next begins there, and the first at 0. A
   *     reply is empty if the client has switched it off
   */
  void deliver(byte[] bytes, int[] ends, int from, int to);

  /** Delivers one large reply, and releases it. */
  void deliver(CompositeByteBuf large);
}
