package heartwood.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The page as a browser opens it from disk. */
@Tag("slow")
@Tag("long")
class PageTest {
  @Test
  void eachSceneShowsItsExplanation() throws Exception {
    List<String> told =
        Chromium.run(
            """
            for (const scene of SCENES) {
              const world = new World(exports);
              world.begin(scene);
              while (world.now < 700) {
                world.tick();
              }
              tell(world.story.events.map(event => event.title).join(' '));
            }
            """,
            "elements.js",
            "story.js",
            "world.js",
            "scenes.js",
            "core.js");

    assertThat(told).hasSize(6);
    assertThat(told.get(0)).containsPattern("hears no leader.*asks for votes.*leads term 1");
    assertThat(told.get(1)).contains("x = 7 is committed", "y = 2 is committed");
    assertThat(told.get(2)).containsPattern("n3 stops.*leads term.*x = 8 is committed.*n3 is back");
    assertThat(told.get(3)).containsPattern("both ask for votes.*Nobody wins term.*leads term");
    assertThat(told.get(4)).containsPattern("takes x = 9.*x = 5 is committed.*n1 drops one entry");
    assertThat(told.get(5)).containsPattern("n5 is back.*n5 starts from a snapshot");
  }

  @Test
  void userCanStopNodesWritePartitionAndStepBack() throws Exception {
    List<String> shown =
        Chromium.runInPage(
            """
            const textOf = id => document.getElementById(id).textContent;
            const press = key => document.body.dispatchEvent(new KeyboardEvent('keydown', { key, bubbles: true }));
            const stepUntil = (id, pattern) => {
              for (let left = 200; left > 0 && !pattern.test(textOf(id)); left--) {
                document.getElementById('step').click();
              }
              tell(textOf(id));
            };
            tell(textOf('title'));
            document.querySelector('.node').dispatchEvent(new MouseEvent('click'));
            tell(textOf('title'));
            press('1');
            tell(textOf('title'));
            document.getElementById('key').value = 'k';
            document.getElementById('value').value = '5';
            document.getElementById('client').requestSubmit();
            stepUntil('reply', /answers:/);
            document.getElementById('get').click();
            stepUntil('reply', /made sure/);
            press('w');
            tell(textOf('title'));
            stepUntil('title', /leads/);
            document.querySelector('#past li:last-child button').click();
            tell(textOf('clock') + ' ' + textOf('title'));
            press('ArrowLeft');
            const top = document.querySelector('header').getBoundingClientRect().top; // Below these lines.
            const logs = [...document.querySelectorAll('#lanes .row')].slice(1);
            tell(logs.filter(row => row.getBoundingClientRect().bottom - top <= 900).length + ' logs are in view.');
            """,
            "scene=2&t=5");

    assertThat(shown)
        .containsExactly(
            "n3 leads. A write is on its way.",
            "n1 stops.",
            "n1 is back.",
            "n3 answers: k = 5 is written.",
            "n3 answers: k = 5. It first made sure that a majority still follows the leader.",
            "The network is cut.",
            "n1 leads term 3.",
            "5 ms n3 takes k = 5.",
            "5 logs are in view.");
  }
}
