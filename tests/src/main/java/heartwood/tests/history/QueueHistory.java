package heartwood.tests.history;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the operations on one queue: no element is taken twice, lost, or taken before an older
 * one, and no client finds the queue empty while it has an element. Confined.
 *
 * <p>Each element is pushed once. So a wrong history shows in two or three operations, and no
 * search is needed [1]. An element is known to be gone when
 *
 * <ol>
 *   <li>a request sent after the push completed found the queue empty,
 *   <li>a later element was taken, whose push began after this element's push completed,
 *   <li>a listing that began after the push completed did not include it.
 * </ol>
 *
 * <p>Then the operation that took it had begun by that time. If no client has the element, the
 * result of that operation must be unknown, and each such operation explains only one missing
 * element.
 *
 * <p>[1] Henzinger, Sezgin and Vafeiadis, "Aspect-Oriented Linearizability Proofs", 2013.
 */
final class QueueHistory {
  private static final long NEVER = Long.MAX_VALUE;

  private final List<Verdict.Violation> violations = new ArrayList<>();
  private final Map<String, Operation> pushes = new LinkedHashMap<>();
  private final Map<String, Operation> takes = new LinkedHashMap<>();
  private final List<Operation> lists = new ArrayList<>();

  /** Operations with unknown results, each of which may have taken one element. */
  private final List<Operation> unknownTakes = new ArrayList<>();

  /** Operations with unknown results, each of which may have moved one element to this queue. */
  private final List<Operation> unknownArrivals = new ArrayList<>();

  /**
   * Maps a time to the first operation proving that all elements are gone. The proof covers the
   * elements whose push completed before that time.
   */
  private final TreeMap<Long, Operation> emptied = new TreeMap<>();

  QueueHistory(List<Operation> operations) {
    for (Operation operation : operations) {
      if (operation.kind() == OperationKind.PUSH) {
        addPush(operation);
      }
    }
    for (Operation operation : operations) {
      if (operation.kind() != OperationKind.PUSH) {
        addOther(operation);
      }
    }
    keepFirst();
    lists.forEach(this::checkList);
    checkStrangers();
    checkMissing();
  }

  /** Elements that two clients got, perhaps from different queues. */
  static List<Verdict.Violation> takenTwice(Collection<Operation> operations) {
    List<Verdict.Violation> found = new ArrayList<>();
    Map<String, Operation> first = new HashMap<>();
    for (Operation operation : operations) {
      if (operation.kind() == OperationKind.POP) {
        for (String element : told(operation)) {
          Operation earlier = first.putIfAbsent(element, operation);
          if (earlier != null && !earlier.key().equals(operation.key())) {
            found.add(violation(element + " was taken from two queues", earlier, operation));
          }
        }
      }
    }
    return found;
  }

  List<Verdict.Violation> violations() {
    return violations;
  }

  private static List<String> told(Operation operation) {
    String result = operation.result();
    return operation.isOk() && result != null ? elements(result) : List.of();
  }

  private static List<String> elements(String text) {
    return List.of(text.split(" ", -1));
  }

  private void addPush(Operation push) {
    String argument = push.argument();
    if (argument != null) {
      elements(argument).forEach(element -> pushes.put(element, push));
    } else if (push.outcome() == Outcome.UNKNOWN) {
      unknownArrivals.add(push);
    }
  }

  private void addOther(Operation operation) {
    if (operation.outcome() == Outcome.UNKNOWN && !operation.kind().isRead()) {
      unknownTakes.add(operation);
    } else if (operation.isOk() && operation.result() == null) {
      onGone(operation.invokeNanos(), operation);
    } else if (operation.isOk() && operation.kind() == OperationKind.LIST) {
      lists.add(operation);
    } else if (operation.isOk()) {
      told(operation).forEach(element -> onTaken(element, operation));
    }
  }

