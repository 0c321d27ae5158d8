package heartwood.server.dispatch.client;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.HistoryRead;
import heartwood.engine.command.OnceRequest;
import heartwood.resp.Request;
import heartwood.resp.RespVersion;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandHeader;
import org.jspecify.annotations.Nullable;

/**
 * A command that was certainly not executed, with the settings that its client had when it sent it.
 * Immutable.
 *
 * @param past the command as a read of the past; null if it reads the present
 * @param isLostMessage whether it is a PUBLISH that may have run after all. It is not sent again,
 *     and only keeps the place of its reply among the returned commands
 */
public record UnexecutedCommand(
    CommandSpec spec,
    Request request,
    @Nullable HistoryRead past,
    int database,
    RespVersion version,
    boolean isSilent,
    boolean isLostMessage)
    implements Returned {
  public UnexecutedCommand(
      CommandSpec spec,
      Request request,
      @Nullable HistoryRead past,
      int database,
      RespVersion version,
      boolean isSilent) {
    this(spec, request, past, database, version, isSilent, false);
  }

  public UnexecutedCommand asLostMessage() {
    return new UnexecutedCommand(spec, request, past, database, version, isSilent, true);
  }

  /**
   * A command as it was encoded.
   *
   * @param bytes must not change afterwards
   */
  public static UnexecutedCommand command(
      CommandSpec spec, byte[] bytes, int offset, RespVersion version, boolean isSilent) {
    Arguments arguments = new Arguments();
    CommandHeader.decodeArguments(bytes, offset, arguments);
    int database = CommandHeader.database(bytes, offset);
    Request request = OnceRequest.of(CommandHeader.token(bytes, offset), arguments);
    return new UnexecutedCommand(spec, request, null, database, version, isSilent);
  }

  /** An operation of a batch. */
  public static UnexecutedCommand of(CommandBatch batch, int operation) {
    RespVersion version = batch.version(operation);
    boolean isSilent = batch.isSilent(operation);
    if (batch.isWrite(operation)) {
      int offset = batch.sideOffset(operation);
      return command(batch.spec(operation), batch.writeBytes(), offset, version, isSilent);
    }
    CommandSpec spec = batch.spec(operation);
    int offset = batch.commandOffset(operation);
    UnexecutedCommand read = command(spec, batch.sideBytes(), offset, version, isSilent);
    Request request = read.request();
    return batch.isPastRead(operation)
        ? new UnexecutedCommand(
            spec, request, batch.pastRead(operation, request), read.database(), version, isSilent)
        : read;
  }
}
