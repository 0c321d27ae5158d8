package heartwood.server.dispatch.client;

import heartwood.engine.keyspace.limit.MemoryBounds;
import java.util.ArrayDeque;

/**
 * Limits how many commands of one client may be unanswered at a time if their replies carry data
 * and cannot be delayed any more. Those are writes that return a value, reads behind unanswered
 * writes, and everything that another node answers. Confined to the client's event loop.
 *
 * <p>The size of a reply is not known in advance, so it is estimated from earlier ones. A new
 * client begins with the window of {@link RecentReplies}. Each small reply allows one more, and
 * large replies reduce the number until they fit {@link MemoryBounds#MAX_CLIENT_REPLY_BYTES}.
 */
public final class ReplyBackpressure {

  private static final int MAX_ALLOWED = 1024;

  private final RecentReplies recent;
  private int allowed;

  /** The positions of the unanswered commands with data, among all commands of the client. */
  private final ArrayDeque<Long> inFlight = new ArrayDeque<>(4);

  ReplyBackpressure(RecentReplies recent) {
    this.recent = recent;
    allowed = recent.firstWindow();
  }

  public boolean allowsAnother() {
    return inFlight.size() < allowed;
  }

  void onSent(long position) {
    inFlight.addLast(position);
  }

  /** Nothing is unanswered: everything was answered, or came back without being executed. */
  void onNoneInFlight() {
    inFlight.clear();
  }

  /**
   * Learns from the sizes of replies. Only replies with data count: a hundred OKs say nothing about
   * the size of values.
   *
   * @param position the position of the last command that was answered, with data or without
   * @param bytes the total size of the new replies
   */
  void onAnswered(long position, int bytes) {
    int withData = 0;
    for (; !inFlight.isEmpty() && inFlight.getFirst() <= position; withData++) {
      inFlight.removeFirst();
    }
    if (withData == 0) {
      return;
    }

    long fitting = MemoryBounds.MAX_CLIENT_REPLY_BYTES / Math.max(1, bytes / withData);
    recent.onAnswered(withData, fitting);
    long more = (long) allowed + withData;
    allowed = (int) Math.max(1, Math.min(Math.min(MAX_ALLOWED, fitting), more));
  }
}
