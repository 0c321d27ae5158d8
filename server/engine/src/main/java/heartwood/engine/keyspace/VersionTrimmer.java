package heartwood.engine.keyspace;

import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.storage.Hash64;
import heartwood.storage.Past;

/**
 * Limits the number of a key's versions: raises the key's floor above the oldest ones. Confined to
 * the thread of its keyspace, valid within one revision.
 *
 * <p>Versions are not counted at each write. Instead, some writes check the history, chosen at
 * random by the entry's seed and the key. So one check covers many writes. A key keeps at least as
 * many versions as the setting says, and an eighth more on average. With a setting of up to 15 it
 * keeps exactly that many. The exception is a revision that writes very many keys, because the
 * number of versions that a revision reads is limited.
 */
final class VersionTrimmer {
  private static final int LOOKS_PER_SETTING = 8;

  /**
   * The most dropped versions whose objects are deleted at once. The objects of other versions wait
   * for the horizon.
   */
  private static final int MAX_VERSIONS = 1000;

  /** A revision that has read more versions than this checks no more keys. */
  private static final int MAX_LOOKS = 20_000;

  private final KeyspaceHistory history;
  private final RowWriter rows;
  private final Past past;
  private final long maxVersions;
  private long looks;

  /**
   * @param maxVersions including the one that this revision writes; above 0
   */
  VersionTrimmer(KeyspaceHistory history, RowWriter rows, long maxVersions) {
    this.history = history;
    this.rows = rows;
    this.past = history.past();
    this.maxVersions = maxVersions;
  }

  /** Whether to check the history of a key that a revision writes. */
  static boolean isDue(HistorySettings settings, CommandContext context, byte[] rawKey) {
    long keep = settings.maxVersionsPerKey();
    long chance = Math.max(1, keep / LOOKS_PER_SETTING);
    if (keep == 0 || chance == 1) {
      return keep > 0;
    }
    long draw = Hash64.hash(Hash64.mix(context.seed(), context.revision()), rawKey);
    return Math.floorMod(draw, chance) == 0;
  }

  /** Raises the floor of a key that this revision has overwritten or deleted. */
  void trim(byte[] rawKey) {
    if (looks > MAX_LOOKS) {
      return; // A later write will check this key.
    }
    long from = Math.max(past.horizon(), floorOf(rawKey));
    long floor = maxVersions == 1 ? history.command.context().revision() : 0;
    try (Past.Versions versions = past.versions(rawKey, from, history.lastRevision())) {
      for (long count = 1; floor == 0; count++) {
        looks++;
        if (!versions.next()) {
          return;
        }
        if (count == maxVersions - 1) {
          floor = versions.born();
        }
      }
    }
    if (floor > from) {
      RaisedFloors floors = new RaisedFloors(history, rows, FloorReason.TRIMMED);
      floors.add(rawKey, from, floor, MAX_VERSIONS);
      floors.write();
    }
  }

  private long floorOf(byte[] rawKey) {
    Floor floor = history.floor(rawKey);
    return floor == null ? 0 : floor.revision();
  }
}
