package heartwood.server.local;

import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import java.util.function.BiFunction;
import java.util.function.BooleanSupplier;

/** RAFT DEFRAG and RAFT ERASE, which rewrite this node's files in the background. Stateless. */
public final class DefragCommand {
  private DefragCommand() {}

  /**
   * @param tryBegin begins the work in the background; false if it is running already
   */
  public static void register(CommandTable table, BooleanSupplier tryBegin) {
    table.connection(
        "raft|defrag",
        (args, connection, reply) -> {
          if (!tryBegin.getAsBoolean()) {
            throw new CommandException("ERR Background defragmentation already in progress");
          }
          reply.simpleString("Background defragmentation started");
        });
  }

  /**
   * RAFT ERASE index [FORCE].
   *
   * @param advance begins the work if need be, and returns its step
   */
  public static void registerErase(CommandTable table, BiFunction<Long, Boolean, String> advance) {
    table.connection(
        "raft|erase",
        (args, connection, reply) -> {
          boolean isForced = args.count() == 4 && args.is(3, "force");
          if (args.count() > 3 && !isForced) {
            throw Errors.syntax();
          }
          long index = Numbers.requireLong(args, 2);
          if (index < 1) {
            throw new CommandException("ERR value is out of range, must be positive");
          }
          reply.simpleString(advance.apply(index, isForced));
        });
  }
}
