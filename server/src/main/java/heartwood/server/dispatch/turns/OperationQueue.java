package heartwood.server.dispatch.turns;

import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import java.util.ArrayDeque;
import java.util.Collection;

/**
 * Operations in order, in batches of its own. It copies them, so that a waiting operation does not
 * keep those of other clients in memory. Confined to the raft loop.
 */
final class OperationQueue {
  /** No more operations are added to a batch of this size. */
  private static final int MAX_BATCH_BYTES = 32 << 10;

  /** Invariant: no cursor is at its end. */
  private final ArrayDeque<Cursor> parts = new ArrayDeque<>(2);

  boolean isEmpty() {
    return parts.isEmpty();
  }

  long bytes() {
    return parts.stream().mapToLong(part -> part.batch().bytes()).sum();
  }

  /** The first operation. */
  Cursor first() {
    return parts.getFirst();
  }

  /** Takes the operation at a cursor. Returns whether the cursor has another one. */
  boolean add(Cursor source, long estimatedSteps) {
    if (source.batch().staysWhole()) {
      source.batch().estimatedSteps(estimatedSteps);
      parts.addLast(source);
      return false;
    }
    if (parts.isEmpty() || isClosed(parts.getLast().batch())) {
      parts.addLast(new Cursor(new CommandBatch()));
    }
    CommandBatch last = parts.getLast().batch();
    source.copyTo(last);
    last.estimatedSteps(last.estimatedSteps() + estimatedSteps);
    return !source.isAtEnd();
  }

  private static boolean isClosed(CommandBatch batch) {
    return batch.staysWhole()
        || batch.bytes() >= MAX_BATCH_BYTES
        || batch.maxScriptCount() >= CommandBatch.MAX_SCRIPTS;
  }

  /** Puts the operations of another queue before these. */
  void addFirst(OperationQueue earlier) {
    earlier.parts.descendingIterator().forEachRemaining(parts::addFirst);
  }

  void moveFirstTo(OperationQueue target, long estimatedSteps) {
    if (!target.add(first(), estimatedSteps)) {
      parts.removeFirst();
    }
  }

  /** Removes all operations, and adds their batches to a collection. */
  void drainTo(Collection<CommandBatch> target) {
    for (Cursor part : parts) {
      CommandBatch batch = part.batch();
      target.add(
          part.operation() == 0 ? batch : batch.copyOfRange(part.operation(), batch.count()));
    }
    parts.clear();
  }
}
