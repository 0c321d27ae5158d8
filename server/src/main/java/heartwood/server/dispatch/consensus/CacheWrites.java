package heartwood.server.dispatch.consensus;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.resp.Request;
import heartwood.server.replication.CommandBatch;
import java.util.stream.IntStream;

/** Tells writes to the cache from other commands, before they are logged. Stateless. */
public final class CacheWrites {
  private CacheWrites() {}

  /** False for a script or a transaction, which may write other keys than it names. */
  public static boolean namesOnlyCacheKeys(
      CommandSpec write, Request request, int database, CacheSettings settings) {
    if (write.carried() != null || write.has(CommandTrait.RUNS_SCRIPT)) {
      return false;
    }
    Arguments args = request instanceof Arguments decoded ? decoded : Arguments.from(request);
    if (write.onlyKey() >= 0) {
      return settings.covers(database, args.bytes(write.onlyKey()));
    }
    KeyPositions keys = new KeyPositions();
    return write.findKeys(request, keys)
        && keys.count() > 0
        && IntStream.range(0, keys.count())
            .allMatch(key -> settings.covers(database, args.bytes(keys.position(key))));
  }

  /** Whether a batch has nothing but writes that name only cache keys. */
  static boolean areAll(CommandBatch batch, CacheSettings settings) {
    Arguments args = new Arguments();
    for (int i = 0; i < batch.count(); i++) {
      if (!batch.isWrite(i)
          || !namesOnlyCacheKeys(
              batch.spec(i), batch.arguments(i, args), batch.database(i), settings)) {
        return false;
      }
    }
    return true;
  }

  /** Whether a batch has a write that may change a cache key. */
  static boolean mayBeAny(CommandBatch batch, CacheSettings settings) {
    for (int i = 0; i < batch.count(); i++) {
      if (batch.isWrite(i) && settings.mayCover(batch.database(i))) {
        int key = batch.spec(i).onlyKey();
        if (key < 0 || settings.covers(batch.database(i), batch.arguments(i).bytes(key))) {
          return true;
        }
      }
    }
    return false;
  }
}
