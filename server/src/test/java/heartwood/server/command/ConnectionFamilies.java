package heartwood.server.command;

import heartwood.engine.command.CommandTable;
import heartwood.engine.command.WaitCommand;
import heartwood.server.config.ConfigException;
import heartwood.server.config.LiveConfig;
import heartwood.server.dispatch.CommandEngine;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/** What clients say about their connections, for a rig that has a dispatcher and no node. */
public final class ConnectionFamilies {
  /** The one that logs in the user default. */
  public static final String PASSWORD = "secret";

  private ConnectionFamilies() {}

  /**
   * Returns the configuration that the commands use.
   *
   * @param clients the rig's connections, which it makes with that configuration
   */
  public static LiveConfig register(
      CommandTable table, CommandEngine engine, Supplier<ClientRegistry> clients, String... flags) {
    List<String> all = new ArrayList<>(List.of("--requirepass", PASSWORD));
    all.addAll(List.of(flags));
    try {
      FakeNode node = new FakeNode(engine, all.toArray(String[]::new));
      node.registry = clients;
      NodeServices ports = node.ports;
      new ControlCommands(ports).registerPauses(table);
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
