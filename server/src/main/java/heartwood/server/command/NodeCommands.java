package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.Connection;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.acl.Logins;
import heartwood.server.config.LiveConfig;
import heartwood.server.report.SentinelView;
import java.time.Clock;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Registers the commands about connections, the node and the cluster. */
public final class NodeCommands {
  private NodeCommands() {}

  /**
   * Registers the commands of the port that answers like Redis Sentinel.
   *
   * @param node the node's parts, with the client registry of the Sentinel port
   * @param tryBeginFailover asks for another master, or returns false if that is in progress
   */
  public static void registerAtSentinel(
      CommandTable table, NodeServices node, SentinelView view, BooleanSupplier tryBeginFailover) {
    SentinelCommands sentinel = new SentinelCommands(node, view, tryBeginFailover);
    sentinel.register(table);
    new ConnectionCommands(node).registerWithoutData(table);
    new ClientCommands(node).registerWithoutData(table);
    new CommandCommands(table).register();
    InfoCommand.ofSentinel(node, sentinel).register(table);
    HelpCommands.register(table, "sentinel");
    HelpCommands.register(table, "client");
    HelpCommands.register(table, "command");
  }

  /** Registers PING, AUTH, ACL and the like, for a simulated node, which has no reports. */
  public static void registerLogins(
      CommandTable table, Logins logins, LiveConfig config, Clock clock, BooleanSupplier leads) {
    ClientRegistry unlisted =
        new ClientRegistry() {
          @Override
          public int count() {
            return 0;
          }

          @Override
          public void forEach(Consumer<Connection> consumer) {}

          @Override
          public ClientRegistry.Totals totals() {
            return ClientRegistry.Totals.NONE;
          }
        };
    new ConnectionCommands(logins, unlisted, leads).register(table);
    new AclCommands(table, logins, config, clock).register();
  }

  /** Registers all commands of the ports with data. */
  public static void register(CommandTable table, NodeServices node) {
    new ConnectionCommands(node).register(table);
    new ClientCommands(node).register(table);
    new CommandCommands(table).register();
    new InfoCommand(node).register(table);
    new ConfigCommands(node).register(table);
    new ServerCommands(node).register(table);
    new SaveCommands(node.exports()).register(table);
    WaitCommand.register(table);
    new SlowLogCommands(node.slowLog(), node.logins().users()).register(table);
    new LatencyCommands(node).register(table);
    new MemoryCommands(node).register(table);
    new HotKeysCommands(node).register(table);
    new ControlCommands(node).register(table);
    ScriptKill.register(table, node.controls().observer().incidents().scripts());
    new AclCommands(table, node).register();
    new ClusterCommands(node).register(table);
    new RaftCommands(node).register(table);
    HelpCommands.register(table);
  }
}
