package heartwood.server.replication.apply;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.UnknownCommandException;
import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.raft.message.MalformedException;
import org.jspecify.annotations.Nullable;

/**
 * An entry that could not be applied. Other nodes and later starts may fail there too. It has no
 * keys or values, so it may be logged. Immutable.
 *
 * @param command the name of the command that was running, or "none"
 */
public record FailedEntry(long index, String command, String reason) {
  static FailedEntry of(long index, @Nullable CommandSpec command, Throwable failure) {
    // The message of an unexpected exception may quote a value.
    boolean isExpected =
        failure instanceof MalformedException
            || failure instanceof UnknownCommandException
            || failure instanceof HeapTooSmallException;
    return new FailedEntry(
        index,
        command == null ? "none" : command.name(),
        isExpected ? String.valueOf(failure.getMessage()) : failure.getClass().getSimpleName());
  }
}
