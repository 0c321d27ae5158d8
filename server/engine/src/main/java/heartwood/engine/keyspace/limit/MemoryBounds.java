package heartwood.engine.keyspace.limit;

/**
 * The memory limits for commands, replies and overlays, as shares of the heap. A command is in
 * memory several times: as received, in its log entry, and in messages to or from peers. Without
 * limits, a very large command could crash every node, one after the other. Constants.
 */
public final class MemoryBounds {
  /** A node needs a heap of this many times the command budget. */
  public static final int HEAP_PER_BUDGET = 4;

  /** A reply of this size still fits into one message between peers. */
  private static final long MAX_BUDGET_BYTES = 1L << 30;

  /** What a node needs whatever its heap: cached entries, buffers and young objects. */
  private static final long FIXED_BYTES = 48 << 20;

  private static final int SHARE = 16;
  private static final int BACKLOG_SHARE = 8;
  private static final int REPLIES_SHARE = 8;
  private static final int REPLY_SHARE = 4;
  private static final int VECTOR_COPY_SHARE = 4;
  private static final int OVERLAY_SHARE = 3;
  private static final int MIN_OVERLAY_SHARE = 8;
  private static final int CLIENT_REPLY_SHARE = 128;
  private static final long MIN_CLIENT_REPLY_BYTES = 256 << 10;

  /**
   * The size of the largest command: a sixteenth of the heap. {@code proto-max-bulk-len} cannot
   * raise it.
   */
  public static final int MAX_COMMAND_BYTES =
      (int) Math.min(Integer.MAX_VALUE - (1 << 20), Runtime.getRuntime().maxMemory() / SHARE);

  /** The largest command budget that this node can afford: a quarter of the heap, in whole MB. */
  public static final long AFFORDABLE_BUDGET_BYTES = budgetFor(Runtime.getRuntime().maxMemory());

  /** The command budget is this many times the size of the largest command. */
  public static final int BUDGET_PER_COMMAND = SHARE / HEAP_PER_BUDGET;

  /** The limit for the unanswered commands of all clients together: an eighth of the heap. */
  public static final long MAX_BACKLOG_BYTES = Runtime.getRuntime().maxMemory() / BACKLOG_SHARE;

  /**
   * The limit for all that clients keep: subscriptions, prefixes, transactions, blocked requests.
   * It is 5/16 of the heap.
   */
  public static final long MAX_KEPT_BYTES = Runtime.getRuntime().maxMemory() / SHARE * 5;

  /** The limit for the queued commands and watched keys of all clients: a quarter of the heap. */
  public static final long MAX_TRANSACTIONS_BYTES = 2 * MAX_BACKLOG_BYTES;

  /** The limit for the requests of all blocked clients: 9/32 of the heap. */
  public static final long MAX_BLOCKED_BYTES = MAX_KEPT_BYTES / 10 * 9;

  /**
   * Reads wait while clients have not received this much of their replies: an eighth of the heap.
   */
  public static final long MAX_REPLIES_BYTES = Runtime.getRuntime().maxMemory() / REPLIES_SHARE;

  /**
   * The limit for replies that a single client has not received yet: 1/128 of the heap. Its next
   * read waits until the client has received some replies.
   */
  public static final long MAX_CLIENT_REPLY_BYTES =
      Math.max(MIN_CLIENT_REPLY_BYTES, Runtime.getRuntime().maxMemory() / CLIENT_REPLY_SHARE);

  /** The limit for the pushes that clients have not received: a quarter of the heap. */
  public static final long MAX_PUSH_BYTES = 2 * MAX_REPLIES_BYTES;

  /** The limit for the texts in a node's own cache of scripts: 1/32 of the heap. */
  public static final long MAX_RECENT_SCRIPTS_BYTES = Runtime.getRuntime().maxMemory() / 32;

  /** The size of the largest reply: a quarter of the heap. */
  public static final int MAX_REPLY_BYTES =
      (int) Math.min(Integer.MAX_VALUE - (1 << 20), Runtime.getRuntime().maxMemory() / REPLY_SHARE);

  /** The heap for large reads, replies and a trial: the largest reply, and a quarter of that. */
  public static final long MAX_RESERVED_BYTES = MAX_REPLY_BYTES * 5L / 4;

  /** Reads that need more memory than this, 1/32 of the heap, run one at a time. */
  public static final int LARGE_READ_BYTES = MAX_REPLY_BYTES / 8;

  /**
   * The maximum number of arguments in one command. Redis accepts 2^31 - 1. Here each argument
   * takes some bytes of memory before the server can see that its command is too large.
   */
  public static final int MAX_ARGUMENTS = Math.max(1 << 20, MAX_COMMAND_BYTES / 16);

  /**
   * The limit for rows that are not in the state's file yet: a third of the heap less 48 MB, and at
   * least an eighth. A command that uses its whole budget must fit beside them. {@code
   * overlay-max-bytes} cannot raise it.
   */
  public static final long MAX_OVERLAY_BYTES = overlayFor(Runtime.getRuntime().maxMemory());

  /** The limit for the copy of vectors. It shrinks when anything else needs the memory. */
  public static final long MAX_VECTOR_COPY_BYTES = vectorCopyFor(Runtime.getRuntime().maxMemory());

  private MemoryBounds() {}

  /** The largest command budget that a heap of this size can afford. */
  public static long budgetFor(long heapBytes) {
    return Math.min(MAX_BUDGET_BYTES, heapBytes / HEAP_PER_BUDGET) & -(1L << 20);
  }

  /** The heap that affords a command budget. */
  public static long heapMegabytesFor(long budgetBytes) {
    return (budgetBytes * HEAP_PER_BUDGET) >> 20;
  }

  /** The largest copy of vectors for a heap of this size. */
  public static long vectorCopyFor(long heapBytes) {
    return heapBytes / VECTOR_COPY_SHARE;
  }

  /** The largest overlay for a heap of this size. */
  public static long overlayFor(long heapBytes) {
    return Math.max(heapBytes / MIN_OVERLAY_SHARE, heapBytes / OVERLAY_SHARE - FIXED_BYTES);
  }
}
