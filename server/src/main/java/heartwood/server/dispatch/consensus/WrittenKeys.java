package heartwood.server.dispatch.consensus;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.server.replication.CommandBatch;
import java.util.Arrays;

/**
 * The keys that some writes may change, as hashes of their names in any database. It may report an
 * overlap that does not exist, but misses none. Confined to the raft loop.
 */
final class WrittenKeys {
  /** More keys count as all keys, which bounds the work for a large batch. */
  private static final int MAX_KEYS = 256;

  /** A larger batch is not decoded, because one command may have millions of arguments. */
  private static final int MAX_BATCH_BYTES = 256 << 10;

  private int[] hashes = new int[4];
  private int count;
  private boolean hasAllKeys;

  /** Adds the keys of a write. One that may use keys without naming them has all keys. */
  void add(CommandBatch batch, int operation, Arguments scratch, KeyPositions positions) {
    CommandSpec spec = batch.spec(operation);
    hasAllKeys =
        hasAllKeys
            || batch.writeLength() > MAX_BATCH_BYTES
            || spec.carried() != null
            || spec.has(CommandTrait.RUNS_SCRIPT)
            || spec.has(CommandTrait.SLICED)
            || !spec.hasKeys()
            || !spec.findKeys(batch.arguments(operation, scratch), positions)
            || count + positions.count() > MAX_KEYS;
    for (int i = 0; !hasAllKeys && i < positions.count(); i++) {
      if (count == hashes.length) {
        hashes = Arrays.copyOf(hashes, 4 * count);
      }
      hashes[count++] = hashOf(scratch, positions.position(i));
    }
  }

  /** Hashes only the length and the end of a long key, since such keys differ mostly there. */
  private static int hashOf(Arguments args, int key) {
    byte[] bytes = args.array();
    int end = args.offset(key) + args.length(key);
    int hash = args.length(key);
    for (int i = Math.max(args.offset(key), end - 128); i < end; i++) {
      hash = 257 * hash + bytes[i];
    }
    return hash;
  }

  void clear() {
    count = 0;
    hasAllKeys = false;
  }

  boolean overlaps(WrittenKeys other) {
    if (hasAllKeys || other.hasAllKeys) {
      return !isEmpty() && !other.isEmpty();
    }
    for (int i = 0; i < other.count; i++) {
      for (int own = 0; own < count; own++) {
        if (hashes[own] == other.hashes[i]) {
          return true;
        }
      }
    }
    return false;
  }

  private boolean isEmpty() {
    return count == 0 && !hasAllKeys;
  }
}
