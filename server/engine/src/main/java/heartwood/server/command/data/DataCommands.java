package heartwood.server.command.data;

import heartwood.server.command.BlockedRetry;
import heartwood.server.command.CommandAction.Once;
import heartwood.server.command.CommandAction.ReadPast;
import heartwood.server.command.CommandTable;
import heartwood.server.command.acl.UserWrites;
import heartwood.server.command.data.dump.DumpCommands;
import heartwood.server.command.data.generic.DatabaseCommands;
import heartwood.server.command.data.generic.ExpiryCommands;
import heartwood.server.command.data.generic.KeyCommands;
import heartwood.server.command.data.generic.ObjectCommands;
import heartwood.server.command.data.generic.ScanCommands;
import heartwood.server.command.data.geo.GeoCommands;
import heartwood.server.command.data.hash.HashCommands;
import heartwood.server.command.data.hash.HashExpiryCommands;
import heartwood.server.command.data.history.HistoryCommand;
import heartwood.server.command.data.history.PinCommands;
import heartwood.server.command.data.history.PurgeCommand;
import heartwood.server.command.data.history.RewindCommand;
import heartwood.server.command.data.history.TimelineCommands;
import heartwood.server.command.data.hyperloglog.HyperLogLogCommands;
import heartwood.server.command.data.importing.ImportCommands;
import heartwood.server.command.data.list.BlockingListCommands;
import heartwood.server.command.data.list.ListCommands;
import heartwood.server.command.data.set.SetCommands;
import heartwood.server.command.data.sort.SortCommands;
import heartwood.server.command.data.stream.StreamCommands;
import heartwood.server.command.data.string.BitCommands;
import heartwood.server.command.data.string.CounterCommands;
import heartwood.server.command.data.string.LcsCommand;
import heartwood.server.command.data.string.StringCommands;
import heartwood.server.command.data.string.StringRangeCommands;
import heartwood.server.command.data.zset.BlockingSortedSetCommands;
import heartwood.server.command.data.zset.SortedSetCommands;
import heartwood.server.command.script.ScriptCommands;
import heartwood.server.command.settings.SharedSetting;
import heartwood.server.command.tracking.AttributedCommands;
import heartwood.server.command.transaction.TransactionCommands;

/** Registers all commands that work on keys, and the scripts and transactions that call them. */
public final class DataCommands {
  private DataCommands() {}

  public static void register(CommandTable table) {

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
    StringCommands.register(table);
    CounterCommands.register(table);
    StringRangeCommands.register(table);
    LcsCommand.register(table);
    BitCommands.register(table);
    HashCommands.register(table);
    HashExpiryCommands.register(table);
    ListCommands.register(table);
    BlockingListCommands.register(table);
    BlockedRetry.register(table);
    SetCommands.register(table);
    SortedSetCommands.register(table);
    BlockingSortedSetCommands.register(table);
    GeoCommands.register(table);
    HyperLogLogCommands.register(table);
    StreamCommands.register(table);
    HistoryCommand.register(table);
    TimelineCommands.register(table);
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
