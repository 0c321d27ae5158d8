package heartwood.server.net.reply;

import heartwood.engine.keyspace.limit.MemoryBounds;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Counts the memory of replies that are not in the clients' sockets yet. The apply thread asks here
 * before it makes a reply. So the node's memory for replies is bounded, however much its clients
 * ask for.
 *
 * <p>The apply thread counts the bytes that it makes, and the event loops count the bytes that
 * leave. Each thread writes its own counter, and the difference is the memory in use. A client may
 * use {@link #clientBytes}, and all clients together {@link #totalBytes}. When half of that is
 * used, only clients without waiting replies are answered, so that clients that do not read cannot
 * use up the share of the others.
 *
 * <p>The size of a reply is unknown until it is made, and some replies cannot wait. So there are
 * three levels:
 *
 * <pre>
 *   totalBytes               reads wait, unless their replies are small
 *   + the largest reply      maxBytes: a reply that is not small is replaced by an error
 *   + half of totalBytes     all reads wait, and clients with unread replies are disconnected
 * </pre>
 *
 * <p>In a node, these levels are 1/8, 3/8 and 7/16 of the heap.
 *
 * <p>Large replies are in direct memory. What they need on the heap is in a {@link
 * HeapReservation}.
 */
public final class ReplyMemory {
  /** A reply up to this size is never dropped. */
  public static final int SMALL_BYTES = 64 << 10;

  /** A reply reserves a little more than its length. */
  private static final int MARGIN_BYTES = 4 << 20;

  private final long maxBytes;

  /** Bytes of the replies that are being made, or are arriving from the leader. */
  private final AtomicLong reservedBytes = new AtomicLong();

  /** The sum of all heap reservations. */
  private final AtomicLong heapBytes = new AtomicLong();

  private final long clientBytes;
  private final long totalBytes;
  private final Executor apply;

  /** Bytes of all replies that this node has made. Belongs to the apply thread. */
  private long madeBytes;

  /** A copy of {@link #madeBytes} for the event loops, at most one batch out of date. */
  private volatile long toldMadeBytes;

  /** Bytes of all replies that a socket has taken, without those that the leader made. */
  private final AtomicLong takenBytes = new AtomicLong();

  /** The apply thread has delayed a read, and waits until bytes are taken. */
  private volatile boolean isAwaited;

  private Runnable onRoom = () -> {};

  ReplyMemory(Executor apply) {
    this(
        apply,
        MemoryBounds.MAX_CLIENT_REPLY_BYTES,
        MemoryBounds.MAX_REPLIES_BYTES,
        MemoryBounds.MAX_REPLY_BYTES);
  }

  public ReplyMemory(Executor apply, long clientBytes, long totalBytes, long replyBytes) {
    this.maxBytes = totalBytes + replyBytes + MARGIN_BYTES;
    this.apply = apply;
    this.clientBytes = clientBytes;
    this.totalBytes = totalBytes;
  }

  /**
   * @param listener run on the apply thread when bytes were taken since {@link #await}
   */
  void onRoom(Runnable listener) {
    onRoom = listener;
  }

  // ---- The apply thread ----

  /** Whether another reply may be made for a client with this number of waiting bytes. */
  boolean isFor(long heldByClient) {
    if (heldByClient >= clientBytes) {
      return false;
    }
    long held = madeBytes - takenBytes.get() + reservedBytes.get();
    return held < totalBytes / 2 || (heldByClient <= 0 && held < totalBytes);
  }

  /** The same for a small reply. */
  boolean isForSmall(long heldByClient) {
    return heldByClient < SMALL_BYTES && !isOverflowing();
  }

  void onMade(long bytes) {
    madeBytes += bytes;
  }

  /** Publishes the count for the event loops, once for many replies. */
  void tellMade() {
    toldMadeBytes = madeBytes;
  }

  /**
   * Requests one call of the listener, the next time that bytes are taken. Check {@link #isFor}
   * again afterwards.
   */
  void await() {
    isAwaited = true;
  }

  // ---- Event loops ----

  /** The leader has made a reply, which waits on this node for its client. */
  void onArrived(long bytes) {
    takenBytes.addAndGet(-bytes);
  }

  /** A socket has taken this number of bytes, or they were dropped. */
  void onTaken(long bytes) {
    takenBytes.addAndGet(bytes);
    onFreed();
  }

  // ---- Any thread ----

  /** Counts bytes of an unfinished reply, unless all replies together would exceed their limit. */
  boolean tryReserve(long bytes) {
    if (reservedBytes.addAndGet(bytes) + heldBytes() <= maxBytes) {
      return true;
    }
    release(bytes);
    return false;
  }

  void release(long reserved) {
    reservedBytes.addAndGet(-reserved);
    onFreed();
  }

  /** Whether a finished reply of this size may be added. */
  public boolean fits(long bytes) {
    return bytes <= SMALL_BYTES || heldBytes() + reservedBytes.get() + bytes <= maxBytes;
  }

  long reservedHeapBytes() {
    return heapBytes.get();
  }

  public HeapReservation newHeapReservation() {
    return new HeapReservation(heapBytes);
  }

  private void onFreed() {
    if (isAwaited) {
      isAwaited = false;
      apply.execute(onRoom);
    }
  }

  /** The memory of the finished replies to all clients. */
  long heldBytes() {
    return toldMadeBytes - takenBytes.get();
  }

  /** Whether clients must wait until others read their replies. */
  public boolean isFull() {
    return heldBytes() >= totalBytes;
  }

  /** Whether so much memory is in use that a client must be disconnected now. */
  public boolean isOverflowing() {
    return heldBytes() >= maxBytes + totalBytes / 2;
  }
}