  private void onTaken(String element, Operation take) {
    Operation push = pushes.get(element);
    Operation earlier = takes.put(element, take);
    if (earlier != null) {
      complain(element + " was taken twice", earlier, take);
    }
    if (push == null) {
      return;
    }
    if (push.outcome() == Outcome.NOT_EXECUTED) {
      complain(element + " was taken, and its push was reported as not executed", push, take);
    } else if (take.completeNanos() < push.invokeNanos()) {
      complain(element + " was taken before it was pushed", take, push);
    }
    onGone(push.invokeNanos(), take);
  }

  private void onGone(long pushedBefore, Operation proof) {
    emptied.merge(pushedBefore, proof, (a, b) -> a.completeNanos() <= b.completeNanos() ? a : b);
  }

  /**
   * Keeps only the earliest proof for each time. A removed element never returns, so an earlier
   * proof that covers more elements replaces a later one.
   */
  private void keepFirst() {
    Operation first = null;
    for (Map.Entry<Long, Operation> each : emptied.descendingMap().entrySet()) {
      if (first != null && first.completeNanos() <= each.getValue().completeNanos()) {
        each.setValue(first);
      }
      first = each.getValue();
    }
  }

  private void checkList(Operation list) {
    for (String element : told(list)) {
      Operation push = pushes.get(element);
      Operation take = takes.get(element);
      if (push != null && push.outcome() == Outcome.NOT_EXECUTED) {
        complain(element + " is there, and its push was reported as not executed", push, list);
      }
      if (take != null && take.completeNanos() < list.invokeNanos()) {
        complain(element + " was still there after it was taken", take, list);
      }
    }
  }

  /** Elements that were never pushed here must have come by moves with unknown results. */
  private void checkStrangers() {
    List<String> strangers =
        takes.keySet().stream().filter(element -> !pushes.containsKey(element)).toList();
    if (strangers.size() > unknownArrivals.size()) {
      String element = strangers.get(strangers.size() - 1);
      complain(element + " was never pushed", Objects.requireNonNull(takes.get(element)));
    }
  }

  private void checkMissing() {
    List<Missing> missing = new ArrayList<>();
    pushes.forEach(
        (element, push) -> {
          Operation proof = push.isOk() ? proofOfAbsence(element, push) : null;
          Operation take = takes.get(element);
          if (proof != null && take == null) {
            missing.add(new Missing(element, push, proof));
          } else if (proof != null && take != null && take.invokeNanos() > proof.completeNanos()) {
            complain(element + " was gone before it was taken", push, proof, take);
          }
        });
    missing.sort(Comparator.comparingLong(each -> each.proof().completeNanos()));
    unknownTakes.sort(Comparator.comparingLong(Operation::invokeNanos));
    int explained = 0;
    for (Missing each : missing) {
      boolean isExplained =
          explained < unknownTakes.size()
              && unknownTakes.get(explained).invokeNanos() <= each.proof().completeNanos();
      if (!isExplained) {
        complain(
            each.element()
                + " is lost: "
                + (explained + 1)
                + " elements were gone by then that no client has, and "
                + explained
                + " operations may have taken one",
            each.push(),
            each.proof());
        return;
      }
      explained++;
    }
  }

  /** An element that was pushed and that no client got. */
  private record Missing(String element, Operation push, Operation proof) {}

  /** The operation that first shows that an element is gone; null if none does. */
  private @Nullable Operation proofOfAbsence(String element, Operation push) {
    Map.Entry<Long, Operation> after = emptied.higherEntry(push.completeNanos());
    Operation first = after == null ? null : after.getValue();
    long atNanos = first == null ? NEVER : first.completeNanos();
    for (Operation list : lists) {
      if (list.invokeNanos() > push.completeNanos()
          && list.completeNanos() < atNanos
          && !told(list).contains(element)) {
        first = list;
        atNanos = list.completeNanos();
      }
    }
    return first;
  }

  private void complain(String reason, Operation... window) {
    violations.add(violation(reason, window));
  }

  private static Verdict.Violation violation(String reason, Operation... window) {
    return new Verdict.Violation(reason, List.of(), List.of(window));
  }
}
