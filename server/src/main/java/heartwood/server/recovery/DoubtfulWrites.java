package heartwood.server.recovery;

import heartwood.server.command.Arguments;
import heartwood.server.command.BlockedRetry;
import heartwood.server.command.CarriedCommands;
import heartwood.server.command.CommandSpec;
import heartwood.server.command.CommandTable;
import heartwood.server.command.InternalCommand;
import heartwood.server.command.spec.AclCategory;
import heartwood.server.command.spec.CommandTrait;
import heartwood.server.command.spec.KeyPositions;
import heartwood.server.command.transaction.TransactionRequest;
import heartwood.server.keyspace.KeyLayout;
import heartwood.server.keyspace.KeyspaceRepair;
import heartwood.server.keyspace.LostRows;
import heartwood.server.replication.apply.Replay;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Finds the commands that may act differently in a replay, because data is lost. All keys that such
 * a command names or looks up are in doubt, and so are the later commands that use them. Confined
 * to one thread.
 */
final class DoubtfulWrites implements Replay.Observer {
  private final CommandTable table = ReplayCommands.table();
  private final LostRows lost;
  private final SalvageReport report;

  /** The databases and keys of the present command. */
  private final List<Map.Entry<Integer, byte[]>> keys = new ArrayList<>();

  private boolean isDoubtful;
  private boolean hasScript;
  private boolean doubtsAll;

  DoubtfulWrites(LostRows lost, SalvageReport report) {
    this.lost = lost;
    this.report = report;
    doubtsAll = KeyspaceRepair.affectsAllCommands(lost);
  }

  /** A lost entry may have written any key. */
  void onLostEntries() {
    doubtsAll = true;
  }

  @Override
  public void onLookup(int database, byte[] key, byte[] rawKey) {
    keys.add(Map.entry(database, key.clone()));
    isDoubtful |= lost.covers(rawKey);
  }

  @Override
  public void onWideRead() {
    isDoubtful = true;
  }

  @Override
  public void onCommandEnd(CommandSpec spec, Arguments arguments, int database) {
    addNamedKeys(spec, arguments, database);
    if (doubtsAll || isDoubtful || keys.stream().anyMatch(key -> report.names(key.getValue()))) {
      keys.forEach(key -> report.onDoubtfulKey(key.getKey(), key.getValue()));
      if (hasScript) {
        report.onOtherLoss(
            "Scripts may have read lost data. Keys that they used without declaring them may be wrong, and cannot be named.");
      }
    }
    keys.clear();
    isDoubtful = false;
    hasScript = false;
  }

  private void addNamedKeys(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried = spec.carried();
    if (BlockedRetry.is(spec) && !BlockedRetry.isFence(arguments)) {
      carried = BlockedRetry.carried(table);
    }
    if (carried != null) {
      // WATCH compares revisions, which shift when fewer keys expire.
      isDoubtful |= spec.name().equals("exec") && TransactionRequest.watchesKeys(arguments);
      carried.forEach(arguments, this::addNamedKeys);
      return;
    }
    KeyPositions positions = new KeyPositions();
    spec.findKeys(arguments, positions);
    for (int i = 0; i < positions.count(); i++) {
      byte[] key = arguments.bytes(positions.position(i));
      keys.add(Map.entry(database, key));
    }
    hasScript |= spec.has(CommandTrait.RUNS_SCRIPT);
    isDoubtful |= spec.isIn(AclCategory.HISTORY);
    boolean mayDiffer =
        spec.name().equals("rewind")
            || spec.id() == InternalCommand.DROP_SLICE.id()
            || (spec.has(CommandTrait.WRITES_ALL_KEYS) && lost.mayInclude(KeyLayout.USER));
    if (mayDiffer && positions.count() == 0) {
      report.onAllInDoubt(
          "the log has a " + spec.name().toUpperCase(Locale.ROOT) + " that may need lost data");
    }
  }
}
