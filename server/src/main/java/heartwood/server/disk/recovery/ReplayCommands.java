package heartwood.server.disk.recovery;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.pubsub.PubSubCommands;
import heartwood.engine.pubsub.SubscriberRegistry;
import heartwood.engine.types.DataCommands;
import java.util.Comparator;

/** The command table outside a node: for a replay, or to check ACL rules. Stateless. */
public final class ReplayCommands {
  private ReplayCommands() {}

  /**
   * Commands about connections and the node never run here. They are in the table all the same: a
   * script that calls one must get the error that it got on the node, because it may store it.
   */
  public static CommandTable table() {
    CommandTable table = new CommandTable();
    DataCommands.register(table);
    PubSubCommands.register(table, new SubscriberRegistry());
    WaitCommand.register(table); // Scripts may call these.
    table.describedNames().stream()
        .sorted(Comparator.reverseOrder()) // A subcommand first, because it adds its container.
        .forEachOrdered(
            name -> {
              if (table.named(name) == null) {
                table.connection(
                    name,
                    (args, connection, reply) -> {
                      throw new IllegalStateException(name + " cannot run in a replay");
                    });
              }
            });
    return table;
  }
}
