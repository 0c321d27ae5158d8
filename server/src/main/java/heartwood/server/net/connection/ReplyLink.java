package heartwood.server.net.connection;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** The leader's end of a follower's forwarding link. Called on the link's event loop. */
public interface ReplyLink {
  /**
   * Sends one frame of reply records. Frames arrive in order, or the link breaks.
   *
   * @param records the caller reuses the buffer
   * @param tail the rest of the last record, valid until {@code onDone}; null if there is none
   * @param onDone runs once the frame has left or was dropped, unless this method throws
   */
  void send(ByteBuf records, @Nullable ByteBuf tail, Runnable onDone);

  /** The other end, {@code host:port}. Any thread. */
  String address();

  /** Any thread. */
  boolean isOpen();

  void close();
}
