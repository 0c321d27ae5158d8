package heartwood.engine.search.command;

import heartwood.engine.command.CommandTable;

/** Registers the FT commands. */
public final class SearchCommands {
  private SearchCommands() {}

  public static void register(CommandTable table) {
    IndexCommands.register(table);
    DropCommand.register(table);
    QueryCommands.register(table);
    AggregateCommand.register(table);
  }
}
