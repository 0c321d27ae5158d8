package heartwood.engine.keyspace;

import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import org.jspecify.annotations.Nullable;

/**
 * Decides which old versions the store keeps and which of them can be read: by the settings, the
 * keys that are excluded from history, and the floors. A revision changes the rules at once. {@link
 * #keep} commits the change, {@link #discard} undoes it. Confined to the thread of its keyspace.
 */
public final class HistoryRules {
  private final Namespaces namespaces;
  private HistorySettings settings;
  private HistorySettings keptSettings;
  private CacheSettings cache;
  private CacheSettings keptCache;
  private Exclusions exclusions;
  private Exclusions keptExclusions;
  private boolean recordsAddresses;
  private boolean keptRecordsAddresses;

  /** The number of floors in the state. While it is 0, lookups of floors are skipped. */
  private final StoredCounter floorCount = new StoredCounter(0);

  private HistoryRules(
      Namespaces namespaces, HistorySettings settings, CacheSettings cache, Exclusions exclusions) {
    this.namespaces = namespaces;
    this.settings = settings;
    this.keptSettings = settings;
    this.cache = cache;
    this.keptCache = cache;
    this.exclusions = exclusions;
    this.keptExclusions = exclusions;
  }

  static HistoryRules read(ReadTxn txn, Namespaces namespaces) {
    HistoryRules rules =
        new HistoryRules(
            namespaces, HistorySettings.read(txn), CacheSettings.read(txn), Exclusions.read(txn));
    rules.floorCount.read(txn, KeyLayout.COUNTER_FLOORS, 0);
    rules.recordsAddresses = SharedLimit.HISTORY_ADDRESSES.read(txn) != 0;
    rules.keptRecordsAddresses = rules.recordsAddresses;
    return rules;
  }

  /** A copy for another thread, between two revisions. */
  HistoryRules copy(Namespaces copiedNamespaces) {
    HistoryRules copy = new HistoryRules(copiedNamespaces, settings, cache, exclusions);
    copy.floorCount.set(floorCount.now());
    copy.recordsAddresses = recordsAddresses;
    copy.keptRecordsAddresses = recordsAddresses;
    return copy;
  }

  public CacheSettings cache() {
    return cache;
  }

  public HistorySettings settings() {
    return settings;
  }

  /** Whether a revision gets the address of its client. */
  boolean recordsAddresses() {
    return recordsAddresses;
  }

  /** Follows a change of {@link SharedLimit#HISTORY_ADDRESSES}. */
  public void recordsAddresses(boolean records) {
    recordsAddresses = records;
  }

  public Exclusions exclusions() {
    return exclusions;
  }

  void set(CacheSettings newCache) {
    cache = newCache;
  }

  /** Sets the rules that hold from this revision on, without storing them. */
  public void set(HistorySettings newSettings, Exclusions newExclusions) {
    settings = newSettings;
    exclusions = newExclusions;
  }

  /** The exclusion that keeps a key out of history now, or null. */
  @Nullable Exclusion exclusionOf(KeyEntry entry) {
    return exclusions.isEmpty() ? null : entry.exclusion(exclusions, namespaces);
  }

  /**
   * Whether the present version of a key's row must stay readable in the past after it is replaced
   * or deleted.
   */
  boolean isFormerKept(KeyEntry entry, byte[] rawKey, ReadTxn txn) {
    Exclusion exclusion = exclusionOf(entry);
    if (exclusion == null) {
      return true;
    }
    Row row = txn.get(rawKey);
    return row != null && row.born() < exclusion.fromRevision();
  }

  public boolean hasFloors() {
    return floorCount.now() > 0;
  }

  long floorCount() {
    return floorCount.now();
  }

  /** Called after a floor was written for a prefix that had none. */
  void onFloorAdded() {
    floorCount.add(1);
  }

  /** Called after the horizon has reached a floor and its row was deleted. */
  void onFloorGone() {
    floorCount.add(-1);
  }

  void writeFloorCount(WriteTxn txn) {
    floorCount.keep();
    floorCount.write(txn, KeyLayout.COUNTER_FLOORS);
  }

  void keep() {
    keptSettings = settings;
    keptCache = cache;
    keptExclusions = exclusions;
    keptRecordsAddresses = recordsAddresses;
    floorCount.keep();
  }

  void discard() {
    settings = keptSettings;
    cache = keptCache;
    exclusions = keptExclusions;
    recordsAddresses = keptRecordsAddresses;
    floorCount.discard();
  }
}
