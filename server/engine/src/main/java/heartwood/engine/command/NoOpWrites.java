package heartwood.engine.command;

import heartwood.engine.command.spec.AsciiWords;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.engine.keyspace.limit.LongReadException;
import heartwood.engine.keyspace.limit.StoppedWriteException;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import heartwood.storage.ReadTxn;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Decides whether a write would change nothing, so that it needs no log entry. Stateless.
 *
 * <p>There is no second description of what commands do. A dry run executes the command's own code
 * on a read transaction, and stops it at its first change or notification. The one change that it
 * leaves out is the refresh of a stream's consumer within a second.
 */
public final class NoOpWrites {
  /**
   * The commands that often change nothing. A listed command must not use randomness to decide
   * whether it writes. If a later timestamp may change its result, it must tell {@code
   * CommandClock.dependOn}. If it may read many rows, it must count them in its {@code ReadBudget}.
   */
  private static final Set<String> LISTED =
      Set.of(
          """
          del unlink persist expire pexpire expireat pexpireat
          getdel getex delex delifeq setnx msetnx bitfield pfadd hsetnx hdel
          lpop rpop lmpop lmove rpoplpush lpushx rpushx lrem ltrim
          sadd srem smove spop zadd zrem zpopmin zpopmax zmpop
          zremrangebyscore zremrangebyrank zremrangebylex
          xreadgroup xautoclaim xack script|load"""
              .split("\\s"));

  private static final List<String> SET_CONDITIONS = List.of("nx", "xx", "ifeq", "ifne");

  /** A longer request is logged, because two dry runs would cost more than they can save. */
  private static final int MAX_ARGUMENTS = 256;

  private static final int MAX_BYTES = 16 << 10;

  private NoOpWrites() {}

  /** Selects the requests of a command that are worth a dry run. */
  static Predicate<Request> candidatesOf(String name) {
    if (name.equals("set")) {
      return request -> isConditionalSet(request) && isCandidate(request);
    }
    return LISTED.contains(name) ? NoOpWrites::isCandidate : request -> false;
  }

  private static boolean isCandidate(Request request) {
    return request.count() <= MAX_ARGUMENTS
        && OnceRequest.tokenOf(request) == null // The token is a change.
        && Arguments.maxEncodedBytes(request) <= MAX_BYTES;
  }

  private static boolean isConditionalSet(Request request) {
    boolean hasCondition = false;
    for (int i = 3; i < request.count(); i++) {
      if (AsciiWords.equal(request, i, "get")) {
        return false;
      }
      for (int word = 0; word < SET_CONDITIONS.size(); word++) {
        hasCondition |= AsciiWords.equal(request, i, SET_CONDITIONS.get(word));
      }
    }
    return hasCondition;
  }

  /**
   * Replies to a {@linkplain CommandSpec#mayBeNoOp candidate} if an entry would give it that reply,
   * and would change nothing. Otherwise returns false, and the caller must drop the reply. A
   * command that fails is left to its entry too, which reports the failure.
   *
   * @param context its clock is the timestamp that an entry would get now
   * @throws LongReadException if the command reads more rows than the keyspace's budget allows
   */
  public static boolean tryRun(
      CommandSpec spec,
      Arguments args,
      int database,
      KeyspaceLifecycle lifecycle,
      ReadTxn rows,
      CommandContext context,
      ReplySink reply) {
    Keyspace keyspace = lifecycle.keyspace();
    if (keyspace.participants().importMode().isOn() || !context.rights().allows(args)) {
      return false;
    }
    boolean[] hasSucceeded = {false};
    KeyspaceCommand command =
        (same, ofCommand, sink) -> {
          spec.keyspaceCommand().run(same, ofCommand, sink);
          hasSucceeded[0] = true;
        };
    lifecycle.beginDryRun(rows, context);
    keyspace.meter().watchLargeRead(NoOpWrites::stop);
    try {
      lifecycle.beginMetering();
      CommandCall.run(command, args, database, Place.TOPLEVEL, keyspace, reply);
    } catch (StoppedWriteException | DiscardException e) {
      return false;
    } finally {
      keyspace.meter().watchLargeRead(null);
      lifecycle.endDryRun();
    }
    // Only the log moves time. A result that the clock has outdated needs an entry.
    return hasSucceeded[0] && keyspace.clock().soonestExpiryMet() > context.clockMillis();
  }

  private static void stop() {
    throw new StoppedWriteException();
  }
}
