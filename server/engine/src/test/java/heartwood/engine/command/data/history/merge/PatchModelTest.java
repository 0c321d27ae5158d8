package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.ModelWrites.KEYS;
import static heartwood.engine.command.data.history.merge.ModelWrites.numbersOf;
import static heartwood.engine.command.data.history.merge.ModelWrites.send;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.merge.ModelWrites.Choice;
import heartwood.engine.command.data.history.merge.ModelWrites.Step;
import heartwood.engine.command.data.history.merge.ModelWrites.Write;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Undos select, scale, overlap, widen, repeat and are taken back, two at a time and with failovers,
 * while clients set and add. After each, the keys equal a replay of the commands on a new server.
 * In that replay, the newest undo that selects a command decides about it, unless it was taken
 * back.
 */
@NullMarked
class PatchModelTest {
  private static final int SLICE_BYTES = 4000;

  /** A write that has run. */
  private record Sent(long revision, long millis, Write write) {}

  /**
   * @param choice null if it only takes undos back
   */
  private record Undo(long to, long until, @Nullable Choice choice) {
    boolean covers(long revision) {
      return to < revision && revision <= until;
    }

    boolean takesUndos() {
      return choice == null || choice.options().isEmpty();
    }

    String options() {
      return "TO @%d UNTIL @%d ONCONFLICT SUBTRACT".formatted(to, until)
          + (choice == null ? " ONLYREWOUND" : choice.options());
    }
  }

  /** An undo that has ended with this revision. */
  private record Done(long revision, Undo undo) {}

  @Test
  void withAllHistoryEachKeyEqualsTheReplayAndNothingIsNamed() {
    Map<String, Integer> outcomes =
        OracleSeeds.run(PatchModelTest::draw, (writes, seed) -> new Run(seed, false).check(writes));

    System.out.println("keys after each undo of the model: " + outcomes);
    assertThat(outcomes).containsOnlyKeys("changed", "unchanged");
  }

  @Test
  void withPurgesAndAMovingHorizonEachKeyEqualsTheReplayOrIsNamed() {
    Map<String, Integer> outcomes =
        OracleSeeds.run(PatchModelTest::draw, (writes, seed) -> new Run(seed, true).check(writes));

    System.out.println("keys after each undo of the model with a short history: " + outcomes);
    assertThat(outcomes).containsKeys("changed", "unchanged", "named");
  }

  private static List<Write> draw(long seed) {
    return ModelWrites.draw(seed, deletes(seed));
  }

  /** FIELD cannot bring a deleted key back, so a seed has only one of the two. */
  private static boolean deletes(long seed) {
    return seed % 3 == 0;
  }

  /** One seed. Not thread-safe. */
  private static final class Run {
    private final IncidentServer server = new IncidentServer();
    private final List<Sent> sent = new ArrayList<>();
    private final List<Done> done = new ArrayList<>();
    private final Set<String> named = new HashSet<>();
    private final List<String> outcomes = new ArrayList<>();
    private final long seed;
    private final boolean losesHistory;
    private final SplittableRandom random;

    /** The revisions at which an interval may begin or end. None lies inside an undo. */
    private final List<Long> moments = new ArrayList<>();

    Run(long seed, boolean losesHistory) {
      this.seed = seed;
      this.losesHistory = losesHistory;
      random = new SplittableRandom(31 * seed);
      moments.add(ModelWrites.fill(server, seed));
    }

    List<String> check(List<Write> writes) {
      for (int i = 0; i < writes.size(); i++) {
        write(writes.get(i));
        moments.add(server.data.revision);
        if (losesHistory && random.nextInt(12) == 0) {
          loseHistory();
        }
        while (random.nextInt(5) == 0) {
          boolean takesNextWrite = i + 1 < writes.size() && random.nextInt(3) == 0;
          undoAndJudge(takesNextWrite ? writes.get(++i) : null);
        }
      }
      return outcomes;
    }

    private void write(Write write) {
      List<Step> steps = ModelWrites.effectiveSteps(write, server);
      server.connect(write.origin());
      long revision = server.data.revision + 1;
      send(server, steps.stream());
      sent.add(new Sent(revision, server.data.stampMillis, new Write(write.origin(), steps)));
    }

    private void loseHistory() {
      if (random.nextInt(4) == 0) {
        server.purge(ModelWrites.pick(random, KEYS));
      } else {
        moments.subList(0, random.nextInt(moments.size())).clear();
        server.raiseHorizon(moments.get(0));
      }
    }

    /**
     * @param between a write that comes between the plan and its patch
     */
    private void undoAndJudge(@Nullable Write between) {
      List<String> before = KEYS.stream().map(key -> numbersOf(server, key)).toList();
      Undo undo = drawUndo();
      Undo other = random.nextInt(4) == 0 ? drawUndo() : null;
      if (random.nextInt(6) == 0) {
        // The leader dies before some patch, and the client repeats the undo.
        server.plannedUndo(
            "*", undo.options() + " COUNT 1", SLICE_BYTES, () -> random.nextInt(3) > 0);
        other = null;
      }
      Undo second = other;
      boolean[] isFirstPatch = {true};
      run(
          undo,
          () -> {
            if (isFirstPatch[0] && between != null) {
              write(between);
            }
            if (isFirstPatch[0] && second != null) {
              run(second, () -> true);
            }
            isFirstPatch[0] = false;
            return true;
          });
      moments.add(server.data.revision);

      IncidentServer replay = replay();
      for (String key : KEYS) {
        String actual = numbersOf(server, key);
        if (!named.contains(key)) {
          assertThat(actual).as("%s after %s", key, done).isEqualTo(numbersOf(replay, key));
        }
        outcomes.add(
            named.contains(key) ? "named" : before.contains(actual) ? "unchanged" : "changed");
      }
    }

    private Undo drawUndo() {
      int first = random.nextInt(moments.size());
      long until = moments.get(random.nextInt(first, moments.size()));
      Choice choice = ModelWrites.choose(random.nextLong());
      if (deletes(seed)) {
        choice = new Choice(choice.origin(), choice.commands(), "", choice.scale());
      }
      return new Undo(moments.get(first), until, random.nextInt(5) == 0 ? null : choice);
    }

    private void run(Undo undo, BooleanSupplier goesOn) {
      Map<String, String> reasons = server.plannedUndo("*", undo.options(), SLICE_BYTES, goesOn);
      done.add(new Done(server.data.revision, undo));
      assertThat(losesHistory || reasons.isEmpty()).as("%s after %s", reasons, done).isTrue();
      named.addAll(reasons.keySet());
    }

    private IncidentServer replay() {
      List<Undo> newestFirst = new ArrayList<>();
      for (int i = done.size() - 1; i >= 0; i--) {
        long revision = done.get(i).revision;
        if (newestFirst.stream().noneMatch(later -> later.takesUndos() && later.covers(revision))) {
          newestFirst.add(done.get(i).undo);
        }
      }
      IncidentServer replay = new IncidentServer();
      ModelWrites.fill(replay, seed);
      for (Sent each : sent) {
        replay.data.stampMillis = each.millis - 1;
        send(replay, each.write.steps().stream().flatMap(step -> decided(each, step, newestFirst)));
      }
      return replay;
    }

    private static Stream<Step> decided(Sent sent, Step step, List<Undo> newestFirst) {
      for (Undo undo : newestFirst) {
        if (undo.choice != null
            && undo.covers(sent.revision)
            && undo.choice.takes(sent.write, step)) {
          return undo.choice.corrected(step);
        }
      }
      return Stream.of(step);
    }
  }
}
