package heartwood.server.net.reply;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.NoResult;
import heartwood.server.threads.Loop;
import io.netty.buffer.CompositeByteBuf;

/**
 * A client as {@link Outboxes} sees it. Each client of a batch implements this. Called on the
 * client's event loop, unless a method says any thread.
 */
public interface Recipient {
  /** Any thread. */
  Loop loop();

  /** Any thread. */
  ReplyAccount account();

  /** The size of the largest reply that can reach this client. Any thread. */
  long maxReplyBytes();

  /** See {@link heartwood.server.net.forward.ReplyReceiver#deliver(byte[], int[], int, int)}. */
  void deliver(byte[] bytes, int[] ends, int from, int to);

  /** Delivers one large reply, and releases it. */
  void deliver(CompositeByteBuf large);

  /** Answers the next {@code count} commands, which have no result. */
  void deliver(NoResult why, int count);

  /** Takes back the next command, which is a message that this node has not sent. */
  void onUnsent(CommandBatch batch, int operation);

  /** Sends the replies that were delivered to any client of this loop. */
  void flushLoop();
}
