package heartwood.simulation;

import static heartwood.simulation.SimulationFailure.require;

import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The sequence of entries that all nodes must apply, and the answers that clients received.
 * Confined to the simulation.
 *
 * <p>Because the order is known, the clients' histories can be checked without a search. A write
 * takes effect at its index, and a read at the applied index that it saw. Both must be after
 * everything that was complete when the operation began. That is real-time order, so the history is
 * linearizable for each key and as a whole.
 */
final class RegisterHistory {
  private record Applied(long term, long operationId, long chain, long counter) {}

  private final List<Applied> applied = new ArrayList<>();

  /**
   * The index of each operation, by its id. Ids are given out in order. 0 if it was not applied.
   */
  private long[] indexByOperation = new long[1024];

  private final Map<Integer, RegisterVersions> versionsByKey = new HashMap<>();

  /** The ids of the operations that were reported as not executed. */
  private final BitSet notExecuted = new BitSet();

  private long completedIndex;
  private long acknowledgedWrites;
  private long completedReads;

  /** The index that every new operation must come after. */
  long completedIndex() {
    return completedIndex;
  }

  long acknowledgedWrites() {
    return acknowledgedWrites;
  }

  long completedReads() {
    return completedReads;
  }

  long lastIndex() {
    return applied.size();
  }

  /**
   * State machine safety (Raft figure 3): the first node that applies an index decides its entry
   * for all nodes.
   */
  void onApplied(SimNode node, LogEntry entry, RegisterState after) {
    int position = (int) entry.index() - 1;
    long operationId =
        entry.kind() == EntryKind.COMMANDS ? RegisterOperation.idOf(entry.payload()) : 0;
    Applied here = new Applied(entry.term(), operationId, after.chain(), after.counter());
    if (position < applied.size()) {
      require(
          applied.get(position).equals(here),
          () ->
              node.id()
                  + " applies "
                  + entry
                  + " as "
                  + here
                  + ", others "
                  + applied.get(position));
      return;
    }
    require(position == applied.size(), () -> node.id() + " leaves no gap before " + entry);
    applied.add(here);
    if (operationId == 0) {
      return;
    }
    require(
        !notExecuted.get((int) operationId),
        () ->
            "op"
                + operationId
                + " was reported as not executed and is applied at "
                + entry.index());
    long earlier = indexOf(operationId);
    require(earlier == 0, () -> "op" + operationId + " is applied at " + earlier + " and " + entry);
    if (operationId >= indexByOperation.length) {
      indexByOperation = Arrays.copyOf(indexByOperation, (int) operationId * 2);
    }
    indexByOperation[(int) operationId] = entry.index();
    if (RegisterOperation.kindOf(entry.payload()) == RegisterOperation.Kind.WRITE) {
      versionsByKey
          .computeIfAbsent(RegisterOperation.keyOf(entry.payload()), key -> new RegisterVersions())
          .add(entry.index(), operationId);
    }
  }

  private long indexOf(long operationId) {
    return operationId < indexByOperation.length ? indexByOperation[(int) operationId] : 0;
  }

  /** A node says that an operation has no effect and never will have one. */
  void onNotExecuted(RegisterOperation operation) {
    long index = indexOf(operation.id);
    require(index == 0, () -> operation + " is at " + index + " and is reported as not executed");
    notExecuted.set((int) operation.id);
  }

  /** A node acknowledges a write. */
  void onExecuted(RegisterOperation operation, long index, long counter) {
    long at = indexOf(operation.id);
    require(at == index, () -> operation + " is acknowledged at " + index + ", is at " + at);
    require(index > operation.floorIndex, () -> operation + " is in real-time order, at " + index);
    require(
        applied.get((int) index - 1).counter() == counter,
        () -> operation + " counted " + counter + " at " + index);
  }

  /** A node answers a read with its state as of an index. */
  void onRead(RegisterOperation operation, long index, long value) {
    require(
        index >= operation.floorIndex,
        () -> operation + " reads at " + index + " what was past at " + operation.floorIndex);
    RegisterVersions versions = versionsByKey.get(operation.key);
    long expected = versions == null ? 0 : versions.at(index);
    require(
        value == expected,
        () -> operation + " at " + index + " reads " + value + ", not " + expected);
  }

  /**
   * The client has received the answer. Every operation that begins from now on must see its
   * effect.
   */
  void onCompleted(RegisterOperation operation, long index) {
    completedIndex = Math.max(completedIndex, index);
    if (operation.kind == RegisterOperation.Kind.READ) {
      completedReads++;
    } else {
      acknowledgedWrites++;
    }
  }

  /** Checks that a state is the right one for its applied index. */
  void requireAgrees(SimNode node, RegisterState state) {
    long index = state.appliedIndex();
    long chain = index <= 0 ? 0 : applied.get((int) index - 1).chain();
    require(state.chain() == chain, () -> node.id() + " has its own state after " + index);
  }
}
