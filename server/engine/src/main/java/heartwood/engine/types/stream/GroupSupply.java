package heartwood.engine.types.stream;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.BlockingRequest;
import heartwood.engine.command.Errors;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.version.Feature;

/** Estimates how many entries each stream has for a blocking XREADGROUP. Immutable. */
record GroupSupply(StreamRequest request) implements BlockingRequest.KeySupply {
  /** Throws if the group is gone. */
  @Override
  public long count(Arguments args, int index, Keyspace keyspace, boolean isFirst) {
    if (request.claims() && !keyspace.has(Feature.REDIS_8_OPTIONS)) {
      throw Errors.syntax();
    }
    StreamGroup group = request.requireGroup(args, index, keyspace);
    if (!request.isForNew(args, index)) {
      request.requirePendingAfter(args, index);
      return BlockingRequest.REPLIES;
    }
    if (group.stream().hasAfter(group.lastDelivered())) {
      return Math.max(1, Math.min(group.lag(), group.stream().size()));
    }
    long nowMillis = keyspace.context().clockMillis();
    return request.claims() ? group.idleSupply(request.minIdleMillis(), nowMillis) : 0;
  }

  /**
   * Advances the search for idle entries by one batch, in the first stream whose count is unknown.
   * That write makes the leader check the stream again.
   */
  @Override
  public void continueSearch(Arguments args, Keyspace keyspace) {
    for (int i = 0; i < request.keyCount(); i++) {
      if (count(args, i, keyspace, false) == BlockingRequest.UNKNOWN) {
        StreamGroup group = request.requireGroup(args, i, keyspace);
        group.forEachIdle(request.minIdleMillis(), idle -> false);
        group.save();
        return;
      }
    }
  }
}
