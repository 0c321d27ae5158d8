package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/**
 * Plays producers, workers, deletions and undos on one list, also between the slices of an undo.
 * Its model is a deque, and the jobs that each deletion took from it. Not thread-safe.
 */
@NullMarked
final class QueueOracle {
  enum Step {
    PUSH,
    PUSH_MANY,
    POP,
    POP_MANY,
    DELETE,
    FLUSH,
    UNDO,
    TAKE_BACK
  }

  private final IncidentServer server;
  private final SplittableRandom random;
  private final boolean pushesLeft;

  /** From the oldest job to the newest. */
  private final Deque<String> waiting = new ArrayDeque<>();

  private final List<String> deleted = new ArrayList<>();
  private final List<String> outcomes = new ArrayList<>();
  private List<String> returned = List.of();
  private long beforeReturn;
  private int jobCount;

  /** Whether an undo was taken back after a worker had got one of its jobs. */
  private boolean isSpent;

  private final int version;
  private final Origin good;

  QueueOracle(long seed, int version) {
    this.version = version;
    // A plan removes the pushes that its selector matches. Version 12 undoes only the deletion.
    good = version > 12 ? Origin.B1 : Origin.A2;
    random = new SplittableRandom(seed);
    pushesLeft = random.nextBoolean();
    server = new IncidentServer(seed % 3 == 0 ? 11 : 12);
  }

  static List<Step> draw(long seed) {
    SplittableRandom random = new SplittableRandom(~seed);
    List<Step> choices = new ArrayList<>(List.of(Step.values()));
    choices.addAll(List.of(Step.PUSH, Step.PUSH, Step.PUSH, Step.POP, Step.UNDO));
    return Stream.generate(() -> choices.get(random.nextInt(choices.size()))).limit(25).toList();
  }

  List<String> check(List<Step> steps) {
    long to = server.write("", "SET other 1");
    for (Step step : steps) {
      switch (step) {
        case UNDO -> undo(to);
        case TAKE_BACK -> takeBack();
        default -> write(step);
      }
      List<String> actual = new ArrayList<>();
      Replies.list(server.call("LRANGE q 0 -1")).forEach(job -> actual.add(KeyValue.unquoted(job)));
      if (pushesLeft) {
        Collections.reverse(actual);
      }
      assertThat(actual).as("after %s", step).isEqualTo(List.copyOf(waiting));
    }
    return outcomes;
  }

  private void write(Step step) {
    boolean isBad = step == Step.DELETE || step == Step.FLUSH;
    server.connect(isBad ? Origin.A1 : good);
    int count = step == Step.PUSH_MANY || step == Step.POP_MANY ? 1 + random.nextInt(60) : 1;
    if (isBad) {
      server.write("", step == Step.FLUSH ? "FLUSHALL" : "UNLINK q");
      deleted.addAll(waiting);
      waiting.clear();
    } else if (step == Step.PUSH || step == Step.PUSH_MANY) {
      List<String> jobs = Stream.generate(() -> "job" + jobCount++).limit(count).toList();
      server.write("", (pushesLeft ? "LPUSH q " : "RPUSH q ") + String.join(" ", jobs));
      waiting.addAll(jobs);
    } else {
      server.write(
          "",
          (random.nextBoolean()
                  ? (pushesLeft ? "RPOP q " : "LPOP q ")
                  : "LMPOP 1 q " + (pushesLeft ? "RIGHT" : "LEFT") + " COUNT ")
              + count);
      IntStream.range(0, count).forEach(i -> waiting.pollFirst());
    }
  }

  private void undo(long to) {
    server.upgradeTo(version);
    long before = server.data.revision;
    String selector =
        List.of("", " ONLYDELETED", Origin.A1.addressOption(), Origin.A1.connectionOption())
            .get(random.nextInt(4));
    if (deleted.isEmpty() && !selector.contains("ONLYDELETED")) {
      return; // Without a deletion, it would undo the pushes and pops.
    }
    if (isNamed("TO @" + to + " UNTIL @" + before + " REQUEUE" + selector)) {
      assertThat(isSpent).as("a plain queue is named").isTrue();
      outcomes.add("named");
    } else if (!deleted.isEmpty()) {
      returned = List.copyOf(deleted);
      beforeReturn = before;
      deleted.addAll(waiting);
      waiting.clear();
      waiting.addAll(deleted);
      deleted.clear();
      outcomes.add("returned");
    }
  }

  private void takeBack() {
    if (returned.isEmpty()) {
      return;
    }
    assertThat(
            isNamed(
                "TO @"
                    + beforeReturn
                    + " UNTIL @"
                    + server.data.revision
                    + " ONLYREWOUND ONCONFLICT MERGE"))
        .as("is named")
        .isFalse();
    List<String> left = returned.stream().filter(waiting::contains).toList();
    isSpent |= left.size() < returned.size();
    waiting.removeAll(left);
    deleted.addAll(0, left);
    returned = List.of();
    outcomes.add("taken back");
  }

  private boolean isNamed(String options) {
    boolean isNamed = false;
    String cursor = "0";
    do {
      List<?> page =
          Replies.list(
              server.rewind(
                  "REWIND MATCH q " + options + " CURSOR " + cursor,
                  300,
                  () -> {
                    // The model returns the jobs only after the last page.
                    boolean isAsModelled = KeyValue.number(server.call("LLEN q")) == waiting.size();
                    if (random.nextInt(3) == 0 && isAsModelled) {
                      write(random.nextBoolean() ? Step.PUSH : Step.POP);
                    }
                    return true;
                  }));
      isNamed |=
          Replies.list(page.get(3)).stream()
              .anyMatch(key -> KeyValue.number(Replies.list(key).get(4)) > 0);
      cursor = KeyValue.unquoted(page.get(1));
    } while (!cursor.equals("0"));
    return isNamed;
  }
}
