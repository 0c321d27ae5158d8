package heartwood.server.replication.apply;

import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.Pins;
import heartwood.engine.history.TimeGaps;
import heartwood.engine.history.UndoHold;
import heartwood.engine.keyspace.job.Jobs;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.version.Feature;
import heartwood.server.space.Measurement.Keeping;
import heartwood.storage.Past;
import heartwood.storage.Store;
import java.util.List;

/**
 * Moves the horizon forward. The horizon is the oldest revision that can be read. It depends only
 * on the settings, their {@link HistoryFactor}, the {@link DiskLimit}, the pins, the jobs, the
 * {@link TimeGaps} and the stamp of an entry, so it is the same on every node. Confined to the
 * apply thread.
 */
final class Retention {
  /**
   * An entry only to move the horizon is worthwhile once the horizon can move by 1/PARTS of the
   * retention time, or of the bytes that history may span.
   */
  private static final int PARTS = 64;

  private static final long LEAST_STEP_MILLIS = 100;

  private final Store store;

  Retention(Store store) {
    this.store = store;
  }

  HistorySettings settings() {
    return HistorySettings.read(store.read());
  }

  /** The most written bytes that history may span; 0 is no limit. */
  private long spanBytes(HistorySettings settings) {
    return Math.min(settingSpanBytes(settings), diskSpanBytes());
  }

  private long settingSpanBytes(HistorySettings settings) {
    return HistoryFactor.read(store.read()).spanBytes(settings.maxBytes());
  }

  long diskSpanBytes() {
    return DiskLimit.read(store.read()).spanBytes();
  }

  /** The written bytes that history spans now. */
  long keptBytes() {
    Past past = store.past();
    return past.writtenBytes(store.applied().revision()) - past.writtenBytes(past.horizon());
  }

  /**
   * The settings, limits and pins that currently decide how much history is kept, under the rules
   * of a cluster version.
   */
  Keeping keeping(int version) {
    HistorySettings settings = settings();
    Past past = store.past();
    long stampMillis = store.applied().stamp();
    long sinceMillis = before(stampMillis, settings.retentionMillis());
    long held = lowestHeld(stampMillis);
    long pinned = held;
    for (Pins.Pin pin : Pins.all(store.read(), stampMillis)) {
      if (!pin.isOfRestore() && pin.revision() >= past.horizon()) {
        pinned = Math.min(pinned, pin.revision());
      }
    }
    long keptBytes = settings.maxBytes() == 0 ? Long.MAX_VALUE : settings.maxBytes();
    return new Keeping(
        Feature.DISK_LIMIT.isIn(version),
        diskSpanBytes(),
        settingSpanBytes(settings),
        DiskLimit.read(store.read()).isForbidden(),
        settings.isOff() ? 0 : keptBytes,
        past.horizon() > past.revisionAt(sinceMillis),
        horizonKeeping(sinceMillis, spanBytes(settings))
            > Math.max(past.horizon(), horizonAt(settings, stampMillis)),
        endOfEntry(past, held),
        endOfEntry(past, pinned),
        isOnlyHeldByUndo(),
        UndoHold.allOf(store.read(), stampMillis));
  }

  /**
   * Moves the horizon to the end of a revision's millisecond, but not beyond a job, a hold or an
   * administrator's pin.
   */
  void cut(long revision) {
    Past past = store.past();
    if (revision > past.horizon()) {
      long end = past.revisionAt(past.stampOf(Math.min(revision, store.applied().revision())));
      store.raiseHorizon(Math.min(end, endOfEntry(past, lowestHeld(store.applied().stamp()))));
    }
  }

  /** Whether the horizon has reached the hold of an undo, and nothing else keeps it there. */
  boolean isOnlyHeldByUndo() {
    long stampMillis = store.applied().stamp();
    List<Pins.Pin> holds = Pins.holds(store.read(), stampMillis);
    if (holds.isEmpty() || !isHeld()) {
      return false;
    }
    long oldest = holds.get(0).revision();
    return Jobs.lowestPinned(store.read(), stampMillis) > oldest
        && Pins.all(store.read(), stampMillis).stream()
            .noneMatch(pin -> pin.isUnbounded() && !pin.isHold() && pin.revision() <= oldest);
  }

  /**
   * Whether a job, a hold or an administrator's pin is at the horizon. Other pins do not stop the
   * horizon when space is short.
   */
  private boolean isHeld() {
    return endOfEntry(store.past(), lowestHeld(store.applied().stamp())) <= store.past().horizon();
  }

