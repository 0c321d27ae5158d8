package heartwood.server.net.connection;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * Writes a client's replies and pushes to its socket, in order. Confined to the client's event
 * loop, except where a method says any thread.
 *
 * <p>A push waits here as a reference to bytes that all its clients share. It is copied only when
 * the socket is ready for it, in one chunk with its neighbours. So a client that is behind takes
 * one chunk, and 8 bytes for each push. A reply goes straight to the socket, unless a push waits
 * before it.
 */
final class ClientOutput {
  /** The heap that a place in the queue takes. */
  private static final int REFERENCE_BYTES = 8;

  /** As a socket's own limit: above it, the node reads no further commands. */
  private static final int MAX_REPLY_BYTES = 1 << 20;

  /** The heap that a waiting reply takes, without its bytes. */
  private static final int REPLY_OBJECT_BYTES = 96;

  private record Reply(ByteBuf bytes, @Nullable Runnable onDone) {
    long heldBytes() {
      return (long) REPLY_OBJECT_BYTES + bytes.readableBytes();
    }
  }

  private final ClientSocket socket;
  private final PushMemory memory;
  private final Runnable onDrained;

  /** Each is an {@link EncodedPush} or a {@link Reply}. Null if none waits, because it may grow. */
  private @Nullable ArrayDeque<Object> queue;

  /** How much of the first push is in the socket. */
  private int sentBytes;

  private long pushBytes;
  private long replyBytes;

  /** The size of the chunks that the socket could not pass on. No further one is made meanwhile. */
  private int stalledBytes;

  /** What {@link #publishCounts} adds to the node's count, once for many pushes. */
  private long unpublishedBytes;

  private volatile long publishedQueueBytes;
  private volatile long publishedPushBytes;

  /**
   * @param onDrained runs when a full socket has sent its chunk, perhaps from within a flush
   */
  ClientOutput(ClientSocket socket, PushMemory memory, Runnable onDrained) {
    this.socket = socket;
    this.memory = memory;
    this.onDrained = onDrained;
  }

  /** See {@link ClientSocket#write(ByteBuf, Runnable)}. */
  void write(ByteBuf bytes, @Nullable Runnable onDone) {
    if (queue == null) {
      writeToSocket(bytes, onDone);
    } else {
      Reply reply = new Reply(bytes, onDone);
      replyBytes += reply.heldBytes();
      queue.addLast(reply);
    }
  }

  /** Queues a push. A flush must follow. */
  void write(EncodedPush push) {
    if (queue == null) {
      queue = new ArrayDeque<>(4);
    }
    queue.addLast(push);
    pushBytes += push.length();
    unpublishedBytes += REFERENCE_BYTES + push.hold();
  }

  /** Flushes the socket, with one more chunk if it is ready. Returns that chunk's length. */
  int flush() {
    int length = canSend() ? writeChunk() : 0;
    socket.flush();
    if (length > 0 && socket.pendingBytes() > 0) {
      stalledBytes += length;
      memory.addChunk(length);
      socket.write(Unpooled.EMPTY_BUFFER, () -> onChunkSent(length));
      socket.flush();
    }
    publishCounts();
    return length;
  }

  /** Moves all that waits into the socket, before another thread writes to it. */
  void handOver() {
    while (queue != null) {
      writeChunk();
    }
    publishCounts();
  }

  /** Drops all that waits. */
  void discard() {
    ArrayDeque<Object> dropped = queue;
    queue = null;
    sentBytes = 0;
    pushBytes = 0;
    replyBytes = 0;
    while (dropped != null && !dropped.isEmpty()) {
      Object next = dropped.removeFirst();
      if (next instanceof Reply reply) {
        reply.bytes().release();
        if (reply.onDone() != null) {
          reply.onDone().run();
        }
      } else {
        unpublishedBytes -= REFERENCE_BYTES + ((EncodedPush) next).release();
      }
    }
    publishCounts();
  }

  /** Whether a flush would send more. */
  boolean canSend() {
    return queue != null && !isStalled();
  }

  /** Whether the socket is full, because the client has not read it. */
  boolean isStalled() {
    return stalledBytes > 0;
  }

  /** Whether so many replies wait here that the client's commands must wait. */
  boolean isFullOfReplies() {
    return replyBytes > MAX_REPLY_BYTES;
  }

  /** See {@link ClientSocket#isWritable}. Pushes alone do not stop a client's commands. */
  boolean isWritable() {
    return !isFullOfReplies() && socket.isWritable();
  }

  /** The bytes that the operating system had not taken at the last flush. Any thread. */
  long pendingBytes() {
    return socket.pendingBytes() + publishedQueueBytes;
  }

  /** The part of {@link #pendingBytes} that is pushes. Any thread. */
  long pendingPushBytes() {
    return publishedPushBytes;
  }

  /** Writes the first pushes in one buffer, and any replies that follow them. */
  private int writeChunk() {
    ByteBuf chunk = socket.allocate((int) Math.min(pushBytes, memory.maxChunkBytes()));
    int freeBytes = chunk.capacity();
    while (freeBytes > 0 && first() instanceof EncodedPush push) {
      int end = (int) Math.min(push.length(), (long) sentBytes + freeBytes);
      push.copyTo(chunk, sentBytes, end);
      freeBytes -= end - sentBytes;
      sentBytes = end;
      if (end == push.length()) {
        sentBytes = 0;
        unpublishedBytes -= REFERENCE_BYTES + push.release();
        removeFirst();
      }
    }
    int length = chunk.readableBytes();
    pushBytes -= length;
    socket.write(chunk);
    while (first() instanceof Reply reply) {
      replyBytes -= reply.heldBytes();
      removeFirst();
      writeToSocket(reply.bytes(), reply.onDone());
    }
    return length;
  }

  private @Nullable Object first() {
    return queue == null ? null : queue.getFirst();
  }

  private void removeFirst() {
    if (queue != null && queue.removeFirst() != null && queue.isEmpty()) {
      queue = null;
    }
  }

  private void writeToSocket(ByteBuf bytes, @Nullable Runnable onDone) {
    if (onDone == null) {
      socket.write(bytes);
    } else {
      socket.write(bytes, onDone);
    }
  }

  private void onChunkSent(int length) {
    stalledBytes -= length;
    memory.addChunk(-length);
    publishCounts();
    onDrained.run();
  }

  private void publishCounts() {
    memory.add(unpublishedBytes);
    unpublishedBytes = 0;
    // Writing a volatile field costs more than reading it.
    if (publishedQueueBytes != pushBytes + replyBytes) {
      publishedQueueBytes = pushBytes + replyBytes;
    }
    if (publishedPushBytes != pushBytes + stalledBytes) {
      publishedPushBytes = pushBytes + stalledBytes;
    }
  }
}
