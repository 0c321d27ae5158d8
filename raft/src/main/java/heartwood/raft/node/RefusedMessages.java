package heartwood.raft.node;

import heartwood.raft.core.MessageRules;
import heartwood.raft.core.RaftCore;
import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Drops messages that no correct node could have sent ({@link MessageRules}). Logs this only now
 * and then, because a faulty node may send thousands of them in a second. Confined to the raft
 * loop.
 */
final class RefusedMessages {
  private static final Logger logger = LoggerFactory.getLogger(RefusedMessages.class);

  /** The minimum time between two log messages. */
  private static final int QUIET_TICKS = 1000;

  /** Limits the logged text: a message may have thousands of entries. */
  private static final int MAX_TEXT_LENGTH = 300;

  private final RaftCore core;
  private int ticksSinceWarning = QUIET_TICKS;
  private long count;
  private long countAtLastWarning;

  RefusedMessages(RaftCore core) {
    this.core = core;
  }

  void tick(int count) {
    ticksSinceWarning = Math.min(QUIET_TICKS, ticksSinceWarning + count);
  }

  /** Whether to drop a message. */
  boolean refuses(NodeId from, Message message) {
    String why = MessageRules.objection(core, from, message);
    if (why == null) {
      return false;
    }
    count++;
    if (ticksSinceWarning >= QUIET_TICKS) {
      ticksSinceWarning = 0;
      logger.warn(
          "invalid message dropped from={} reason=\"{}\" received=\"{}\" droppedSinceLastWarning={}",
          from,
          why,
          textOf(message),
          count - countAtLastWarning - 1);
      countAtLastWarning = count;
    }
    return true;
  }

  private static String textOf(Message message) {
    // The record's toString() without brackets: RequestVote term=7, lastLogIndex=12.
    String text = message.toString().replace('[', ' ').replace("]", "");
    return text.length() <= MAX_TEXT_LENGTH ? text : text.substring(0, MAX_TEXT_LENGTH) + "…";
  }

  /** The number of messages dropped since the start. */
  long count() {
    return count;
  }
}
