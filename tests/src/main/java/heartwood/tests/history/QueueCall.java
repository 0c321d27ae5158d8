package heartwood.tests.history;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A client's command on one or more queues, which becomes an operation on each of them. Immutable.
 *
 * @param queues for {@link OperationKind#POP} all queues that it may take from, the preferred one
 *     first; for {@link OperationKind#MOVE} the two queues
 * @param pushed the elements of a {@link OperationKind#PUSH}
 * @param most how many elements it takes at most
 */
public record QueueCall(OperationKind kind, List<String> queues, List<String> pushed, int most) {

  public QueueCall {
    queues = List.copyOf(queues);
    pushed = List.copyOf(pushed);
  }

  public static QueueCall push(String queue, List<String> elements) {
    return new QueueCall(OperationKind.PUSH, List.of(queue), elements, 0);
  }

  public static QueueCall pop(List<String> queues, int most) {
    return new QueueCall(OperationKind.POP, queues, List.of(), most);
  }

  public static QueueCall move(String from, String to) {
    return new QueueCall(OperationKind.MOVE, List.of(from, to), List.of(), 1);
  }

  public static QueueCall list(String queue) {
    return new QueueCall(OperationKind.LIST, List.of(queue), List.of(), 0);
  }

  /**
   * The operations of a command that was answered.
   *
   * @param queue the queue that held the elements; null if the reply does not name it
   * @param elements the elements that the client got or saw
   */
  public List<Operation> done(
      int client,
      @Nullable String queue,
      List<String> elements,
      long invokeNanos,
      long completeNanos) {
    List<Operation> told = new ArrayList<>();
    String result = elements.isEmpty() ? null : String.join(" ", elements);
    String source = queue == null ? queues.get(0) : queue;
    for (String each : kind == OperationKind.POP ? queues : queues.subList(0, 1)) {
      boolean isSource = each.equals(source) && !elements.isEmpty();
      told.add(
          new Operation(
              client,
              each,
              kind,
              kind == OperationKind.PUSH ? String.join(" ", pushed) : null,
              Outcome.OK,
              isSource ? result : null,
              invokeNanos,
              completeNanos));
      if (isSource) {
        break; // The queues before it were empty; those after it were not asked.
      }
    }
    if (kind == OperationKind.MOVE && result != null) {
      told.add(arrival(client, result, Outcome.OK, invokeNanos, completeNanos));
    }
    return told;
  }

  /** The operations of a command without an answer, or with an error. */
  public List<Operation> failed(int client, Outcome outcome, long invokeNanos, long completeNanos) {
    List<Operation> told = new ArrayList<>();
    String argument = kind == OperationKind.PUSH ? String.join(" ", pushed) : null;
    for (String each : kind == OperationKind.POP ? queues : queues.subList(0, 1)) {
      Operation one =
          new Operation(client, each, kind, argument, outcome, null, invokeNanos, completeNanos);
      told.addAll(Collections.nCopies(Math.max(1, most), one));
    }
    if (kind == OperationKind.MOVE) {
      told.add(arrival(client, null, outcome, invokeNanos, completeNanos));
    }
    return told;
  }

  private Operation arrival(
      int client, @Nullable String element, Outcome outcome, long invokeNanos, long completeNanos) {
    return new Operation(
        client,
        queues.get(1),
        OperationKind.PUSH,
        element,
        outcome,
        null,
        invokeNanos,
        completeNanos);
  }
}
