package heartwood.server.replication;

import heartwood.resp.ReplySink;
import heartwood.resp.RespVersion;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replies to operations, in order, and sends them to their clients. Confined to the
 * apply thread.
 */
public interface Replies {
  /** Begins the reply to one operation; valid until {@link #end} or {@link #cancel}. */
  ReplySink begin(Client client, RespVersion version);

  /** The first word of the error that was written since {@link #begin}, or null. */
  @Nullable String error();

  /** The bytes that were written since {@link #begin}, for statistics; 0 if they are unknown. */
  default int length() {
    return 0;
  }

  /** Completes the reply to one operation. */
  void end();

  /** Drops everything since {@link #begin}. */
  void cancel();

  /** Completes an operation that gets no reply. */
  void none(Client client);

  /** Adds a finished reply to one operation. */
  void ready(Client client, byte[] bytes, int offset, int length);

  /** Completes an operation that has no result. A node that has forwarded it is told why. */
  default void noResult(Client client, NoResult why) {
    byte[] reply = why.reply();
    ready(client, reply, 0, reply.length);
  }

  /** Returns a message that was not sent to its client on this node, in place of its reply. */
  void unsent(CommandBatch batch, int operation);

  /** Begins a reply that another thread writes. Later replies to the client wait for it. */
  DeferredReply defer(Client client, RespVersion version);

  /** Completes a deferred reply, which may be empty, and sends it at once. */
  void end(DeferredReply reply);

  /**
   * Creates a buffer that encodes replies, which are passed to {@link #ready} later. Any thread.
   */
  ReplyCapture newCapture();

  /**
   * Whether there is memory for another reply to the client. If not, its reads wait until {@link
   * #onRoom} reports that clients have received replies.
   */
  default boolean hasRoom(Client client) {
    return true;
  }

  /** Whether there is memory at least for a {@linkplain DeferredReply#limitToSmall small} reply. */
  default boolean hasRoomForSmall(Client client) {
    return hasRoom(client);
  }

  /** Whether the replies to all clients together have reached their memory limit. Any thread. */
  default boolean isFull() {
    return false;
  }

  /**
   * Requests one call of the {@link #onRoom} listener. Check {@link #hasRoom} again after this
   * call.
   */
  default void awaitRoom() {}

  /**
   * @param listener run on the apply thread after clients have received replies, if {@link
   *     #awaitRoom} requested it
   */
  default void onRoom(Runnable listener) {}

  /** The heap that large reads and replies have reserved. Any thread. */
  default long reservedHeapBytes() {
    return 0;
  }

  /** Sends all collected replies. */
  void flush();
}
