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

  private static final int LARGE_BYTES = 16 << 10;

  private final long limitBytes;
  private long bytes;

  /**
   * While the limit is reached, commands of up to {@link #LARGE_BYTES} still pass until the total
   * is this large. One large command may reach the limit and then wait for minutes for a trial run,
   * which must not stop the others. Invariant: at most an eighth of the limit above {@link #bytes}.
   */
  private long marginEndBytes;

  public PendingBytes(long limitBytes) {
    this.limitBytes = limitBytes;
  }

  void add(long more) {
    if (more > LARGE_BYTES && !isFull()) {
      marginEndBytes = bytes + more + limitBytes / 8;
    }
    bytes += more;
  }

  void release(long less) {
    bytes -= less;
    marginEndBytes = Math.min(marginEndBytes, bytes + limitBytes / 8);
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

  /** Whether there is no memory left to queue a command. A write is then refused. */
  public boolean isFullFor(Request command) {
    return isFull()
        && (bytes >= marginEndBytes || CommandBatch.commandBytes(command) > LARGE_BYTES);
  }

  public boolean isFull() {
    return bytes >= limitBytes;
  }

  /** Whether a read must wait until other commands are answered. */
  public boolean mustDelay(Request read) {
    return isFullFor(read) && CommandBatch.commandBytes(read) > SMALL_READ_BYTES;
  }
}
