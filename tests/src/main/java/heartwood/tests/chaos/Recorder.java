package heartwood.tests.chaos;

import heartwood.tests.history.HistoryFile;
import heartwood.tests.history.Operation;
import heartwood.testsupport.Unchecked;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Records the operations of clients, in memory and in a file, and the results of their own checks.
 * Thread-safe.
 */
final class Recorder {
  private static final int MAX_FAILURES_PER_CHECK = 3;

  private final long startNanos = System.nanoTime();
  private final HistoryFile file;
  private final List<Operation> operations = new ArrayList<>();
  private final Map<String, Integer> errors = new TreeMap<>();
  private final Map<String, Integer> checkCounts = new TreeMap<>();
  private final Map<String, Integer> failureCounts = new TreeMap<>();
  private final List<String> failures = new ArrayList<>();

  Recorder(HistoryFile file) {
    this.file = file;
  }

  /** Nanoseconds since the history began. */
  long now() {
    return System.nanoTime() - startNanos;
  }

  synchronized void add(Operation operation) {
    operations.add(operation);
    Unchecked.run(() -> file.add(operation));
  }

  /** Counts an error that a client got, by its first word. */
  synchronized void onError(String message) {
    int end = message.indexOf(' ');
    errors.merge(end < 0 ? message : message.substring(0, end), 1, Integer::sum);
  }

  /** Names checks that must run at least once. */
  synchronized void expect(String... checks) {
    List.of(checks).forEach(check -> checkCounts.putIfAbsent(check, 0));
  }

  synchronized void count(String check) {
    checkCounts.merge(check, 1, Integer::sum);
  }

  /** Counts a check, and keeps the evidence of its first failures. */
  synchronized void check(String check, boolean holds, Object evidence) {
    count(check);
    if (!holds && failureCounts.merge(check, 1, Integer::sum) <= MAX_FAILURES_PER_CHECK) {
      failures.add(check + ": " + evidence);
    }
  }

  synchronized Map<String, Integer> checkCounts() {
    return new TreeMap<>(checkCounts);
  }

  synchronized List<String> failures() {
    return List.copyOf(failures);
  }

  synchronized List<Operation> operations() {
    return List.copyOf(operations);
  }

  /** How often clients got each error, by its first word. */
  synchronized Map<String, Integer> errors() {
    return new TreeMap<>(errors);
  }
}
