package heartwood.server.dispatch.client;

import org.jspecify.annotations.Nullable;

/**
 * Counts the bytes of the unanswered commands of one event loop's clients. Each client may always
 * have a few unanswered commands; this class limits the total. Confined to the loop.
 */
public final class PendingBytes {
  private final long limitBytes;
  private long bytes;

  /** Bytes of commands that wait for EXEC, and of watched keys. */
  private long queuedBytes;

  public PendingBytes(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  void add(long more) {
    bytes += more;
  }

  void release(long less) {
    bytes -= less;
  }

  /** The bytes that one client has queued for EXEC. */
  static final class Share {
    private long bytes;
    private @Nullable PendingBytes charged;

    void add(long more, PendingBytes pendingBytes) {
      bytes += more;
      charged = pendingBytes;
      pendingBytes.queuedBytes += more;
    }

    long bytes() {
      return bytes;
    }

    void release() {
      if (charged != null) {
        charged.queuedBytes -= bytes;
      }
      bytes = 0;
    }
  }

  public long queuedBytes() {
    return queuedBytes;
  }

  /** The bytes of unanswered commands, excluding those queued for EXEC. */
  public long bytes() {
    return bytes;
  }

  /**
   * Whether the backlog is so large that a client's next command must wait until its previous one
   * is answered.
   */
  public boolean isCrowded() {
    return bytes >= limitBytes / 2;
  }

  /** Whether writes must be refused because there is no memory left to queue them. */
  public boolean isFull() {
    return bytes >= limitBytes;
  }

  /**
   * Whether no more commands can be queued for EXEC. This is a separate limit, so that clients that
   * never send EXEC cannot block the others.
   */
  public boolean isQueueFull() {
    return queuedBytes >= limitBytes;
  }
}
