package heartwood.server.local;

import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import java.util.function.BooleanSupplier;

/** RAFT DEFRAG: begins to give this node's free pages back to its disk. Stateless. */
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
}
