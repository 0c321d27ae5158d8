package heartwood.server.types;

import heartwood.server.command.BlockedRetry;
import heartwood.server.command.CommandAction.Once;
import heartwood.server.command.CommandAction.ReadPast;
import heartwood.server.command.CommandTable;
import heartwood.server.command.acl.UserWrites;
import heartwood.server.command.data.DataType;
import heartwood.server.command.data.dump.DumpCommands;
import heartwood.server.command.data.generic.DatabaseCommands;
import heartwood.server.command.data.generic.ExpiryCommands;
import heartwood.server.command.data.generic.KeyCommands;
import heartwood.server.command.data.generic.ObjectCommands;
import heartwood.server.command.data.generic.ScanCommands;
import heartwood.server.command.data.history.HistoryCommand;
import heartwood.server.command.data.history.PinCommands;
import heartwood.server.command.data.history.PurgeCommand;
import heartwood.server.command.data.history.RevisionCommands;
import heartwood.server.command.data.history.RewindCommand;
import heartwood.server.command.data.history.ShowCommand;
import heartwood.server.command.data.history.TimelineCommands;
import heartwood.server.command.data.importing.ImportCommands;
import heartwood.server.command.script.ScriptCommands;
import heartwood.server.command.settings.SharedSetting;
import heartwood.server.command.tracking.AttributedCommands;
import heartwood.server.command.transaction.TransactionCommands;
import heartwood.server.search.command.SearchCommands;
import heartwood.server.types.mixed.SortCommands;
import heartwood.server.types.mixed.SortedSetAlgebraCommands;
import heartwood.server.types.string.hyperloglog.HyperLogLogCommands;
import heartwood.server.types.zset.geo.GeoCommands;
import java.util.List;

/** Registers all commands that work on keys, and the scripts and transactions that call them. */
public final class DataCommands {
  private DataCommands() {}

  public static void register(CommandTable table) {
    register(table, DataTypes.ALL);
  }

  public static void register(CommandTable table, List<DataType> types) {
    table.register("at", new ReadPast(table));
    table.register("timeline|wait", new ReadPast(table));
    KeyCommands.register(table);
    DumpCommands.register(table);
    ImportCommands.register(table);
    ExpiryCommands.register(table);
    ScanCommands.register(table);
    SortCommands.register(table);
    DatabaseCommands.register(table);
    ObjectCommands.register(table);
    types.forEach(type -> type.registerCommands(table));
    BlockedRetry.register(table);
    SortedSetAlgebraCommands.register(table);
    GeoCommands.register(table);
    HyperLogLogCommands.register(table);
    SearchCommands.register(table);

    HistoryCommand.register(table);
    TimelineCommands.register(table);
    ShowCommand.register(table);
    RevisionCommands.register(table);
    PinCommands.register(table);
    PurgeCommand.register(table);
    RewindCommand.register(table);
    ScriptCommands.register(table);
    TransactionCommands.register(table);
    table.register("once", new Once(table));
    SharedSetting.register(table);
    UserWrites.register(table);
    AttributedCommands.register(table);
  }
}
