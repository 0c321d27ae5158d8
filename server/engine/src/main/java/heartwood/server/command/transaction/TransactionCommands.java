package heartwood.server.command.transaction;

import heartwood.resp.ReplySink;
import heartwood.server.command.Arguments;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandAction.InTransaction;
import heartwood.server.command.CommandAction.Read;
import heartwood.server.command.CommandAction.Write;
import heartwood.server.command.CommandCall;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.KeyspaceCommand;
import heartwood.server.command.spec.CommandFlag;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.keyspace.Rights.Place;
import java.nio.ByteBuffer;
import java.util.EnumSet;

/**
 * The commands of transactions, and the internal ones that do their work on the keyspace.
 *
 * @param run a transaction that may add data
 * @param runFreeing a transaction that writes and adds no data, so a full disk does not refuse it
 * @param runReading a transaction that only reads, and so needs no entry in the log
 * @param versions replies with the revision that wrote each key last, for WATCH
 */
public record TransactionCommands(
    CommandSpec run, CommandSpec runFreeing, CommandSpec runReading, CommandSpec versions) {
  private static final int RUN = 1160;
  private static final int RUN_FREEING = 1161;
  private static final int RUN_READING = 1162;
  private static final int VERSIONS = 1163;

  public static void register(CommandTable table) {
    for (InTransaction.Step step : InTransaction.Step.values()) {
      table.transaction(step);
    }
    KeyspaceCommand run = (args, keyspace, reply) -> run(table, args, keyspace, reply);
    CarriedCommands queued = (request, visitor) -> forEach(table, request, visitor);
    EnumSet<CommandFlag> writes = EnumSet.of(CommandFlag.WRITE, CommandFlag.SKIP_SLOWLOG);
    EnumSet<CommandFlag> adds =
        EnumSet.of(CommandFlag.WRITE, CommandFlag.DENYOOM, CommandFlag.SKIP_SLOWLOG);
    EnumSet<CommandFlag> reads = EnumSet.of(CommandFlag.READONLY, CommandFlag.SKIP_SLOWLOG);
    table.internal(RUN, 1, "exec", adds, new Write(run), queued);
    table.internal(RUN_FREEING, 1, "exec", writes, new Write(run), queued);
    table.internal(RUN_READING, 1, "exec", reads, new Read(run), queued);
    table.internal(VERSIONS, 1, "watch", reads, new Read(TransactionCommands::versions));
  }

  /** The internal commands of a table. */
  public static TransactionCommands of(CommandTable table) {
    return new TransactionCommands(
        table.requireId(RUN),
        table.requireId(RUN_FREEING),
        table.requireId(RUN_READING),
        table.requireId(VERSIONS));
  }

  private static void run(
      CommandTable table, Arguments request, Keyspace keyspace, ReplySink reply) {
    for (WatchedKey watched : TransactionRequest.watched(request)) {
      if (keyspace.find(watched.database(), watched.key()).version() != watched.revision()) {
        reply.nullArray();
        return;
      }
    }
    reply.array(request.count() - TransactionRequest.FIRST_COMMAND);
    for (int i = TransactionRequest.FIRST_COMMAND; i < request.count(); i++) {
      Arguments arguments = new Arguments(); // The listener for calls keeps it.
      ByteBuffer head = request.slice(i);
      int id = Short.toUnsignedInt(head.getShort());
      int database = Short.toUnsignedInt(head.getShort());
      int offset = request.offset(i) + TransactionRequest.COMMAND_HEAD_BYTES;
      arguments.decode(request.array(), offset);
      CommandCall.inner(table.requireId(id), arguments, database, Place.MULTI, keyspace, reply);
    }
  }

  private static void forEach(
      CommandTable table, Arguments request, CarriedCommands.Visitor visitor) {
    Arguments arguments = new Arguments();
    for (int i = TransactionRequest.FIRST_COMMAND; i < request.count(); i++) {
      ByteBuffer head = request.slice(i);
      CommandSpec spec = table.requireId(Short.toUnsignedInt(head.getShort()));
      arguments.decode(request.array(), request.offset(i) + TransactionRequest.COMMAND_HEAD_BYTES);
      visitor.command(spec, arguments, Short.toUnsignedInt(head.getShort()));
    }
  }

  private static void versions(Arguments args, Keyspace keyspace, ReplySink reply) {
    reply.array(args.count() - 1);
    for (int i = 1; i < args.count(); i++) {
      reply.integer(keyspace.find(args.bytes(i)).version());
    }
  }
}
