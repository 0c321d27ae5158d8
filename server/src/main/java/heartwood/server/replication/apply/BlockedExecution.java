package heartwood.server.replication.apply;

import static java.util.Objects.requireNonNull;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.BlockingRequest;
import heartwood.server.command.KeyspaceCommand;
import heartwood.server.command.SilentSink;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.replication.BatchReplies;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import heartwood.server.replication.CurrentState;
import heartwood.server.replication.read.Reads;
import org.jspecify.annotations.Nullable;

/**
 * Checks blocking commands against the current state, without a log entry. Confined to the apply
 * thread.
 */
public final class BlockedExecution {
  private final CurrentState state;
  private final Reads reads;
  private final BatchReplies replies;
  private final Arguments arguments = new Arguments();
  private final ReplySink silent = new SilentSink();

  BlockedExecution(CurrentState state, Reads reads, BatchReplies replies) {
    this.state = state;
    this.reads = reads;
    this.replies = replies;
  }

  /**
   * Whether the blocking command in a batch would do something now.
   *
   * @param isFirst whether its client has just sent it
   * @param clockMillis the time of the next entry, if that is later than the log's
   */
  public boolean isReady(CommandBatch blocked, boolean isFirst, long clockMillis) {
    if (!state.isInitialized()) {
      return false;
    }
    boolean[] isReady = {false};
    lookAt(
        blocked,
        clockMillis,
        (args, keyspace, reply) ->
            isReady[0] =
                BlockedRetry.isReady(
                    blocked.spec(0), args, keyspace.databases().selected(), keyspace, isFirst));
    return isReady[0];
  }

  /** Runs something on the current state with the arguments of a blocking command. */
  private void lookAt(CommandBatch blocked, long clockMillis, KeyspaceCommand look) {
    byte[] bytes = blocked.commandBytesOf(0);
    int offset = blocked.sideOffset(0);
    arguments.decode(bytes, CommandHeader.argumentsOffset(bytes, offset));
    state
        .executor()
        .read(
            look,
            arguments,
            CommandHeader.database(bytes, offset),
            state.store().read(),
            new CommandContext(
                state.stampMillis(),
                0,
                state.revision(),
                Math.max(state.stampMillis(), clockMillis)),
            silent);
  }

  /**
   * Answers a blocking read if a reply is available now, and returns null. Otherwise returns the
   * batch with which the client keeps waiting.
   *
   * @param isFirst whether its client has just sent it
   */
  public @Nullable CommandBatch readBlocked(CommandBatch blocked, boolean isFirst) {
    if (isReady(blocked, isFirst, state.stampMillis())) {
      reads.executeOne(blocked, 0);
      replies.flush();
      return null;
    }
    if (!isFirst || !state.isInitialized()) {
      return blocked;
    }
    CommandBatch[] begun = {blocked};
    lookAt(
        blocked,
        state.stampMillis(),
        (args, keyspace, reply) -> {
          BlockingRequest asked = requireNonNull(blocked.spec(0).blocking()).read(args);
          if (asked != null && asked.beginning() != null) {
            begun[0] = blocked.withRead(asked.beginning().resolve(args, keyspace));
          }
        });
    return begun[0];
  }
}
