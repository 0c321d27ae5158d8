package heartwood.server.dispatch.client;

import heartwood.resp.Request;
import heartwood.server.replication.CommandBatch;

/**
 * Counts the bytes of the unanswered commands of one event loop's clients. Each client may always
 * have a few unanswered commands; this class limits the total. Confined to the loop.
 */
public final class PendingBytes {
  /** Each client may have such a read pending, even if the memory for commands is used up. */
  private static final int SMALL_READ_BYTES = 1024;

  private final long limitBytes;
  private long bytes;

  public PendingBytes(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  void add(long more) {
    bytes += more;
  }

  void release(long less) {
    bytes -= less;
  }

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

  /** Whether a read must wait until other commands are answered. */
  public boolean mustDelay(Request read) {
    return isFull() && CommandBatch.commandBytes(read) > SMALL_READ_BYTES;
  }
}
