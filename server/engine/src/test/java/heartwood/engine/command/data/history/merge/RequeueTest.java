package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** REQUEUE gives a deleted list its elements back beside the new ones. */
@NullMarked
class RequeueTest {
  private static final String ALL = "LRANGE q 0 -1";

  private final UndoCase queue = new UndoCase(12);

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      UNLINK q  | LPUSH q x           | [x, a, b]
      FLUSHALL  | RPUSH q x           | [a, b, x]
      DEL q     | RPUSH q x y z       | [a, b, x, y, z]
      DEL q     | LPUSH q x y z       | [z, y, x, a, b]
      DEL q     | LPUSH q x; RPOP q   | [a, b]
      DEL q     | SET other 1         | [a, b]
      """)
  void oldElementsReturnOnceAtTheOtherEnd(String deletion, String later, String elements) {
    queue.given("RPUSH q a b").bad(deletion).good(later.split("; ", -1));

    assertThat(queue.listed("q", "REQUEUE")).isEmpty();
    assertThat(queue.listed("q", "REQUEUE PREVIEW")).containsExactly("key nil");
    assertThat(queue.undo("REQUEUE")).isEmpty();
    assertThat(queue.undo("REQUEUE")).isEmpty();
    assertThat(queue.undo("REQUEUE ONLYDELETED")).isEmpty();

    assertThat(queue.read(ALL)).isEqualTo(elements);
  }

  @Test
  void jobsOfTheIntervalAreNeitherLostNorDoubled() {
    queue
        .given("RPUSH q a b")
        .bad("LPOP q", "DEL q", "RPUSH q c", "LPOP q", "RPUSH q d", "DEL q", "RPUSH q e");

    assertThat(queue.undo("REQUEUE")).isEmpty();
    assertThat(queue.read(ALL)).isEqualTo("[b, d, e]");
  }

  @Test
  void takingBackRemovesOnlyTheReturnedElementsThatStillWait() {
    queue.given("RPUSH q a b c").bad("DEL q").good("RPUSH q x");
    queue.undo("REQUEUE");

    assertThat(queue.good("LPOP q", "RPUSH q y").takeBack("KEEP")).isEmpty();
    assertThat(queue.read(ALL)).isEqualTo("[x, y]");
    assertThat(queue.undo("REQUEUE")).isEqualTo(Map.of("q", "doubt"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      LPUSH q x    | SET other 1  | [x, a, b]
      RPUSH q x    | SET other 1  | [a, b, x]
      LPUSH q x    | LPUSH q y    | [y, x, a, b]
      SET other 1  | LPUSH q y    | [y, a, b]
      """)
  void requeueThatWasTakenBackRunsAgainAtTheSameEnd(String before, String after, String elements) {
    queue.given("RPUSH q a b").bad("DEL q").good(before).undo("REQUEUE");
    assertThat(queue.good(after).takeBack("KEEP")).isEmpty();

    assertThat(queue.undo("REQUEUE")).isEmpty();

    assertThat(queue.read(ALL)).isEqualTo(elements);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
      RPUSH q a                              | LPUSH q x; RPUSH q y                   | amended
      RPUSH q a                              | RPUSH q x y; LREM q 1 x                | amended
      RPUSH q a                              | RPUSH wait x; LMOVE wait q LEFT RIGHT  | move
      RPUSH wait a; LMOVE wait q LEFT RIGHT  | SET other 1                            | move
      """)
  void listThatIsNoPlainQueueStays(String before, String later, String cause) {
    queue.given(before.split("; ", -1)).bad("DEL q").good(later.split("; ", -1));
    String elements = queue.read(ALL);

    assertThat(queue.listed("q", "REQUEUE")).hasSize(1);
    assertThat(queue.undo("REQUEUE")).isEqualTo(Map.of("q", cause));
    assertThat(queue.read(ALL)).isEqualTo(elements);
  }

  @Test
  void idsStayAwayOnceTheirCounterHasBegunAgain() {
    queue
        .given(job(1), job(2), job(3), "RPOP bull:mail:wait; DEL bull:mail:1")
        .bad("FLUSHALL")
        .good(job(1));

    assertThat(queue.undo("REQUEUE")).containsEntry("bull:mail:wait", "ids");
    assertThat(queue.read("LRANGE bull:mail:wait 0 -1")).isEqualTo("[1]");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void idsReturnIfNoneWasUsedAgain(boolean isFlush) {
    queue
        .given(job(1), job(2))
        .bad(isFlush ? "FLUSHALL" : "DEL bull:mail:wait")
        .good(isFlush ? "SET other 1" : job(3));

    assertThat(queue.undo("REQUEUE COUNT 1")).isEmpty();
    assertThat(queue.read("LRANGE bull:mail:wait 0 -1"))
        .isEqualTo(isFlush ? "[2, 1]" : "[3, 2, 1]");
  }

  @Test
  void anotherQueueWithTheSamePrefixIsNoCompanion() {
    queue
        .given("LPUSH queue:a old", "LPUSH queue:b old")
        .bad("FLUSHALL")
        .good("LPUSH queue:a new", "LPUSH queue:b new");

    assertThat(queue.undo("REQUEUE")).isEmpty();
  }

  private static String job(int id) {
    return "INCR bull:mail:id; HSET bull:mail:%d data x; LPUSH bull:mail:wait %d".formatted(id, id);
  }
}
