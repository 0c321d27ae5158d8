package heartwood.server.local;

import heartwood.server.command.CommandException;
import heartwood.server.command.CommandTable;
import heartwood.server.command.Errors;
import heartwood.server.command.Numbers;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** RAFT DEFRAG and RAFT ERASE, which rewrite this node's files in the background. Stateless. */
public final class DefragCommand {
  /** Begins the work of RAFT ERASE if need be, and returns its step. */
  @FunctionalInterface
  public interface Eraser {
    String advance(long index, boolean isForced, boolean takesOrphans);
  }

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
   * RAFT ERASE index [FORCE] [ORPHANS].
   *
   * @param orphans the ids whose purge the work is waiting for
   */
  public static void registerErase(
      CommandTable table, Eraser eraser, Supplier<List<String>> orphans) {
    table.connection(
        "raft|erase",
        (args, connection, reply) -> {
          boolean isForced = args.count() > 3 && args.is(3, "force");
          boolean takesOrphans = args.count() > 3 && args.is(args.count() - 1, "orphans");
          if (args.count() != 3 + (isForced ? 1 : 0) + (takesOrphans ? 1 : 0)) {
            throw Errors.syntax();
          }
          long index = Numbers.requireLong(args, 2);
          if (index < 1) {
            throw new CommandException("ERR value is out of range, must be positive");
          }
          String step = eraser.advance(index, isForced, takesOrphans);
          List<String> ids = takesOrphans ? orphans.get() : List.of();
          if (ids.isEmpty()) {
            reply.simpleString(step);
          } else {
            reply.array(ids.size());
            ids.forEach(reply::bulk);
          }
        });
  }
}
