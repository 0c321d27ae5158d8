package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.json.JSONObject;

/**
 * A seeded walk through the data browser, whose data does not change meanwhile. It compares only
 * what is drawn, and never looks into an address. Confined to one thread.
 *
 * <ul>
 *   <li>After each step, a new tab that opens the address and logs in draws the same.
 *   <li>A reload, Back, Forward and a pasted address draw what was drawn there before.
 *   <li>A step that changes the drawing is one step for Back.
 * </ul>
 */
final class AddressWalk {
  private static final List<String> SEARCHES =
      List.of("", "user:*", "user", "user:1", "gone", "a&b=c#d", "größe", "\"\\xff\"", " 100% + ");
  private static final List<String> QUERIES =
      List.of("", "@plan:{gold}", "@age:[30 +inf] SORTBY age DESC", "@age:[");

  /** Each is one kind of step. */
  private static final List<String> BUTTONS =
      List.of(
          "#keys [data-key]",
          "#keys [data-key]",
          ".finder .choice button",
          ".finder .choice button",
          "#versions [data-revision]",
          "#versions .step",
          "#versions .similar",
          "#show-results, #show-now",
          "#formats button, #only-differences, #show-senders",
          "#result-heads button",
          "#result-rows button, #changes .example button",
          "#changes .undo button",
          "#writer-marks a, #change-writers a");

  private final AddressTab tab;
  private final AddressTab newTab;
  private final List<String> times;
  private final Random random;
  private final List<String> steps = new ArrayList<>();

  /** What was drawn at each place of the tab's history. */
  private final Map<Integer, String> drawings = new HashMap<>();

  private final List<Visit> visits = new ArrayList<>();

  private record Visit(String address, String drawing) {}

  /**
   * @param times what may be typed as a moment
   */
  AddressWalk(AddressTab tab, AddressTab newTab, List<String> times, long seed) {
    this.tab = tab;
    this.newTab = newTab;
    this.times = times;
    random = new Random(new Random(seed).nextLong()); // Near seeds begin with near numbers.
    steps.add("-Dwalk.seed=" + seed);
  }

  void run(String start, int stepCount) {
    tab.open(start);
    compareWithNewTab();
    while (steps.size() <= stepCount) {
      if (random.nextInt(4) == 0 ? tryReturn() : tryStep()) {
        compareWithNewTab();
      }
    }
  }

  private void compareWithNewTab() {
    tab.drawing();
    newTab.open(tab.address());
    String drawing = awaitSame("a new tab", newTab::drawing);
    drawings.put(tab.place(), drawing);
    visits.add(new Visit(tab.address(), drawing));
  }

  private String awaitSame(String what, Supplier<String> expected) {
    try {
      Await.until(what, () -> tab.drawing().equals(expected.get()));
    } catch (AssertionError e) {
      assertThat(tab.drawing()).as("%s, after %s", what, steps).isEqualTo(expected.get());
      throw e;
    }
    return tab.drawing();
  }

  /** Returns to a view that was drawn before. */
  private boolean tryReturn() {
    int place = tab.place();
    int kind = random.nextInt(6);
    int distance = kind < 2 ? -1 : kind < 4 ? 1 : 0;
    String expected = drawings.get(place + distance);
    if (expected == null) {
      return false;
    }
    if (distance != 0) {
      steps.add(distance < 0 ? "Back" : "Forward");
      tab.go(distance);
    } else if (kind == 4) {
      steps.add("reload");
      tab.reload();
    } else {
      Visit visit = oneOf(visits);
      if (!visit.address().contains("#") || visit.address().equals(tab.address())) {
        return false; // The browser would load the page again.
      }
      steps.add("paste " + visit.address());
      tab.browser.navigate(visit.address());
      tab.browser.await("navigation.currentEntry.index === " + (place + 1));
      drawings.keySet().removeIf(each -> each > place);
      expected = visit.drawing();
    }
    String earlier = expected;
    awaitSame("the earlier view", () -> earlier);
    return true;
  }

  private boolean tryStep() {
    int place = tab.place();
    if (!tryControl()) {
      return false;
    }
    if (!tab.drawing().equals(drawings.get(place))) {
      assertThat(tab.place()).as("the steps for Back, after %s", steps).isEqualTo(place + 1);
    }
    if (tab.place() > place) {
      drawings.keySet().removeIf(each -> each > place);
    }
    return true;
  }

  private boolean tryControl() {
    if (count("#restore-close") > 0) {
      return tryClick("#restore-close");
    }
    return switch (random.nextInt(24)) {
      case 0, 1 -> tryChoose("#database", List.of("0", "0", "3", "3", "9"));
      case 2, 3 -> tryEnter("#find", SEARCHES);
      case 4, 5 -> tryEnter("#first-text", times);
      case 6 -> tryEnter("#second-text", times);
      case 7 -> tryEnter("#query", QUERIES);
      case 8 -> tryChoose("#key-type", List.of("", "hash", "string"));
      case 9 -> tryChoose("#span", List.of("0", "3600"));
      case 10 -> tryEnter("#value-search", List.of("3", "gold"));
      default -> tryClick(oneOf(BUTTONS));
    };
  }

  private boolean tryChoose(String selector, List<String> values) {
    return tryWith(selector, values, tab.page::choose);
  }

  private boolean tryEnter(String selector, List<String> texts) {
    return tryWith(selector, texts, tab.browser::enter);
  }

  private boolean tryWith(String selector, List<String> texts, BiConsumer<String, String> action) {
    if (count(selector) == 0) {
      return false;
    }
    String text = oneOf(texts);
    steps.add(selector + " " + text);
    action.accept(selector, text);
    return true;
  }

  private boolean tryClick(String selector) {
    int count = count(selector);
    if (count == 0) {
      return false;
    }
    int which = random.nextInt(count);
    steps.add("click " + selector + " " + which);
    tab.browser.evaluate(usable(selector) + "[" + which + "].click()");
    return true;
  }

  private int count(String selector) {
    return Integer.parseInt(tab.browser.evaluate(usable(selector) + ".length"));
  }

  private static String usable(String selector) {
    return "[...document.querySelectorAll(%s)].filter(e => e.checkVisibility() && !e.disabled)"
        .formatted(JSONObject.quote(selector));
  }

  private <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }
}
