package heartwood.server.disk.recovery;

import heartwood.engine.command.Timeline;
import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.storage.Past;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * The pins that a restore has set. When the node starts, its clock expires keys at once. One pin
 * keeps the restored moment readable, and another the history before it. Immutable.
 *
 * @param hasMoment false if the cluster keeps no history, or has too many pins
 * @param oldest where the kept history begins; null if no pin keeps it
 */
public record RestorePins(boolean hasMoment, Timeline.@Nullable Point oldest) {
  public static final String OF_MOMENT = "restored";
  public static final String OF_HISTORY = "restored-history";
  public static final long DAYS = TimeUnit.MILLISECONDS.toDays(Pins.RESTORE_MILLIS);

  static final RestorePins NONE = new RestorePins(false, null);

  /**
   * @param isSandbox whether the history must stay, however much space it takes
   */
  static RestorePins put(
      RestoredState restored, Timeline.Point moment, long nowMillis, boolean isSandbox) {
    if (HistorySettings.read(restored.store().read()).isOff()) {
      return NONE;
    }
    long millis = isSandbox ? SandboxState.PIN_MILLIS : Pins.RESTORE_MILLIS;
    long expiry = Math.max(nowMillis, restored.applied().stamp()) + millis;
    if (isSandbox) {
      SandboxState.makeSpaceForPins(restored);
    }
    boolean hasMoment = tryPut(restored, OF_MOMENT, moment, expiry, null);
    Past past = restored.store().past();
    Timeline.Point oldest = new Timeline.Point(past.horizon(), past.stampOf(past.horizon()));
    boolean hasHistory =
        tryPut(restored, OF_HISTORY, oldest, expiry, isSandbox ? null : Pins.Owner.RESTORE);
    return new RestorePins(hasMoment, hasHistory ? oldest : null);
  }

  static boolean tryPut(
      RestoredState restored,
      String name,
      Timeline.Point at,
      long expiry,
      Pins.@Nullable Owner owner) {
    Pins.Pin pin = new Pins.Pin(name, at.revision(), at.stampMillis(), expiry, owner);
    AtomicBoolean isPut = new AtomicBoolean();
    restored.write(keyspace -> isPut.set(new Pins(keyspace).put(pin)));
    return isPut.get();
  }
}
