package heartwood.server.dispatch;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.resp.Request;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.space.CacheLimits;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds the commands that the {@link CacheLimits} refuse. Thread-safe. */
record CacheWrites(ReplicatedKeyspace state) {
  /**
   * The error for a command that adds only to the cache, while eviction lags so far that lasting
   * writes would soon be refused; otherwise null.
   */
  @Nullable String refusal(CommandSpec write, Request request, int database) {
    CacheStatus status = state.cache().status();
    CacheLimits limits = state.spaceLimiter().cacheLimits();
    if (status.bytes() <= limits.refusedAboveBytes()
        || !write.mayAddData()
        || !namesOnlyCacheKeys(write, request, database, status.settings())) {
      return null;
    }
    return limits.isOfDisk()
        ? "MISCONF The leader's disk is nearly full, and eviction has not made space yet. This write to the cache was not executed."
        : "OOM command not allowed on cache keys when 'max-data-bytes' is nearly reached, until eviction has made space";
  }

  /** A script or a transaction may write other keys than it names. */
  private static boolean namesOnlyCacheKeys(
      CommandSpec write, Request request, int database, CacheSettings settings) {
    KeyPositions keys = new KeyPositions();
    if (write.carried() != null
        || write.has(CommandTrait.RUNS_SCRIPT)
        || !write.findKeys(request, keys)) {
      return false;
    }
    Arguments args = Arguments.from(request);
    return keys.count() > 0
        && IntStream.range(0, keys.count())
            .allMatch(key -> settings.covers(database, args.bytes(keys.position(key))));
  }
}
