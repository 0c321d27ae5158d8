package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Errors;
import java.util.function.BooleanSupplier;

/** RAFT CONFIRMTIME: lets log time follow a jump of the clocks at once. Stateless. */
public final class ConfirmTimeCommand {
  private ConfirmTimeCommand() {}

  /**
   * @param tryConfirm returns false if no jump is held
   */
  public static void register(CommandTable table, BooleanSupplier tryConfirm) {
    table.connection(
        "raft|confirmtime",
        (args, connection, reply) -> {
          Errors.require(
              tryConfirm.getAsBoolean(), "ERR no clock jump is waiting for confirmation");
          reply.simpleString("OK");
        });
  }
}
