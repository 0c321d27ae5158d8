package heartwood.server.local;

import heartwood.server.command.CommandTable;
import heartwood.server.command.WaitCommand;
import heartwood.server.command.acl.Logins;
import heartwood.server.config.ConfigException;

/** What clients say about their connections, for a rig that has a dispatcher and no node. */
public final class ConnectionFamilies {
  /** The one that logs in the user default. */
  public static final String PASSWORD = "secret";

  private ConnectionFamilies() {}

  public static void register(CommandTable table, Logins logins) {
    try {
      NodeServices ports = new FakeNode(logins, new String[] {"--requirepass", PASSWORD}).ports;
      new ConnectionCommands(ports).register(table);
      new ClientCommands(ports).register(table);
      new AclCommands(table, ports).register();
      WaitCommand.register(table);
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }
}
