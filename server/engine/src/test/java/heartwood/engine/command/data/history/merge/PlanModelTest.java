package heartwood.engine.command.data.history.merge;

import static heartwood.engine.command.data.history.merge.ModelWrites.KEYS;
import static heartwood.engine.command.data.history.merge.ModelWrites.choose;
import static heartwood.engine.command.data.history.merge.ModelWrites.numbersOf;
import static heartwood.engine.command.data.history.merge.ModelWrites.send;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.history.merge.ModelWrites.Choice;
import heartwood.engine.command.data.history.merge.ModelWrites.Step;
import heartwood.engine.command.data.history.merge.ModelWrites.Write;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Where clients only set and add, a plan is exact and names nothing. The oracle replays the
 * commands that are not selected, or the corrected ones, on a second server, and has no other rule.
 */
@NullMarked
class PlanModelTest {
  @Test
  void eachKeyEqualsTheReplayWithoutTheSelectedCommands() {
    Map<String, Integer> outcomes =
        OracleSeeds.run(
            seed -> ModelWrites.draw(seed, choose(seed).field().isEmpty()), PlanModelTest::check);

    System.out.println("keys in the model of plans: " + outcomes);
    assertThat(outcomes).containsKeys("restored", "overwritten", "unchanged");
  }

  private static List<String> check(List<Write> writes, long seed) {
    Choice choice = choose(seed);
    IncidentServer damaged = new IncidentServer();
    IncidentServer replay = new IncidentServer();
    ModelWrites.fill(replay, seed);
    long to = ModelWrites.fill(damaged, seed);
    long until = to;
    for (int i = 0; i < writes.size(); i++) {
      Write write = writes.get(i);
      boolean isInside = i < writes.size() * 3 / 4;
      List<Step> steps = ModelWrites.effectiveSteps(write, damaged);
      damaged.connect(write.origin());
      long revision = send(damaged, steps.stream());
      until = isInside ? revision : until;
      replay.data.stampMillis = damaged.data.stampMillis - 1;
      send(
          replay,
          steps.stream()
              .flatMap(
                  step ->
                      isInside && choice.takes(write, step)
                          ? choice.corrected(step)
                          : Stream.of(step)));
    }
    String options =
        "TO @%d UNTIL @%d ONCONFLICT SUBTRACT COUNT 2".formatted(to, until) + choice.options();
    PlanRunner plans = new PlanRunner(damaged);
    List<String> outcomes = KEYS.stream().map(key -> plans.plan(key, options).outcome()).toList();

    assertThat(plans.undo(KEYS, options)).as("named by %s", options).isEmpty();
    for (String key : KEYS) {
      assertThat(numbersOf(damaged, key))
          .as("%s after %s", key, options)
          .isEqualTo(numbersOf(replay, key));
    }
    return outcomes;
  }
}
