package heartwood.tests.history;

import static heartwood.tests.history.OperationKind.LIST;
import static heartwood.tests.history.OperationKind.POP;
import static heartwood.tests.history.OperationKind.PUSH;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Histories of queues that one knows the verdict of. */
class QueueHistoryTest {
  private final Histories history = new Histories();

  @Test
  void elementsThatAreTakenInTheirOrderAreFine() {
    history
        .ok(1, 0, 1, PUSH, "a b", null)
        .ok(1, 2, 5, PUSH, "c", null)
        .ok(2, 2, 3, POP, null, "a")
        .ok(3, 2, 4, POP, null, "b c")
        .ok(2, 6, 7, POP, null, null)
        .ok(1, 6, 9, PUSH, "d", null)
        .ok(3, 8, 9, LIST, null, "d");

    assertThat(history.judge().isLinearizable()).isTrue();
  }

  @Test
  void anElementThatTwoClientsGotIsFound() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(2, 2, 3, POP, null, "a").ok(3, 2, 3, POP, null, "a");

    assertThat(history.judge().text()).contains("a was taken twice");
  }

  @Test
  void elementPoppedFromBothSourceAndDestinationIsFound() {
    List<Operation> operations = new ArrayList<>();
    operations.addAll(QueueCall.push("q", List.of("a")).done(1, null, List.of(), 0, 1));
    operations.addAll(QueueCall.move("q", "r").failed(2, Outcome.UNKNOWN, 2, 3));
    operations.addAll(QueueCall.pop(List.of("q"), 1).done(3, "q", List.of("a"), 4, 5));
    assertThat(new HistoryChecker().judge(operations).isLinearizable()).isTrue();

    operations.addAll(QueueCall.pop(List.of("r"), 1).done(3, "r", List.of("a"), 6, 7));

    assertThat(new HistoryChecker().judge(operations).text())
        .contains("a was taken from two queues");
  }

  @Test
  void aLostElementIsFound() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(1, 2, 3, PUSH, "b", null).ok(2, 4, 5, POP, null, "b");

    assertThat(history.judge().text()).contains("a is lost");
  }

  @Test
  void anUnknownPopExplainsOneMissingElement() {
    history
        .ok(1, 0, 1, PUSH, "a", null)
        .ok(1, 2, 3, PUSH, "b", null)
        .unknown(2, 2, 3, POP, null)
        .ok(3, 4, 5, LIST, null, "b");
    assertThat(history.judge().isLinearizable()).isTrue();

    history.ok(3, 6, 7, POP, null, null);

    assertThat(history.judge().text()).contains("b is lost");
  }

  @Test
  void laterPopDoesNotExplainAMissingElement() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(3, 4, 5, POP, null, null).unknown(2, 6, 7, POP, null);

    assertThat(history.judge().text()).contains("a is lost");
  }

  @Test
  void emptyReplyFromANonEmptyQueueIsFound() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(2, 2, 5, POP, null, null).ok(3, 6, 7, POP, null, "a");

    assertThat(history.judge().text()).contains("a was gone before it was taken");
  }

  @Test
  void anElementThatOvertakesAnotherIsFound() {
    history
        .ok(1, 0, 1, PUSH, "a", null)
        .ok(1, 2, 3, PUSH, "b", null)
        .ok(2, 4, 5, POP, null, "b")
        .ok(2, 6, 7, POP, null, "a");

    assertThat(history.judge().text()).contains("a was gone before it was taken");
  }

  @Test
  void aPushThatWasNotExecutedMustNotBeSeen() {
    history.notExecuted(1, 0, 1, PUSH, "a").ok(2, 2, 3, POP, null, "a");

    assertThat(history.judge().text()).contains("its push was reported as not executed");
  }

  @Test
  void elementThatWasNeverPushedIsFound() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(2, 2, 3, POP, null, "z");

    assertThat(history.judge().text()).contains("z was never pushed");
  }

  @Test
  void poppedElementMustNotBeSeenAgain() {
    history.ok(1, 0, 1, PUSH, "a", null).ok(2, 2, 3, POP, null, "a").ok(2, 4, 5, LIST, null, "a");

    assertThat(history.judge().text()).contains("a was still there after it was taken");
  }
}
