package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import org.junit.jupiter.api.Test;

/** The page does what was typed and clicked, where and when that happened. */
abstract class DataBrowserSlips extends DataBrowserJob {
  DataBrowserSlips(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void shortcutsTakeNoCharacterFromAValue() {
    run("SET url old");
    load("key=url");
    page.click("#edit-value");
    page.awaitCount("#edit[open]", 1);
    String theme = browser.evaluate("document.documentElement.dataset.theme");

    browser.write("#edit-text", "h");
    browser.type("t/p");

    assertThat(browser.evaluate("document.querySelector('#edit-text').value")).isEqualTo("ht/p");
    assertThat(browser.evaluate("document.documentElement.dataset.theme")).isEqualTo(theme);
  }

  @Test
  void waitingCommandRunsInTheDatabaseInWhichItWasEntered() {
    run("SET job 0", "SELECT 3", "SET job 3", "SELECT 5", "SET job 5");
    load("db=3");
    page.hold("ECHO");
    browser.enter("#line", "ECHO first");
    browser.enter("#line", "APPEND job a");
    browser.enter("#line", "SELECT 5");
    browser.enter("#line", "APPEND job b");
    browser.enter("#line", "PING last");
    page.choose("#database", "0");

    page.release();

    browser.awaitText("#reply", "last");
    assertThat(client.get("job")).isEqualTo("5b");
    run("SELECT 3");
    assertThat(client.get("job")).isEqualTo("3a");
  }

  @Test
  void saveThatIsInFlightOffersNoCancel() {
    run("SET url old");
    load("key=url");
    page.click("#edit-value");
    page.awaitCount("#edit[open]", 1);
    browser.write("#edit-text", "new");
    page.hold("EXEC");

    page.click("#edit-save");

    assertThat(browser.text("#edit-cancel")).isEqualTo("Close");
    browser.awaitText("#edit-error", "has not confirmed this yet");
    page.release();
    browser.awaitText("#edited", "Changed");
  }

  @Test
  void similarKeepsAPrefixOfAnyCharacters() {
    run("SET größe[1]:a 1");
    load("");
    page.click("#keys button");
    page.awaitCount("#versions .similar", 1);

    page.click("#versions .similar");

    String search =
        Await.value(
            "a search",
            () -> browser.evaluate("document.querySelector('#find').value"),
            text -> !text.isEmpty());
    assertThat(search).isEqualTo("größe\\[1]:*");
  }
}
