package heartwood.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The page survives whatever a visitor clicks or types. */
@Tag("slow")
@Tag("long")
class WalkTest {
  private static final int FIRST_SEED = Integer.getInteger("walk.first", 1);
  private static final int SEEDS = Integer.getInteger("walk.seeds", 2);
  private static final Path VISITOR = Path.of("src/test/resources/heartwood/simulator/visitor.js");

  static IntStream seeds() {
    return IntStream.range(FIRST_SEED, FIRST_SEED + SEEDS);
  }

  @ParameterizedTest(name = "seed {0}")
  @MethodSource("seeds")
  void noFrameThrowsInAWalkThroughAllScenes(int seed) throws Exception {
    assertThat(visit("tell(new Visitor(passFrames, " + seed + ").walk());", ""))
        .containsExactly("ok");
  }

  @Test
  void sceneWaitsWithItsWriteUntilThereIsANewLeader() throws Exception {
    List<String> told =
        visit(
            """
            for (const [scene, last] of [[2, /y = 2 is committed/], [6, /z = 4 is committed/]]) {
              visitor.open(scene);
              visitor.click('.node.leader');
              tell(last.exec(visitor.playUntil('#past', last)));
            }
            """,
            "");

    assertThat(told).containsExactly("y = 2 is committed", "z = 4 is committed");
  }

  @Test
  void sceneDoesNotRepeatWhatTheVisitorHasDone() throws Exception {
    List<String> told =
        visit(
            """
            visitor.open(3);
            visitor.click('.node.leader');
            visitor.playUntil('#past', /x = 8 is committed/);
            visitor.click('.node.stopped');
            passFrames(50);
            tell(document.getElementById('past').textContent.match(/n3 (stops|is back)/g));
            """,
            "");

    assertThat(told).containsExactly("n3 is back,n3 stops");
  }

  @Test
  void everyKeyIsFoundWithItsValue() throws Exception {
    List<String> told =
        visit(
            """
            visitor.open(1);
            tell(ODD_TEXTS.map((key, i) => visitor.putAndGet(key, ODD_TEXTS.at(-i))).join('') || 'ok');
            """,
            "");

    assertThat(told).containsExactly("ok");
  }

  @Test
  void addressWithAFarMomentOpensTheLastPossibleOne() throws Exception {
    assertThat(visit("tell(document.getElementById('clock').textContent);", "scene=2&t=70000"))
        .containsExactly("60000 ms");
  }

  private static List<String> visit(String script, String fragment) throws Exception {
    String start = Files.readString(VISITOR) + "const visitor = new Visitor(passFrames);";
    return Chromium.runInPage(start + script, fragment);
  }
}
