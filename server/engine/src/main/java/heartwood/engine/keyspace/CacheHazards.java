package heartwood.engine.keyspace;

import heartwood.engine.keyspace.event.BusiestKeys;
import heartwood.engine.keyspace.settings.CacheSettings;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The last signs that the cache has keys which an application must not lose. They are this node's
 * observations, and no part of the state. Written on the thread of the keyspace, and read on any.
 */
public final class CacheHazards {
  private static final long KEPT_MILLIS = TimeUnit.HOURS.toMillis(1);

  private static final Set<String> SET_TYPES = Set.of("set", "zset");

  /** A busy queue costs one record in this time. */
  private static final long RENEWAL_MILLIS = 1000;

  /**
   * A key that has shown a sign.
   *
   * @param name see {@link BusiestKeys#printable}
   */
  public record Sign(int database, String name, long stampMillis, CacheSettings settings) {}

  private volatile @Nullable Sign popped;
  private volatile @Nullable Sign evictedSet;

  void onPop(KeyEntry list, RunningCommand command) {
    popped = renew(popped, list, command);
  }

  void onEvict(KeyEntry entry, RunningCommand command) {
    KeyType type = entry.type();
    if (type != null
        && SET_TYPES.contains(type.redisName())
        && entry.expiry() == KeyEntry.NO_EXPIRY) {
      evictedSet = renew(evictedSet, entry, command);
    }
  }

  private static Sign renew(@Nullable Sign last, KeyEntry entry, RunningCommand command) {
    CacheSettings settings = command.rules().cache();
    long nowMillis = command.context().clockMillis();
    return last != null && holds(last, settings, nowMillis, RENEWAL_MILLIS)
        ? last
        : new Sign(
            command.databaseOf(entry.counts),
            BusiestKeys.printable(entry.key),
            nowMillis,
            settings);
  }

  /** A cache key that a client has popped from or polled in the last hour: probably a queue. */
  public @Nullable Sign popped(CacheSettings settings, long nowMillis) {
    Sign last = popped;
    return last != null && holds(last, settings, nowMillis, KEPT_MILLIS) ? last : null;
  }

  /**
   * A set or sorted set without an expiry that was evicted in the last hour, if that can happen
   * again. It probably listed the entries of a tag.
   */
  public @Nullable Sign evictedSet(CacheSettings settings, long nowMillis) {
    Sign last = evictedSet;
    return last != null && settings.mayEvict(false) && holds(last, settings, nowMillis, KEPT_MILLIS)
        ? last
        : null;
  }

  private static boolean holds(Sign sign, CacheSettings settings, long nowMillis, long forMillis) {
    return nowMillis - sign.stampMillis < forMillis && settings.keepsKeysOf(sign.settings);
  }
}
