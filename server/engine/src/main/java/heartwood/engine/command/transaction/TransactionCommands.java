package heartwood.engine.command.transaction;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandAction.InTransaction;
import heartwood.engine.command.CommandAction.Read;
import heartwood.engine.command.CommandAction.Write;
import heartwood.engine.command.CommandCall;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.KeyspaceCommand;
import heartwood.engine.command.RollbackException;
import heartwood.engine.command.RollbackOnError;
import heartwood.engine.command.script.ScriptMentions;
import heartwood.engine.history.KeyWatch;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.Rights.Place;
import heartwood.resp.ReplySink;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/**
 * The commands of transactions, and the internal ones that do their work on the keyspace.
 *
 * @param run a transaction that may add data
 * @param runFreeing a transaction that writes and adds no data, so a full disk does not refuse it
 * @param runReading a transaction that only reads, and so needs no entry in the log
 * @param versions replies with the mark of each key, for WATCH
 */
public record TransactionCommands(
    CommandSpec run, CommandSpec runFreeing, CommandSpec runReading, CommandSpec versions) {

  public static void register(CommandTable table) {
    for (InTransaction.Step step : InTransaction.Step.values()) {
      table.register(step.command, new InTransaction(step));
    }
    KeyspaceCommand run = (args, keyspace, reply) -> run(table, args, keyspace, reply);
    CarriedCommands queued = (request, visitor) -> forEach(table, request, visitor);
    table.register(InternalCommand.EXEC_ADDING, new Write(run), queued);
    table.register(InternalCommand.EXEC_FREEING, new Write(run), queued);
    table.register(InternalCommand.EXEC_READING, new Read(run), queued);
    table.register(InternalCommand.WATCH_VERSIONS, new Read(TransactionCommands::versions));
  }

  public static TransactionCommands of(CommandTable table) {
    return new TransactionCommands(
        table.get(InternalCommand.EXEC_ADDING),
        table.get(InternalCommand.EXEC_FREEING),
        table.get(InternalCommand.EXEC_READING),
        table.get(InternalCommand.WATCH_VERSIONS));
  }

  private static void run(
      CommandTable table, Arguments request, Keyspace keyspace, ReplySink reply) {
    if (!TransactionRequest.allWatched(
        request, each -> new KeyWatch(keyspace, each.database(), each.key()).holds(each.mark()))) {
      reply.nullArray();
      return;
    }
    reply.array(request.count() - TransactionRequest.FIRST_COMMAND);
    boolean onlyReads = false; // Found out at the first failure.
    for (int i = TransactionRequest.FIRST_COMMAND; i < request.count(); i++) {
      Arguments arguments = new Arguments(); // The listener for calls keeps it.
      ByteBuffer head = request.slice(i);
      int id = Short.toUnsignedInt(head.getShort());
      int database = Short.toUnsignedInt(head.getShort());
      int offset = request.offset(i) + TransactionRequest.COMMAND_HEAD_BYTES;
      arguments.decode(request.array(), offset);
      CommandSpec spec = table.requireId(id);
      try {
        CommandCall.inner(spec, arguments, database, Place.MULTI, keyspace, reply);
      } catch (RollbackException e) {
        // A transaction that only reads is in the log if it has a token, or asks PUBSUB.
        onlyReads = onlyReads || !hasEffects(table, request);
        if (!onlyReads) {
          forEach(table, request, (each, its, db) -> ScriptMentions.keepText(each, its, keyspace));
          throw new RollbackException(RollbackOnError.execError(spec, e.reply()));
        }
        reply.error(e.reply());
      }
    }
  }

  private static boolean hasEffects(CommandTable table, Arguments request) {
    return IntStream.range(TransactionRequest.FIRST_COMMAND, request.count())
        .anyMatch(i -> table.requireId(request.slice(i).getChar()).writesOrPublishes());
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
      reply.integer(new KeyWatch(keyspace, args.bytes(i)).mark());
    }
  }
}
