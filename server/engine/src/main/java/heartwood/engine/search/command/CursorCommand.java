package heartwood.engine.search.command;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandException;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.keyspace.Keyspace;
import heartwood.resp.ReplySink;
import heartwood.resp.Request;
import org.jspecify.annotations.Nullable;

/** A read that may use {@link Cursors}. Only a client's own read of the present gets them. */
public interface CursorCommand extends KeyspaceCommand {
  /** Whether a request must run at the leader, where every connection finds the same cursors. */
  static boolean needsLeader(CommandSpec spec, Request request) {
    return spec.isRead()
        && spec.keyspaceCommand() instanceof CursorCommand command
        && command.mayUseCursor(request);
  }

  /**
   * Must precede the use of cursors. It moves the read to a reader thread, because other threads
   * may drop a finished reply and run the read again.
   */
  static Cursors require(@Nullable Cursors cursors, Keyspace keyspace) {
    if (cursors == null) {
      throw new CommandException(
          "ERR a cursor cannot be used in a script, a transaction or a read of the past");
    }
    keyspace.budget().requireShort(Long.MAX_VALUE);
    return cursors;
  }

  default boolean mayUseCursor(Request request) {
    return true;
  }

  void run(Arguments args, Keyspace keyspace, @Nullable Cursors cursors, ReplySink reply);

  @Override
  default void run(Arguments args, Keyspace keyspace, ReplySink reply) {
    run(args, keyspace, null, reply);
  }

  default KeyspaceCommand with(Cursors cursors) {
    return (args, keyspace, reply) -> run(args, keyspace, cursors, reply);
  }
}
