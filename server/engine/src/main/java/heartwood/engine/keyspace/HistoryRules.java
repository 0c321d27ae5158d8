package heartwood.engine.keyspace;

import heartwood.engine.keyspace.Exclusion.Scope;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.engine.version.Feature;
import heartwood.storage.ReadTxn;
import heartwood.storage.Row;
import heartwood.storage.WriteTxn;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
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

  /**
   * Stores new settings, which hold from this revision on.
   *
   * @return false, without any change, if the patterns were changed too often: old patterns are
   *     kept until the horizon has passed them
   */
  public boolean change(HistorySettings newSettings, Keyspace keyspace) {
    List<Scope> scopes =
        newSettings.rawPatterns().stream().map(each -> Scope.ofPattern(false, each)).toList();
    Exclusions newExclusions =
        exclusions.with(each -> !each.isCache() && !scopes.contains(each), scopes, keyspace);
    if (newExclusions == null) {
      return false;
    }
    keyspace.writer().putRow(SettingRow.HISTORY.rawKey(), newSettings.encode());
    newExclusions.write(keyspace);
    set(newSettings, newExclusions);
    return true;
  }

  /** The same for the settings of the cache, whose keys have no history. */
  public boolean change(CacheSettings newCache, Keyspace keyspace) {
    List<Scope> scopes = new ArrayList<>();
    newCache.databases().forEach(each -> scopes.add(Scope.ofCacheDatabase(each)));
    newCache.rawPatterns().forEach(each -> scopes.add(Scope.ofPattern(true, each)));
    if (!tryChange(each -> each.isCache() && !scopes.contains(each), scopes, keyspace)) {
      return false;
    }
    keyspace.writer().putRow(SettingRow.CACHE.rawKey(), newCache.encode());
    cache = newCache;
    return true;
  }

  /**
   * Prepares a swap of two cache databases. If one has been a cache for longer, its exclusion would
   * drop versions that belong to the history of the other. So it takes the later start. Before
   * version 11 both begin again, which leaves all their values to history.
   *
   * @return false, without any change, if there would be too many exclusions
   */
  public boolean prepareSwap(int first, int second, Keyspace keyspace) {
    List<Scope> scopes = List.of(Scope.ofCacheDatabase(first), Scope.ofCacheDatabase(second));
    if (exclusions.haveSameStart(scopes)) {
      return true;
    }
    return keyspace.has(Feature.COUNTED_REMAINS)
        ? tryChange(exclusions.withLatestStart(scopes, keyspace), keyspace)
        : tryChange(scopes::contains, scopes, keyspace);
  }

  private boolean tryChange(Predicate<Scope> ends, List<Scope> scopes, Keyspace keyspace) {
    return tryChange(exclusions.with(ends, scopes, keyspace), keyspace);
  }

  private boolean tryChange(@Nullable Exclusions changed, Keyspace keyspace) {
    if (changed != null) {
      changed.write(keyspace);
      exclusions = changed;
    }
    return changed != null;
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

  /** Whether this write should check the key for too many versions. */
  boolean isTrimDue(KeyEntry entry, CommandContext context) {
    return VersionTrimmer.isDue(settings, context, entry.rawKey);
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
