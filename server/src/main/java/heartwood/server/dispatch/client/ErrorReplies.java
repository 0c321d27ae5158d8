package heartwood.server.dispatch.client;

import heartwood.engine.command.CommandAction.ChangeMembers;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.Moment;
import heartwood.engine.command.RedisText;
import heartwood.engine.command.SlicedDrop;
import heartwood.engine.command.Timeline;
import heartwood.engine.keyspace.limit.KeptMemory;
import heartwood.raft.message.Member;
import heartwood.server.replication.NoResult;

/**
 * The errors that clients get from the dispatcher. Clients rely on the first word, so it never
 * changes.
 */
public final class ErrorReplies {
  public static final String NO_LEADER =
      "CLUSTERDOWN No leader elected yet, the command was not executed";
  public static final String NOT_EXECUTED = NoResult.NOT_EXECUTED.error();
  public static final String INTERRUPTED =
      "ERR REWIND was interrupted because the leader changed, and changed nothing";
  public static final String FEED_WITHOUT_LEADER =
      "CLUSTERDOWN This node cannot reach a leader, so it receives no changes";
  public static final String TOO_STALE =
      "MASTERDOWN Link with MASTER is down and this node's data may be older than"
          + " read-staleness-max";

  /** Its code is not one after which tools and libraries send a command again. */
  public static final String HEAVY_READ_LOST =
      "ERR the leader was lost during this read. The read may have been the cause, so no other node"
          + " has run it";

  public static final String UNCERTAIN = NoResult.UNCERTAIN.error();
  public static final String UNCERTAIN_CHANGE =
      "UNCERTAIN The leader was lost before it could answer: RAFT MEMBERS shows the result";

  /** Replaces the first word of an error that libraries retry: see {@link Pipeline}. */
  public static final String PIPELINE_MAY_HAVE_RUN =
      "UNCERTAIN Other writes of the pipeline may have run. This command has failed: ";

  public static final String REPEATED_CALL =
      "UNCERTAIN This call was not run, because it repeats one whose client has left: that call may"
          + " have taken effect, or still may";
  public static final String UNBLOCKED = "UNBLOCKED client unblocked via CLIENT UNBLOCK";
  public static final String NO_AUTH = "NOAUTH Authentication required.";
  public static final String CROSS_SLOT = "CROSSSLOT Keys in request don't hash to the same slot";
  public static final String INTERNAL = "ERR internal error";
  public static final String TOO_LARGE =
      "ERR the command is too large for the memory of this node or of another member";

  public static final String OVERLOADED =
      "OOM command not allowed when waiting commands use an eighth of this node's memory";

  public static final String TRANSACTIONS_FULL =
      "OOM command not allowed when queued commands and watched keys would exceed their quarter of"
          + " this node's memory"
          + KeptMemory.OR_ALL;

  public static final String BLOCKED_FULL =
      "OOM command not allowed when blocked clients would exceed 9/32 of this node's memory"
          + KeptMemory.OR_ALL;

  public static final String NO_REPLY_MEMORY =
      "ERR the command was executed, but other replies use the memory that its reply needs";

  private static final byte[] NO_REPLY_MEMORY_BYTES =
      RedisText.ascii("-" + NO_REPLY_MEMORY + "\r\n");

  private ErrorReplies() {}

  /** {@link #NO_REPLY_MEMORY} as a reply. The caller must not change it. */
  public static byte[] noReplyMemory() {
    return NO_REPLY_MEMORY_BYTES;
  }

  /** The error for a write in slices whose leader has changed between two of them. */
  public static String interrupted(CommandSpec write) {
    return write.id() == SlicedDrop.DROPINDEX ? SlicedDrop.INTERRUPTED : INTERRUPTED;
  }

  public static String needsVersion(CommandSpec spec) {
    return "ERR "
        + spec.name()
        + " works when all nodes of the cluster run this release; INFO raft has the version that the"
        + " cluster has reached";
  }

  public static String frozen(Moment at, CommandSpec spec) {
    String where =
        at instanceof Moment.Resolved resolved
            ? "@" + resolved.revision() + " (" + Timeline.iso(resolved.millis()) + ")"
            : "a time that slides along";
    String wish =
        spec.isWrite()
            ? "write"
            : spec.action() instanceof ChangeMembers
                ? "change the members"
                : spec.action() instanceof InTransaction ? "begin a transaction" : "wait";
    return "ASOF connection is frozen at " + where + "; CLIENT ASOF OFF to " + wish;
  }

  public static String future(long revision, long reached) {
    return "FUTURE @" + revision + " does not exist yet: this node is at @" + reached;
  }

  public static String futureTime(long millis, long clockMillis) {
    return "FUTURE "
        + Timeline.iso(millis)
        + " has not come yet: it is "
        + Timeline.iso(clockMillis);
  }

  public static String moved(int slot, Member leader) {
    return "MOVED " + slot + " " + leader.host() + ":" + leader.redirectPort();
  }
}
