package heartwood.engine.command.once;

import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.once.OnceTokens.Use;
import heartwood.engine.history.PurgedSlots;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.OnceToken;
import heartwood.resp.ReplySink;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a logged command unless its token is known. The token commits in the command's revision, so
 * the state has either both or neither. Confined to the thread of its keyspace.
 */
public final class OnceExecutor {
  /** How far the time of a token may be ahead of the log's. */
  public static final long MAX_AHEAD_MILLIS = 60_000;

  /**
   * The replies of one entry are in memory together, and no budget covers them. Beyond this size,
   * only short ones are stored.
   */
  private static final int MAX_ENTRY_REPLIES_BYTES = 4 << 20;

  private static final int SHORT_REPLY_BYTES = 256;

  private static final String EXPIRED =
      "UNCERTAIN The token is older than once-retention: the command was not executed now, but may"
          + " have been before";
  private static final String AHEAD =
      "ERR the token's time is more than a minute ahead of the cluster's clock";
  private static final String REUSED = "ERR the token was already used for another command";
  private static final String FULL = "OOM command not allowed when once-max-tokens are stored";

  private long entryRepliesBytes;

  public void beginEntry() {
    entryRepliesBytes = 0;
  }

  /**
   * The command to run in place of one that has a token. If its revision is discarded, the token
   * stays unused.
   */
  public KeyspaceCommand guard(
      CommandSpec spec, KeyspaceCommand command, int user, OnceToken token) {
    return (args, keyspace, reply) -> {
      if (tryAnswer(keyspace, user, token, () -> UsedSlots.of(spec, args), reply)) {
        return;
      }
      ReplyRecorder recorder = new ReplyRecorder(reply, token.version());
      CommandCall.wrapped(command, args, keyspace, recorder);
      if (!mayBeTriedAgain(keyspace, recorder)) {
        OnceTokens.add(keyspace, user, token, fitting(recorder.recorded()));
      }
    };
  }

  /** After these errors, a client loads its script or gets its rights, and reuses the token. */
  private static boolean mayBeTriedAgain(Keyspace keyspace, ReplyRecorder reply) {
    return keyspace.writer().rows().writeCount() == 0
        && (reply.isError("NOSCRIPT") || reply.isError("NOPERM"));
  }

  /** Replies, unless the token is new and valid. */
  private static boolean tryAnswer(
      Keyspace keyspace, int user, OnceToken token, Supplier<Set<Integer>> slots, ReplySink reply) {
    if (token.timeMillis() < OnceTokens.floorMillis(keyspace)) {
      reply.error(EXPIRED);
      return true;
    }
    Use use = OnceTokens.find(keyspace, user, token);
    if (use != null) {
      boolean isPurged =
          slots.get().stream()
              .anyMatch(slot -> PurgedSlots.isPurgedAfter(keyspace.reads(), slot, use.revision()));
      repeat(use, isPurged ? null : use.reply(), token, reply);
    } else if (OnceTokens.mayBeDeleted(keyspace, token.timeMillis())) {
      reply.error(EXPIRED);
    } else if (token.timeMillis() > keyspace.context().stampMillis() + MAX_AHEAD_MILLIS) {
      reply.error(AHEAD);
    } else if (OnceTokens.isFull(keyspace)) {
      reply.error(FULL);
    } else {
      return false;
    }
    return true;
  }

  private static void repeat(Use use, byte @Nullable [] stored, OnceToken token, ReplySink reply) {
    if (use.fingerprint() != token.fingerprint()) {
      reply.error(REUSED);
    } else if (stored != null && StoredReply.isIn(stored, token.version())) {
      StoredReply.replay(stored, reply);
    } else {
      reply.error("EXECUTED @" + use.revision() + " The command ran, but its reply is not stored");
    }
  }

  /** Returns null if the entry has no memory left for the reply. */
  private byte @Nullable [] fitting(byte @Nullable [] reply) {
    if (reply == null || reply.length <= SHORT_REPLY_BYTES) {
      return reply;
    }
    entryRepliesBytes += reply.length;
    return entryRepliesBytes <= MAX_ENTRY_REPLIES_BYTES ? reply : null;
  }
}
