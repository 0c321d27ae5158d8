package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.WaitCommand;
import heartwood.engine.command.acl.Logins;
import heartwood.server.config.ConfigException;
import heartwood.server.config.LiveConfig;
import java.util.ArrayList;
import java.util.List;

/** What clients say about their connections, for a rig that has a dispatcher and no node. */
public final class ConnectionFamilies {
  /** The one that logs in the user default. */
  public static final String PASSWORD = "secret";

  private ConnectionFamilies() {}

  /** Returns the configuration that the commands use. */
  public static LiveConfig register(CommandTable table, Logins logins, String... flags) {
    List<String> all = new ArrayList<>(List.of("--requirepass", PASSWORD));
    all.addAll(List.of(flags));
    try {
      NodeServices ports = new FakeNode(logins, all.toArray(String[]::new)).ports;
      new ConnectionCommands(ports).register(table);
      new ClientCommands(ports).register(table);
      new AclCommands(table, ports).register();
      new ConfigCommands(ports).register(table);
      WaitCommand.register(table);
      return ports.config();
    } catch (ConfigException e) {
      throw new IllegalStateException(e);
    }
  }
}