  private long lowestHeld(long stampMillis) {
    long pinned = Jobs.lowestPinned(store.read(), stampMillis);
    for (Pins.Pin pin : Pins.all(store.read(), stampMillis)) {
      pinned = pin.isUnbounded() ? Math.min(pinned, pin.revision()) : pinned;
    }
    return pinned;
  }

  /**
   * Moves the horizon after an entry's commands were applied, as far as the entry's stamp allows.
   */
  void apply(long stampMillis) {
    store.raiseHorizon(horizonAt(settings(), stampMillis));
  }

  private long horizonAt(HistorySettings settings, long stampMillis) {
    if (settings.isOff()) {
      return Long.MAX_VALUE;
    }
    Past past = store.past();
    long horizon =
        horizonKeeping(before(stampMillis, settings.retentionMillis()), spanBytes(settings));
    long pinned =
        Math.min(lowestPinned(settings, stampMillis), Jobs.lowestPinned(store.read(), stampMillis));
    return Math.min(horizon, endOfEntry(past, pinned));
  }

  /** The log time since which the cluster has run for a duration. */
  private long before(long stampMillis, long runningMillis) {
    return TimeGaps.read(store.read()).before(stampMillis, runningMillis);
  }

  /**
   * The horizon that keeps the versions since a time, but at most {@code maxBytes} written bytes; 0
   * is no limit.
   */
  private long horizonKeeping(long sinceMillis, long maxBytes) {
    long horizon = store.past().revisionAt(sinceMillis);
    return maxBytes > 0 ? Math.max(horizon, store.past().revisionKeeping(maxBytes)) : horizon;
  }

  /**
   * The lowest revision that pins keep, or Long.MAX_VALUE. A pin keeps the history of all keys, so
   * only a hold or an administrator's does that without a bound. The others keep twice
   * history-max-bytes, which leaves a rewind space for its own writes, but no more than fits on the
   * disks.
   */
  private long lowestPinned(HistorySettings settings, long stampMillis) {
    long ofAdmins = Long.MAX_VALUE;
    long ofOthers = Long.MAX_VALUE;
    long sinceMillis = before(stampMillis, settings.retentionMillis() + Pins.MAX_EXTRA_MILLIS);
    for (Pins.Pin pin : Pins.all(store.read(), stampMillis)) {
      if (pin.isUnbounded()) {
        ofAdmins = Math.min(ofAdmins, pin.revision());
      } else {
        ofOthers = Math.min(ofOthers, pin.revision());
      }
      if (pin.isOfRestore() && Feature.RESTORED_HISTORY.isIn(store.rules())) {
        sinceMillis = Math.min(sinceMillis, pin.stampMillis());
      }
    }
    if (ofOthers >= ofAdmins) {
      return ofAdmins;
    }
    long bound =
        horizonKeeping(
            sinceMillis,
            Math.min(
                diskSpanBytes(), 2 * Math.min(settingSpanBytes(settings), Long.MAX_VALUE / 2)));
    return Math.min(ofAdmins, Math.max(ofOthers, bound));
  }

  /**
   * The last revision of an entry, at or before a given revision. Key counts are stored once per
   * entry, and counts within an entry need those of the entry before.
   */
  private static long endOfEntry(Past past, long revision) {
    if (revision == Long.MAX_VALUE || revision < past.horizon()) {
      return revision;
    }
    long stampMillis = past.stampOf(revision);
    return past.revisionAt(stampMillis) == revision ? revision : past.revisionAt(stampMillis - 1);
  }

  /** Whether the horizon could move far enough to justify an entry of its own. */
  boolean wantsEntry(long clockMillis) {
    HistorySettings settings = settings();
    Past past = store.past();
    long now = past.horizon();
    long then = horizonAt(settings, clockMillis);
    if (settings.isOff() || then <= now) {
      return false; // With history off, every entry moves the horizon.
    }
    long bytes = past.writtenBytes(then) - past.writtenBytes(now);
    // The clock counts too. Otherwise the last writes before a silence would wait for a later
    // entry.
    long expiredUntil =
        Math.max(past.stampOf(then), before(clockMillis, settings.retentionMillis()));
    long millis = expiredUntil - past.stampOf(now);
    long step = Math.max(LEAST_STEP_MILLIS, settings.retentionMillis() / PARTS);
    return bytes > 0
        && (millis >= step || (settings.maxBytes() > 0 && bytes >= spanBytes(settings) / PARTS));
  }
}
