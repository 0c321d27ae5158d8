package heartwood.tests.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.engine.history.TimeGaps;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.simulation.SimNode;
import heartwood.simulation.Simulation;
import heartwood.storage.ReadTxn;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Sets all clocks a year ahead for some seconds, with two seeds in seven, and checks that no entry
 * gets that date. Only a cold start may follow it: one in which a process learns the clocks of a
 * majority before it hears of any process that knew the right date. Confined to the simulation.
 */
final class WrongDate {
  private static final long YEAR_MILLIS = TimeUnit.DAYS.toMillis(365);
  private static final long BEGIN_MICROS = 1_000_000;
  private static final long END_MICROS = 5_000_000;

  private final Simulation simulation;

  /** The processes that knew the right date, or have heard from one that did. */
  private final Set<KeyspaceProcess> informed = new HashSet<>();

  /** The only members. No run outlasts the ten minutes in which they accept any date. */
  private final Set<KeyspaceProcess> alone = new HashSet<>();

  private boolean hadColdStart;

  /** How far a script has moved all clocks. */
  private long shiftMillis;

  WrongDate(Simulation simulation) {
    this.simulation = simulation;
  }

  /** The wall clock of a node. */
  long clockMillis(SimNode node) {
    return node.clockMillis() + aheadMillis();
  }

  /** Moves all clocks, for a script whose seed has no wrong date of its own. */
  void shift(Duration step) {
    shiftMillis += step.toMillis();
  }

  long aheadMillis() {
    return hasBegun() && simulation.events().nowMicros() < END_MICROS ? YEAR_MILLIS : shiftMillis;
  }

  private boolean hasBegun() {
    return Math.floorMod(simulation.seed(), 7) < 2
        && simulation.events().nowMicros() >= BEGIN_MICROS;
  }

  /**
   * @param sender null if it has died since
   */
  void onHeard(KeyspaceProcess receiver, @Nullable KeyspaceProcess sender) {
    if (sender != null) {
      classify(sender);
      if (informed.contains(sender) && informed.add(receiver) && aheadMillis() > 0) {
        simulation.coverage().hit("wrong date: hold adopted");
      }
    }
    classify(receiver);
  }

  /** To be called whenever a process may have learned the clocks of a majority. */
  void classify(KeyspaceProcess process) {
    hadColdStart |= hasBegun() && !alone.isEmpty();
    if (aheadMillis() > 0 || !hasBegun()) {
      alone.remove(process);
      if (process.raft().core().configuration().members().size() == 1) {
        alone.add(process);
      }
    }
    if (informed.contains(process) || process.engine().logClock().establishedMillis() == 0) {
      return;
    }
    if (hasBegun()) {
      hadColdStart = true;
    } else {
      informed.add(process);
    }
  }

  /** Checks that an entry which has moved log time to the wrong date has aged no history. */
  void requireGap(ReadTxn state, long beforeMillis, long afterMillis) {
    if (beforeMillis > 0
        && afterMillis - beforeMillis > YEAR_MILLIS / 2
        && !HistorySettings.read(state).isOff()) {
      simulation.coverage().hit("wrong date: gap recorded");
      require(
          TimeGaps.read(state).before(afterMillis, TimeUnit.HOURS.toMillis(1)) < beforeMillis,
          () -> "the jump from " + beforeMillis + " to " + afterMillis + " is a gap");
    }
  }

  void onApplied(SimNode node, long stampMillis) {
    if (hasBegun() && !hadColdStart && alone.isEmpty()) {
      simulation.coverage().hit("wrong date: entry checked");
      require(
          stampMillis < node.clockMillis() + YEAR_MILLIS / 2,
          () -> node.id() + " applies no entry with the wrong date");
    }
  }
}
