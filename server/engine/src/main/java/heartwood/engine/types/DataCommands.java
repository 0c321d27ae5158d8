package heartwood.engine.types;

import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CommandAction.Once;
import heartwood.engine.command.CommandAction.ReadPast;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.acl.UserWrites;
import heartwood.engine.command.data.DataType;
import heartwood.engine.command.data.dump.DumpCommands;
import heartwood.engine.command.data.generic.DatabaseCommands;
import heartwood.engine.command.data.generic.ExpiryCommands;
import heartwood.engine.command.data.generic.KeyCommands;
import heartwood.engine.command.data.generic.ObjectCommands;
import heartwood.engine.command.data.generic.ScanCommands;
import heartwood.engine.command.data.history.HistoryCommand;
import heartwood.engine.command.data.history.PinCommands;
import heartwood.engine.command.data.history.PurgeCommand;
import heartwood.engine.command.data.history.RevisionCommands;
import heartwood.engine.command.data.history.RewindCommand;
import heartwood.engine.command.data.history.ShowCommand;
import heartwood.engine.command.data.history.TimelineCommands;
import heartwood.engine.command.data.importing.ImportCommands;
import heartwood.engine.command.script.ScriptCommands;
import heartwood.engine.command.settings.SharedSetting;
import heartwood.engine.command.tracking.AttributedCommands;
import heartwood.engine.command.transaction.TransactionCommands;
import heartwood.engine.search.command.SearchCommands;
import heartwood.engine.types.mixed.SortCommands;
import heartwood.engine.types.mixed.SortedSetAlgebraCommands;
import heartwood.engine.types.string.hyperloglog.HyperLogLogCommands;
import heartwood.engine.types.zset.geo.GeoCommands;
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
