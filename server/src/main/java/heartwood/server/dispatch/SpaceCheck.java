package heartwood.server.dispatch;

import heartwood.engine.cache.CacheStatus;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.Request;
import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.dispatch.client.Outcome;
import heartwood.server.dispatch.consensus.CacheWrites;
import heartwood.server.replication.apply.ReplicatedKeyspace;
import heartwood.server.space.CacheLimits;
import org.jspecify.annotations.Nullable;

/** Refuses a write for which the leader lacks space. Confined to an event loop. */
record SpaceCheck(
    FreeSpace free,
    ReplicatedKeyspace state,
    ScriptExemptions exemptions,
    LocalReplies localReplies) {
  /** Refuses a write, or holds a script until its flags are known. Null if it may be logged. */
  @Nullable Outcome refuse(DispatchedClient client, CommandSpec write, Request request) {
    String refusal = refusal(client, write, request);
    if (refusal == null) {
      return null;
    }
    return switch (exemptions.fromLackOfSpace(client, write, request)) {
      case EXEMPT -> null;
      case PENDING -> Outcome.AWAITS_SCRIPT_FLAGS;
      case NOT_EXEMPT -> localReplies.rejectForRetry(client, write, request, refusal);
    };
  }

  /** The error if the disk, the quota or the cache has no space for a write; otherwise null. */
  @Nullable String refusal(DispatchedClient client, CommandSpec write, Request request) {
    String refusal = free.refusal(write, request, 0);
    return refusal != null ? refusal : refusalOfCache(write, request, client.database());
  }

  /**
   * The error for a command that adds only to the cache, while eviction lags so far that lasting
   * writes would soon be refused; otherwise null.
   */
  private @Nullable String refusalOfCache(CommandSpec write, Request request, int database) {
    CacheStatus status = state.cache().status();
    CacheLimits limits = state.spaceLimiter().cacheLimits();
    if (status.bytes() <= limits.refusedAboveBytes()
        || !write.mayAddData()
        || !CacheWrites.namesOnlyCacheKeys(write, request, database, status.settings())) {
      return null;
    }
    return limits.isOfDisk()
        ? "MISCONF The leader's disk is nearly full, and eviction has not made space yet. This write to the cache was not executed."
        : "OOM command not allowed on cache keys when 'max-data-bytes' is nearly reached, until eviction has made space";
  }
}
