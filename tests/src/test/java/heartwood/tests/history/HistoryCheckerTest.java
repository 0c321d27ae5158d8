package heartwood.tests.history;

import static heartwood.tests.history.OperationKind.APPEND;
import static heartwood.tests.history.OperationKind.COUNT;
import static heartwood.tests.history.OperationKind.DEL;
import static heartwood.tests.history.OperationKind.GET;
import static heartwood.tests.history.OperationKind.INCR;
import static heartwood.tests.history.OperationKind.PAST;
import static heartwood.tests.history.OperationKind.READ;
import static heartwood.tests.history.OperationKind.SET;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Histories that one knows the verdict of. */
class HistoryCheckerTest {
  @Test
  void readOverlappingAWriteMayReturnEitherValue() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .ok(1, 2, 9, SET, "b", null)
            .ok(2, 3, 4, GET, null, "a")
            .ok(3, 3, 5, GET, null, "b");

    assertThat(history.judge().isLinearizable()).isTrue();
  }

  @Test
  void aStaleReadIsFound() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .ok(1, 2, 3, SET, "b", null)
            .ok(2, 4, 5, GET, null, "a");

    HistoryVerdict judgement = history.judge();

    assertThat(judgement.isLinearizable()).isFalse();
    assertThat(judgement.text())
        .contains("broken: k: a read returned a, which was not the value then")
        .contains("before this it was b")
        .contains("client 2   GET: a")
        .doesNotContain("SET a"); // The window begins behind it.
  }

  @Test
  void unreadWriteMayBeOrderedAfterADelete() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .ok(2, 2, 4, DEL, null, "1")
            .ok(1, 3, 5, SET, "b", null)
            .ok(2, 6, 7, DEL, null, "1");

    assertThat(history.judge().isLinearizable()).isTrue();
  }

  @Test
  void readOfTheOldValueAfterTheNewOneIsFound() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .ok(1, 2, 9, SET, "b", null)
            .ok(2, 3, 4, GET, null, "b")
            .ok(3, 5, 6, GET, null, "a");

    assertThat(history.judge().isLinearizable()).isFalse();
  }

  @Test
  void aLostUpdateIsFound() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, INCR, null, "1")
            .ok(1, 2, 3, INCR, null, "2")
            .ok(2, 4, 5, COUNT, null, "1");

    assertThat(history.judge().isLinearizable()).isFalse();
  }

  @Test
  void anIncrementThatCountedTwiceIsFound() {
    Histories history = new Histories().ok(1, 0, 1, INCR, null, "1").ok(2, 2, 3, COUNT, null, "2");

    assertThat(history.judge().isLinearizable()).isFalse();
  }

  @Test
  void anUnknownIncrementMayCountLateOnceOrNever() {
    Histories history =
        new Histories()
            .unknown(1, 0, 1, INCR, null)
            .ok(2, 2, 3, COUNT, null, null)
            .ok(2, 4, 5, INCR, null, "2")
            .ok(2, 6, 7, COUNT, null, "2");

    assertThat(history.judge().isLinearizable()).isTrue();
    assertThat(history.ok(2, 8, 9, COUNT, null, "3").judge().isLinearizable()).isFalse();
  }

  @Test
  void aWriteThatWasNotExecutedMustNotBeSeen() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .notExecuted(1, 2, 3, SET, "b")
            .ok(2, 4, 5, GET, null, "b");

    assertThat(history.judge().text())
        .contains("a read returned b, which was reported as not executed");
  }

  @Test
  void valueThatWasNeverWrittenIsFound() {
    Histories history = new Histories().ok(1, 0, 1, SET, "a", null).ok(2, 2, 3, GET, null, "z");

    assertThat(history.judge().text()).contains("a read returned z, which nobody wrote");
  }

  @Test
  void aValueIsNotReadBeforeItIsWritten() {
    Histories history = new Histories().ok(2, 0, 1, GET, null, "a").unknown(1, 2, 3, SET, "a");

    assertThat(history.judge().text()).contains("which was written later");
  }

  @Test
  void uncertainWriteMayTakeEffectLateButOnlyOnce() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", null)
            .unknown(1, 2, 3, SET, "b")
            .ok(2, 10, 11, GET, null, "a")
            .ok(2, 20, 21, GET, null, "b");

    assertThat(history.judge().isLinearizable()).isTrue();
    history.ok(2, 30, 31, SET, "c", null).ok(2, 40, 41, GET, null, "b");
    assertThat(history.judge().isLinearizable()).isFalse();
  }

  @Test
  void anUnknownDeletionExplainsOneAbsence() {
    Histories history =
        new Histories()
            .ok(1, 0, 1, SET, "a", "1")
            .unknown(1, 2, 3, DEL, null)
            .ok(2, 4, 5, SET, "b", "0")
            .ok(2, 6, 7, SET, "c", "1");

    assertThat(history.judge().isLinearizable()).isTrue();
    assertThat(history.ok(2, 8, 9, SET, "d", "1").judge().isLinearizable()).isFalse();
  }

  @Test
  void unreadUncertainWriteExplainsThatAKeyExists() {
    Histories history = new Histories().unknown(1, 0, 1, SET, "a").ok(2, 2, 3, DEL, null, "1");

    assertThat(history.judge().isLinearizable()).isTrue();
    assertThat(history.ok(2, 4, 5, DEL, null, "1").judge().isLinearizable()).isFalse();
  }

  @Test
  void appendsKeepTheirOrder() {
    Histories history =
        new Histories()
            .ok(1, 0, 5, APPEND, "a;", "2")
            .ok(2, 0, 5, APPEND, "b;", "4")
            .unknown(3, 0, 5, APPEND, "c;")
            .ok(1, 6, 7, READ, null, "a;b;")
            .ok(1, 8, 9, READ, null, "a;b;c;");

    assertThat(history.judge().isLinearizable()).isTrue();
    assertThat(history.ok(1, 10, 11, READ, null, "b;a;c;").judge().isLinearizable()).isFalse();
  }

  @Test
  void unreadAppendStillCountsInTheLength() {
    Histories history =
        new Histories().unknown(1, 0, 1, APPEND, "a;").ok(2, 2, 3, APPEND, "b;", "4");

    assertThat(history.judge().isLinearizable()).isTrue();
    assertThat(history.ok(2, 4, 5, READ, null, "b;").judge().isLinearizable()).isFalse();
  }

  @Test
  void onePipelineKeepsItsOrder() {
    Histories inOrder = new Histories().ok(1, 0, 5, INCR, null, "1").ok(1, 0, 5, INCR, null, "2");
    Histories turned = new Histories().ok(1, 0, 5, INCR, null, "2").ok(1, 0, 5, INCR, null, "1");

    assertThat(inOrder.judge().isLinearizable()).isTrue();
    assertThat(turned.judge().isLinearizable()).isFalse();
  }

  @Test
  void historicalReadsMustBeRepeatable() {
    Histories history = new Histories().ok(1, 0, 1, PAST, "@7", "a").ok(1, 2, 3, PAST, "@8", "b");

    assertThat(history.ok(2, 4, 5, PAST, "@7", "a").judge().isLinearizable()).isTrue();
    assertThat(history.ok(2, 6, 7, PAST, "@7", null).judge().text())
        .contains("two reads of the key at @7 were told different values");
  }

  @Test
  void abortedSearchGivesNoVerdict() {
    Histories history = new Histories();
    for (int i = 0; i < 9; i++) {
      history.ok(i, 0, 10 + i, SET, "v" + i, null);
    }
    history.ok(20, 30, 31, GET, null, "nobody's");

    HistoryVerdict judgement = new HistoryChecker(100).judge(history.operations());

    assertThat(judgement.isLinearizable()).isFalse();
    assertThat(judgement.text()).contains("undecided: k: more than 100 configurations");
  }

  @Test
  void anUndecidedHistoryIsNotCalledWrong() {
    HistoryVerdict judgement =
        new HistoryVerdict(
            1, 1, List.of(), List.of(new HistoryVerdict.Open("k", "too many orders")));

    assertThat(judgement.isLinearizable()).isFalse();
    assertThat(judgement.text()).startsWith("UNDECIDED");
  }
}
