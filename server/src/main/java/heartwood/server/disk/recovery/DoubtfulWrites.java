package heartwood.server.disk.recovery;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockedRetry;
import heartwood.engine.command.CarriedCommands;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.server.replication.apply.Replay;
import java.util.Locale;
import java.util.Set;

/**
 * Reports every key that a replay names or looks up as possibly wrong, once some data is lost.
 * Confined to one thread.
 *
 * <p>A command need not read lost data to act differently. A lost key changes how many revisions an
 * entry takes, and revisions seed the randomness of all later commands, and decide each WATCH.
 */
final class DoubtfulWrites implements Replay.Observer {
  /** Commands that change keys which they do not name. */
  private static final Set<String> WIDE_WRITES = Set.of("rewind", "ft.dropindex");

  private final CommandTable table = ReplayCommands.table();
  private final SalvageReport report;

  DoubtfulWrites(SalvageReport report) {
    this.report = report;
  }

  @Override
  public void onLookup(int database, byte[] key) {
    report.onDoubtfulKey(database, key.clone());
  }

  /**
   * Reports the keys in the arguments too, because the replay may refuse a command that once ran.
   */
  @Override
  public void onCommandEnd(CommandSpec spec, Arguments arguments, int database) {
    CarriedCommands carried =
        BlockedRetry.is(spec) && !BlockedRetry.isFence(arguments)
            ? BlockedRetry.carried(table)
            : spec.carried();
    if (carried != null) {
      carried.forEach(arguments, this::onCommandEnd);
    }
    if (spec.id() == InternalCommand.REWIND_BEGIN.id()) {
      doubtNamedKeys(SlicedRewind.rewindOf(arguments), database);
    }
    KeyPositions positions = new KeyPositions();
    spec.findKeys(arguments, positions);
    for (int i = 0; i < positions.count(); i++) {
      report.onDoubtfulKey(database, arguments.bytes(positions.position(i)));
    }
    if (positions.count() > 0 && (spec.name().equals("move") || spec.name().equals("copy"))) {
      doubtTarget(arguments, positions.position(positions.count() - 1));
    } else if (spec.has(CommandTrait.RUNS_SCRIPT)) {
      report.onOtherLoss(
          "Scripts were replayed. Keys that they used without declaring them may be wrong, and cannot all be named.");
    } else if (positions.count() == 0
        && (spec.has(CommandTrait.WRITES_ALL_KEYS) || WIDE_WRITES.contains(spec.name()))) {
      report.onAllInDoubt("the replayed log has a " + spec.name().toUpperCase(Locale.ROOT));
    }
  }

  /**
   * Reports the keys that a REWIND names. Its replay fails without the history, so a key that it
   * had restored is missing.
   */
  private void doubtNamedKeys(Arguments rewind, int database) {
    if (SlicedRewind.momentOfPages(rewind) == 0) {
      for (int i = 1; i < rewind.count() && !rewind.is(i, "to"); i++) {
        report.onDoubtfulKey(database, rewind.bytes(i));
      }
    }
  }

  /** In MOVE and COPY, a number after the last key is the database that gets this key. */
  private void doubtTarget(Arguments arguments, int lastKey) {
    for (int i = lastKey + 1; i < arguments.count(); i++) {
      String word = new String(arguments.bytes(i), ISO_8859_1);
      if (word.matches("[0-9]{1,2}")) {
        report.onDoubtfulKey(Integer.parseInt(word), arguments.bytes(lastKey));
      }
    }
  }
}
