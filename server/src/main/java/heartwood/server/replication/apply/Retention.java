package heartwood.server.replication.apply;

import heartwood.server.history.DiskLimit;
import heartwood.server.history.Pins;
import heartwood.server.history.UndoHold;
import heartwood.server.keyspace.job.Jobs;
import heartwood.server.keyspace.settings.HistorySettings;
import heartwood.server.keyspace.settings.SharedLimit;
import heartwood.server.report.HistorySpace;
import heartwood.storage.Past;
import heartwood.storage.Store;
import java.util.List;

/**
 * Moves the horizon forward. The horizon is the oldest revision that can be read. It depends only
 * on the settings, their {@link HistoryFactor}, the {@link DiskLimit}, the pins, the jobs and the
 * stamp of an entry, so it is the same on every node. Confined to the apply thread.
 */
final class Retention {
  /**
   * An entry just to move the horizon is worth it when the horizon can move by this fraction of the
   * retention.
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
   * What limits a history that takes this much of its capacity on this node's disk.
   *
   * @param isQuotaTighter whether max-data-bytes leaves history less space than that
   */
  HistorySpace status(long storedBytes, long capacityBytes, boolean isQuotaTighter) {
    HistorySettings settings = settings();
    long stampMillis = store.applied().stamp();
    long spanBytes = spanBytes(settings);
    String limitedBy = HistorySpace.RETENTION;
    long unpinned = keeping(stampMillis - settings.retentionMillis(), spanBytes);
    if (unpinned > Math.max(store.past().horizon(), horizonAt(settings, stampMillis))) {
      limitedBy = HistorySpace.PIN;
    } else if (spanBytes > 0
        && store.past().horizon()
            > store.past().revisionAt(stampMillis - settings.retentionMillis())
        && keptBytes() >= spanBytes - spanBytes / 4 - 1) {
      String space = isQuotaTighter ? HistorySpace.QUOTA : HistorySpace.DISK;
      limitedBy = spanBytes == diskSpanBytes() ? space : HistorySpace.MAX_BYTES;
    }
    boolean isForbidden = DiskLimit.read(store.read()).isForbidden();
    long pinnedBytes = (long) (storedBytes * pinnedShare(stampMillis));
    String heldBy = "";
    if (pinnedBytes > capacityBytes / 2) {
      heldBy = HistorySpace.PIN;
    } else if (isForbidden
        && !settings.isOff()
        && storedBytes > capacityBytes / 2
        && (settings.maxBytes() == 0 || settings.maxBytes() > capacityBytes)) {
      heldBy = HistorySpace.MAX_BYTES;
    }
    String keptBy = keptInQuotaBy();
    return new HistorySpace(
        limitedBy,
        capacityBytes,
        isForbidden ? 0 : storedBytes - pinnedBytes,
        heldBy,
        storedBytes,
        keptBy.isEmpty() && pinnedBytes > storedBytes / 2 ? HistorySpace.PIN : keptBy,
        UndoHold.allOf(store.read(), stampMillis));
  }

  /** The value of max-data-bytes if history gives way to it, or else Long.MAX_VALUE. */
  long quotaBytes() {
    long bytes = SharedLimit.MAX_DATA_BYTES.read(store.read());
    return bytes > 0 && keptInQuotaBy().isEmpty() ? bytes : Long.MAX_VALUE;
  }

  /** An operator who has chosen how much history to keep prefers refused writes to less of it. */
  private String keptInQuotaBy() {
    if (settings().retentionMillis() != HistorySettings.DEFAULT.retentionMillis()) {
      return HistorySpace.RETENTION;
    } else if (DiskLimit.read(store.read()).isForbidden()) {
      return HistorySpace.MAX_BYTES;
    }
    return isUsersPinNearHorizon() ? HistorySpace.PIN : "";
  }

  /**
   * The {@link DiskLimit} passes the pin of a user that is no administrator. Only a full disk may
   * do that. So the quota stops limiting history once such a pin is in its older half.
   */
  private boolean isUsersPinNearHorizon() {
    return bytesSinceUsersPin() > keptBytes() - keptBytes() / 2;
  }

  /** The written bytes since the oldest pin of a user that is no administrator; 0 if none. */
  long bytesSinceUsersPin() {
    Past past = store.past();
    long lastBytes = past.writtenBytes(store.applied().revision());
    return Pins.all(store.read(), store.applied().stamp()).stream()
        .filter(pin -> !pin.isUnbounded() && pin.revision() >= past.horizon())
        .mapToLong(pin -> lastBytes - past.writtenBytes(pin.revision()))
        .max()
        .orElse(0);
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

  /** Whether a job, a hold or an administrator's pin is at the horizon. Other pins give way. */
  boolean isHeld() {
    return endOfEntry(store.past(), lowestHeld(store.applied().stamp())) <= store.past().horizon();
  }

  private long lowestHeld(long stampMillis) {
    long pinned = Jobs.lowestPinned(store.read(), stampMillis);
    for (Pins.Pin pin : Pins.all(store.read(), stampMillis)) {
      pinned = pin.isUnbounded() ? Math.min(pinned, pin.revision()) : pinned;
    }
    return pinned;
  }

  /** The share of history's written bytes that jobs, holds and administrators' pins keep. */
  private double pinnedShare(long stampMillis) {
    long last = store.applied().revision();
    long pinned = Math.min(last, lowestHeld(stampMillis));
    Past past = store.past();
    double bytes = past.writtenBytes(last) - past.writtenBytes(Math.max(pinned, past.horizon()));
    return bytes / Math.max(1, keptBytes());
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
    long horizon = keeping(stampMillis - settings.retentionMillis(), spanBytes(settings));
    long pinned =
        Math.min(lowestPinned(settings, stampMillis), Jobs.lowestPinned(store.read(), stampMillis));
    return Math.min(horizon, endOfEntry(past, pinned));
  }

  /** The horizon that keeps the versions since a time, but at most some bytes; 0 is no limit. */
  private long keeping(long sinceMillis, long maxBytes) {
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
    for (Pins.Pin pin : Pins.all(store.read(), stampMillis)) {
      if (pin.isUnbounded()) {
        ofAdmins = Math.min(ofAdmins, pin.revision());
      } else {
        ofOthers = Math.min(ofOthers, pin.revision());
      }
    }
    if (ofOthers >= ofAdmins) {
      return ofAdmins;
    }
    long bound =
        keeping(
            stampMillis - settings.retentionMillis() - Pins.MAX_EXTRA_MILLIS,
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

  /** Whether an entry just to move the horizon is worth it now. */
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
    long expiredUntil = Math.max(past.stampOf(then), clockMillis - settings.retentionMillis());
    long millis = expiredUntil - past.stampOf(now);
    long step = Math.max(LEAST_STEP_MILLIS, settings.retentionMillis() / PARTS);
    return bytes > 0
        && (millis >= step || (settings.maxBytes() > 0 && bytes >= spanBytes(settings) / PARTS));
  }
}
