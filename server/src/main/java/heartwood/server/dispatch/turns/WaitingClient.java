package heartwood.server.dispatch.turns;

import heartwood.server.dispatch.client.DispatchedClient;
import heartwood.server.replication.CommandBatch;
import heartwood.server.replication.CommandBatch.Cursor;
import java.util.ArrayDeque;
import java.util.Collection;

/** One client's waiting operations, numbered by their arrival. Confined to the raft loop. */
final class WaitingClient {
  final DispatchedClient client;

  /** The user that the client had when it began to wait. A later login does not change it. */
  final int userNumber;

  private final OperationQueue operations = new OperationQueue();

  /** Invariant: one number for each operation, ascending. */
  private final ArrayDeque<Long> arrivals = new ArrayDeque<>(2);

  WaitingClient(DispatchedClient client) {
    this.client = client;
    this.userNumber = client.userNumber();
  }

  boolean isEmpty() {
    return operations.isEmpty();
  }

  int count() {
    return arrivals.size();
  }

  Cursor first() {
    return operations.first();
  }

  long bytes() {
    return operations.bytes();
  }

  /** The arrival number of the first operation. */
  long arrival() {
    return arrivals.getFirst();
  }

  /**
   * Among a user's clients, the one with the lowest number goes first. A costly command puts its
   * client behind the others.
   */
  long place() {
    return Math.max(arrival(), client.lastCostlyPlace);
  }

  /** Takes the operation at a cursor. Returns whether the cursor has another one. */
  boolean add(Cursor source, long arrival) {
    arrivals.addLast(arrival);
    return operations.add(source, 0);
  }

  /** Puts earlier operations of the same client before these. */
  void addFirst(WaitingClient earlier) {
    earlier.arrivals.descendingIterator().forEachRemaining(arrivals::addFirst);
    operations.addFirst(earlier.operations);
  }

  void moveFirstTo(OperationQueue target, long estimatedSteps) {
    arrivals.removeFirst();
    operations.moveFirstTo(target, estimatedSteps);
  }

  /** Removes the first operation, and returns it as a batch. */
  CommandBatch removeFirst() {
    OperationQueue only = new OperationQueue();
    moveFirstTo(only, 0);
    return only.first().batch();
  }

  void drainTo(Collection<CommandBatch> target) {
    arrivals.clear();
    operations.drainTo(target);
  }
}
