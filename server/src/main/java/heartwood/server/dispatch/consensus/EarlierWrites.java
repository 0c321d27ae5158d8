package heartwood.server.dispatch.consensus;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.spec.KeyPositions;
import heartwood.server.replication.CommandBatch;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Finds the unapplied writes that a no-op must not overtake. A client that gives up on {@code SET
 * lock} may clean up with {@code DEL lock} on a new connection, and that must run second. Confined
 * to the raft loop.
 */
final class EarlierWrites {
  /** How a no-op keeps its place after the earlier writes. */
  enum Order {
    /** No earlier write has its keys, so it needs no entry. */
    FREE,
    /** It is logged after the earlier writes, which may give it something to change. */
    LOGGED,
    /**
     * Its dry run is repeated after the proposed entries, which have its keys only in other no-ops.
     * If it were logged too, clients that repeat a no-op would keep each other in the log for ever.
     */
    AFTER_ENTRIES
  }

  /** The keys that a batch writes, apart for real changes and for no-ops that had to be logged. */
  record Keys(WrittenKeys ofChanges, WrittenKeys ofNoOps) {
    Keys() {
      this(new WrittenKeys(), new WrittenKeys());
    }

    private boolean overlap(WrittenKeys other) {
      return ofChanges.overlaps(other) || ofNoOps.overlaps(other);
    }
  }

  /** The keys of earlier batches, computed only when a no-op needs them. */
  private final Map<CommandBatch, Keys> known = new WeakHashMap<>();

  private final WrittenKeys own = new WrittenKeys();
  private final Arguments arguments = new Arguments();
  private final KeyPositions positions = new KeyPositions();

  /**
   * Decides how a no-op keeps its place.
   *
   * @param noOp its position in the batch
   * @param ofBatch the keys of the earlier writes in its own batch
   * @param admitted the batches that wait for an entry
   * @param proposed the batches of the unapplied entries
   */
  Order orderOf(
      CommandBatch batch,
      int noOp,
      Keys ofBatch,
      Iterable<CommandBatch> admitted,
      List<CommandBatch> proposed) {
    own.clear();
    add(own, batch, noOp);
    if (ofBatch.overlap(own)) {
      return Order.LOGGED;
    }
    for (CommandBatch earlier : admitted) {
      if (keysOf(earlier).overlap(own)) {
        return Order.LOGGED;
      }
    }
    Order order = Order.FREE;
    for (CommandBatch earlier : proposed) {
      Keys keys = keysOf(earlier);
      if (keys.ofChanges.overlaps(own)) {
        return Order.LOGGED;
      }
      order = keys.ofNoOps.overlaps(own) ? Order.AFTER_ENTRIES : order;
    }
    return order;
  }

  /** Adds the keys of an operation, if it is a write. */
  void add(WrittenKeys keys, CommandBatch batch, int operation) {
    if (batch.isWrite(operation)) {
      keys.add(batch, operation, arguments, positions);
      arguments.clear();
    }
  }

  /** Records the keys of a batch that is about to be admitted. */
  void remember(CommandBatch batch, Keys keys) {
    known.put(batch, keys);
  }

  private Keys keysOf(CommandBatch batch) {
    Keys keys = known.get(batch);
    if (keys == null) {
      keys = new Keys();
      for (int i = 0; i < batch.count(); i++) {
        add(keys.ofChanges, batch, i);
      }
      known.put(batch, keys);
    }
    return keys;
  }
}
