package heartwood.tests.history;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Judges a whole history, object by object: a history is linearizable if each object's history is
 * (Herlihy and Wing, "Linearizability", 1990, theorem 1). Only {@link CrossKeyOrder} needs several
 * objects. Immutable.
 */
public final class HistoryChecker {
  private static final long MAX_CONFIGURATIONS = 5_000_000;

  private final long maxConfigurations;

  public HistoryChecker() {
    this(MAX_CONFIGURATIONS);
  }

  /**
   * Creates a checker with the given search limit.
   *
   * @param maxConfigurations the limit for one key; each takes some 150 bytes
   */
  public HistoryChecker(long maxConfigurations) {
    this.maxConfigurations = maxConfigurations;
  }

  public HistoryVerdict judge(List<Operation> operations) {
    Map<String, List<Operation>> byKey = new LinkedHashMap<>();
    for (Operation operation : operations) {
      boolean isPast = operation.kind() == OperationKind.PAST;
      String object = isPast ? "the past of " + operation.key() : operation.key();
      byKey.computeIfAbsent(object, key -> new ArrayList<>()).add(operation);
    }
    List<HistoryVerdict.Broken> broken = new ArrayList<>();
    QueueHistory.takenTwice(operations)
        .forEach(violation -> broken.add(new HistoryVerdict.Broken("queues", violation)));
    List<HistoryVerdict.Open> open = new ArrayList<>();
    for (Map.Entry<String, List<Operation>> entry : byKey.entrySet()) {
      String key = entry.getKey();
      if (entry.getValue().get(0).kind() == OperationKind.PAST) {
        HistoryReadChecker.judge(entry.getValue())
            .forEach(violation -> broken.add(new HistoryVerdict.Broken(key, violation)));
        continue;
      }
      if (entry.getValue().get(0).kind().isOfQueue()) {
        new QueueHistory(entry.getValue())
            .violations()
            .forEach(violation -> broken.add(new HistoryVerdict.Broken(key, violation)));
        continue;
      }
      Verdict verdict =
          new LinearizabilitySearch(new KeyHistory(entry.getValue()), maxConfigurations).run();
      if (verdict instanceof Verdict.Violation violation) {
        broken.add(new HistoryVerdict.Broken(key, violation));
      } else if (verdict instanceof Verdict.Undecided undecided) {
        open.add(new HistoryVerdict.Open(key, undecided.reason()));
      }
    }
    if (broken.isEmpty()) {
      new CrossKeyOrder(operations)
          .violation()
          .ifPresent(violation -> broken.add(new HistoryVerdict.Broken("counters", violation)));
    }
    return new HistoryVerdict(operations.size(), byKey.size(), broken, open);
  }
}
