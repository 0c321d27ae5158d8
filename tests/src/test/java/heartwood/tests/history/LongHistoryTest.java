package heartwood.tests.history;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Histories as long as a run of minutes makes them are judged in a bounded number of steps, which
 * the search counts as configurations. A valid history needs fewer than two for each operation.
 */
@Tag("slow")
@Tag("long")
class LongHistoryTest {
  private static final int OPERATIONS = 120_000;
  private static final int CLIENTS = 12;

  private final Random random = new Random(1);

  @Test
  void checksARegisterWithManyClients() {
    List<Operation> operations = new ArrayList<>();
    String value = Model.ABSENT;
    for (int i = 0; i < OPERATIONS; i++) {
      boolean isWrite = random.nextInt(3) == 0;
      Outcome outcome = isWrite && random.nextInt(50) == 0 ? Outcome.UNKNOWN : Outcome.OK;
      String argument = isWrite ? "v" + i : null;
      if (isWrite && (outcome == Outcome.OK || random.nextBoolean())) {
        value = "v" + i;
      }
      String told = isWrite || value.equals(Model.ABSENT) ? null : value;
      operations.add(
          at(i, isWrite ? OperationKind.SET : OperationKind.GET, argument, outcome, told));
    }

    assertLinearizable(operations);
    operations.add(last(OperationKind.GET, "v0"));
    assertBroken(operations, 8 * OPERATIONS);
  }

  @Test
  void checksACounterWithManyUncertainIncrements() {
    List<Operation> operations = new ArrayList<>();
    int sum = 0;
    for (int i = 0; i < OPERATIONS; i++) {
      Outcome outcome = random.nextInt(20) == 0 ? Outcome.UNKNOWN : Outcome.OK;
      if (outcome == Outcome.OK || random.nextBoolean()) {
        sum++;
      }
      String told = outcome == Outcome.OK ? Integer.toString(sum) : null;
      operations.add(at(i, OperationKind.INCR, null, outcome, told));
    }

    assertLinearizable(operations);
    operations.add(last(OperationKind.COUNT, Integer.toString(OPERATIONS + 1)));
    assertBroken(operations, 2 * OPERATIONS);
  }

  @Test
  void checksAFieldWithManyUncertainWritesAndDeletes() {
    List<Operation> operations = new ArrayList<>();
    String value = Model.ABSENT;
    for (int i = 0; i < 2_000; i++) {
      OperationKind kind =
          List.of(OperationKind.SET, OperationKind.DEL, OperationKind.GET).get(random.nextInt(3));
      boolean isUnknown = kind != OperationKind.GET && random.nextInt(40) == 0;
      boolean isThere = !value.equals(Model.ABSENT);
      String told =
          switch (kind) {
            case SET -> isThere ? "0" : "1";
            case DEL -> isThere ? "1" : "0";
            default -> isThere ? value : null;
          };
      if (kind != OperationKind.GET && (!isUnknown || random.nextBoolean())) {
        value = kind == OperationKind.SET ? "v" + i : Model.ABSENT;
      }
      operations.add(
          at(
              i,
              kind,
              kind == OperationKind.SET ? "v" + i : null,
              isUnknown ? Outcome.UNKNOWN : Outcome.OK,
              isUnknown ? null : told));
    }

    assertLinearizable(operations);
    operations.add(last(OperationKind.GET, "v0"));
    assertBroken(operations, 400_000);
  }

  private static void assertLinearizable(List<Operation> operations) {
    HistoryVerdict verdict = new HistoryChecker(2L * operations.size()).judge(operations);
    assertThat(verdict.isLinearizable()).as(verdict.text()).isTrue();
  }

  /** A search that reaches its limit is undecided, which does not count as broken. */
  private static void assertBroken(List<Operation> operations, long maxConfigurations) {
    HistoryVerdict verdict = new HistoryChecker(maxConfigurations).judge(operations);
    assertThat(verdict.broken()).as(verdict.text()).hasSize(1);
  }

  /** Each overlaps with some twelve others, and takes effect at its number. */
  private Operation at(
      int number,
      OperationKind kind,
      @Nullable String argument,
      Outcome outcome,
      @Nullable String result) {
    long micro = 1000L * (number + 1000);
    long from = micro - random.nextInt(6_000);
    long to = micro + random.nextInt(6_000);
    return new Operation(CLIENTS + number, "k", kind, argument, outcome, result, from, to);
  }

  private static Operation last(OperationKind kind, String result) {
    long late = 10L * 1000 * OPERATIONS;
    return new Operation(1, "k", kind, null, Outcome.OK, result, late, late + 1);
  }
}
