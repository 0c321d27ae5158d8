package heartwood.engine.keyspace;

import heartwood.engine.keyspace.Exclusion.Scope;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.keyspace.settings.HistorySettings;
import heartwood.engine.keyspace.settings.SettingRow;
import heartwood.engine.version.Feature;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Changes the {@link HistoryRules} in the open revision, and stores them. Confined to the thread of
 * its keyspace.
 */
public record RuleChanges(Keyspace keyspace) {
  /**
   * Stores new settings, which hold from this revision on.
   *
   * @return false, without any change, if the patterns were changed too often: old patterns are
   *     kept until the horizon has passed them
   */
  public boolean change(HistorySettings newSettings) {
    List<Scope> scopes =
        newSettings.rawPatterns().stream().map(each -> Scope.ofPattern(false, each)).toList();
    Exclusions newExclusions =
        rules().exclusions().with(each -> !each.isCache() && !scopes.contains(each), scopes, now());
    if (newExclusions == null) {
      return false;
    }
    keyspace.writer().rows().putRow(SettingRow.HISTORY.rawKey(), newSettings.encode());
    keyspace.writer().rows().putRow(Exclusions.rawKey(), newExclusions.encode());
    rules().set(newSettings, newExclusions);
    return true;
  }

  /** The same for the settings of the cache, whose keys have no history. */
  public boolean change(CacheSettings newCache) {
    List<Scope> scopes = new ArrayList<>();
    newCache.databases().forEach(each -> scopes.add(Scope.ofCacheDatabase(each)));
    newCache.rawPatterns().forEach(each -> scopes.add(Scope.ofPattern(true, each)));
    if (!tryChange(each -> each.isCache() && !scopes.contains(each), scopes)) {
      return false;
    }
    keyspace.writer().rows().putRow(SettingRow.CACHE.rawKey(), newCache.encode());
    rules().set(newCache);
    return true;
  }

  /**
   * Prepares a swap of two cache databases. If one has been a cache for longer, its exclusion would
   * drop versions that belong to the history of the other. So it takes the later start. Before
   * version 11 both begin again, which leaves all their values to history.
   *
   * @return false, without any change, if there would be too many exclusions
   */
  public boolean prepareSwap(int first, int second) {
    List<Scope> scopes = List.of(Scope.ofCacheDatabase(first), Scope.ofCacheDatabase(second));
    if (rules().exclusions().haveSameStart(scopes)) {
      return true;
    }
    return keyspace.has(Feature.COUNTED_REMAINS)
        ? tryChange(rules().exclusions().withLatestStart(scopes, now()))
        : tryChange(scopes::contains, scopes);
  }

  private boolean tryChange(Predicate<Scope> ends, List<Scope> scopes) {
    return tryChange(rules().exclusions().with(ends, scopes, now()));
  }

  private boolean tryChange(@Nullable Exclusions changed) {
    if (changed != null) {
      keyspace.writer().rows().putRow(Exclusions.rawKey(), changed.encode());
      rules().set(rules().settings(), changed);
    }
    return changed != null;
  }

  private HistoryRules rules() {
    return keyspace.history().rules();
  }

  private Exclusions.Now now() {
    return new Exclusions.Now(
        keyspace.context().revision(),
        keyspace.history().past().horizon(),
        keyspace.command().state().nextObjectId().now());
  }
}
