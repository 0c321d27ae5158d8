package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.command.once.OnceExecutor;
import heartwood.engine.command.once.OnceTokens;
import heartwood.engine.history.Pins;
import heartwood.engine.history.TimeGaps;
import heartwood.engine.keyspace.ClockOffset;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.VersionedStore;
import java.util.List;

/**
 * Prepares a state for an earlier log time. Confined to one thread.
 *
 * <p>It removes what must not outlive the old time. Only then does one transaction ({@link
 * StampReset}) change the time, so the state is valid wherever a run is interrupted. The state ends
 * up ahead of the log, so nodes that join get a snapshot.
 */
final class TimeReset {
  private final RestoredState state;
  private final VersionedStore store;
  private final List<String> report;

  /**
   * @param report receives lines for the user
   */
  TimeReset(RestoredState state, List<String> report) {
    this.state = state;
    this.store = state.store();
    this.report = report;
  }

  /**
   * @throws UnusableDirectoryException if log time is not ahead
   */
  static String plan(long stampMillis) {
    long nowMillis = System.currentTimeMillis();
    if (stampMillis <= nowMillis) {
      throw new UnusableDirectoryException(notAhead(stampMillis, nowMillis));
    }
    return String.format(
        "Log time goes back from %s to this machine's clock, %s. All history and all pins are dropped. Expired keys do not return.",
        Timeline.iso(stampMillis), Timeline.iso(nowMillis));
  }

  private static String notAhead(long stampMillis, long nowMillis) {
    return String.format(
        "No time to reset: log time, %s, is not ahead of this machine's clock, %s.",
        Timeline.iso(stampMillis), Timeline.iso(nowMillis));
  }

  /** Returns false, and changes nothing, if log time is not ahead. */
  boolean tryPrepare(long nowMillis) {
    if (store.applied().stamp() <= nowMillis) {
      report.add(notAhead(store.applied().stamp(), nowMillis));
      return false;
    }
    state.sweep(); // A key that has expired but is still stored would come back.
    while (Jobs.hasAbandoned(store.read(), Long.MAX_VALUE)) {
      state.write(keyspace -> Jobs.sweep(keyspace.command().writes(), Long.MAX_VALUE));
    }
    state.write(this::dropPins);
    state.write(
        keyspace -> {
          lowerTokenFloor(keyspace, nowMillis);
          keyspace.participants().scriptClock().clear();
          TimeGaps.clear(keyspace);
          if (keyspace.clock().offset().millis() > 0) {
            ClockOffset.set(keyspace, 0);
          }
        });
    store.raiseHorizon(Long.MAX_VALUE);
    state.sweep(); // The authors of the dropped history expire in the old time, so sweep them now.
    report.addAll(new FutureTimestamps(store, nowMillis).find());
    return true;
  }

  private void dropPins(Keyspace keyspace) {
    Pins pins = new Pins(keyspace);
    pins.removeExpired();
    for (Pins.Pin pin : pins.all()) {
      pins.remove(pin.name());
      report.add("The pin #" + pin.name() + " was dropped.");
    }
  }

  /**
   * Lowers the time below which ONCE refuses tokens. It stays above every token that a client with
   * a correct clock can have used.
   */
  private void lowerTokenFloor(Keyspace keyspace, long nowMillis) {
    long floorMillis =
        Math.min(
            OnceTokens.highestFloorMillis(keyspace), nowMillis + OnceExecutor.MAX_AHEAD_MILLIS);
    OnceTokens.resetFloor(keyspace, floorMillis);
    report.add(
        "ONCE refuses tokens from before "
            + Timeline.iso(floorMillis)
            + ". Later tokens that stay stored: "
            + OnceTokens.count(keyspace.reads()));
  }
}
