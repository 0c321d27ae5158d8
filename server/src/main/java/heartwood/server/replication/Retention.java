package heartwood.server.replication;

import heartwood.server.keyspace.HistorySettings;
import heartwood.server.keyspace.Jobs;
import heartwood.server.keyspace.Pins;
import heartwood.storage.Past;
import heartwood.storage.Store;

/**
 * Moves the horizon forward. The horizon is the oldest revision that can be read. It depends only
 * on the settings, the pins, the jobs and the stamp of an entry, so it is the same on every node.
 * Confined to the apply thread.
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
    long horizon = past.revisionAt(stampMillis - settings.retentionMillis());
    if (settings.maxBytes() > 0) {
      horizon = Math.max(horizon, past.revisionKeeping(settings.maxBytes()));
    }
    long pinned =
        Math.min(
            Pins.lowestPinned(store.read(), stampMillis),
            Jobs.lowestPinned(store.read(), stampMillis));
    return Math.min(horizon, endOfEntry(past, pinned));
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
        && (millis >= step || (settings.maxBytes() > 0 && bytes >= settings.maxBytes() / PARTS));
  }
}
