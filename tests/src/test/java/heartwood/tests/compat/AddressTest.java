package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.testsupport.Installed;
import heartwood.testsupport.Seeds;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.json.JSONObject;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import redis.clients.jedis.Jedis;

/**
 * The address of a page is its whole view, and a field acts only on the text that it shows. The
 * tests share one node that needs a login, and none changes its keys.
 */
@Tag("slow")
@Tag("long")
@Order(1)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class AddressTest {
  private static final int WALK_SEEDS = Integer.getInteger("walk.seeds", 2);
  private static final int WALK_STEPS = Integer.getInteger("walk.steps", 12);

  /** Names that an address must escape, with a character for each byte. */
  private static final List<String> ODD_NAMES =
      List.of("", " a ", "a&b=c#d", "100% +", "\"q\"", "two\nlines", "\377", "gr\303\266\303\237e");

  @AutoClose private LocalCluster cluster;
  @AutoClose private Jedis client;
  @AutoClose private AddressTab tab;
  private Browser browser;
  private DataPage page;

  /** The revisions after the good writes and after the bad ones, each with its @. */
  private String good;

  private String bad;

  @BeforeAll
  void start() {
    Installed.require("chromium");
    cluster = LocalCluster.withAdminPorts(1, "--admin-token", "a-token-that-no-test-types");
    cluster.awaitVersion();
    client = new Jedis("127.0.0.1", cluster.address(1).proxyPort(), (int) BOUND.toMillis());
    run("MSET price:tea 3 tmp:1 x gone soon");
    run("ACL SETUSER %s on >%s ~* +@all".formatted(AddressTab.USER, AddressTab.PASSWORD));
    run("HSET user:1 plan gold age 30", "HSET user:2 plan free age 40");
    run("FT.CREATE users PREFIX 1 user: SCHEMA plan TAG age NUMERIC");
    writeOddNames("old");
    run("SELECT 3", "SET price:tea 33", "HSET user:1 plan other", "SELECT 0");
    good = now();
    run("SET price:tea 300", "HSET user:1 age 31", "HSET user:2 plan gold", "DEL gone");
    writeOddNames("new");
    bad = now();
    run("SET price:tea 4");
    tab = new AddressTab();
    browser = tab.browser;
    page = tab.page;
  }

  @AfterEach
  void pageHadNoErrors() {
    assertThat(browser.errors()).isEmpty();
  }

  @Test
  void linkToDatabase0DoesNotOpenTheTabsLastDatabase() {
    open("data.html#key=price:tea");
    page.awaitTexts("#rows td", "4");
    String link = tab.address();
    page.choose("#database", "3");
    page.awaitTexts("#rows td", "33");

    browser.navigate(link);

    page.awaitTexts("#rows td", "4");
    browser.awaitText("#line-node", "db 0");
  }

  @Test
  void damagedDatabaseOfALinkIsNotDatabase0() {
    for (String database : List.of("16", "3x")) {
      open("data.html#key=price:tea&db=" + database);

      browser.awaitText("#value-summary", "ERR");
      assertThat(browser.text("#rows")).isEmpty();
    }
  }

  @Test
  void reloadKeepsThePatternOfWhatChangedAndOfItsUndo() {
    openAfterLogin("list=changes&at=" + good + "&compare=" + bad);
    page.awaitTexts("#first-revision", good);
    browser.enter("#find", "user:*");
    page.awaitTexts("#key-summary", "2 changed");

    tab.reload();

    page.awaitTexts("#key-summary", "2 changed");
    page.click("#restore-changes");
    browser.awaitText("#restore-status", "This would change 2 keys.");
    assertThat(tab.valueOf("#restore-pattern")).isEqualTo("user:*");
  }

  @Test
  void pastedLinkDropsTheFilterAndTheListOfTheTab() {
    open("data.html#db=3&list=changes");
    browser.enter("#find", "user:*");

    browser.navigate(addressOf("data.html#db=3&key=price:tea"));

    page.awaitTexts("#keys code", "price:tea|user:1");
    assertThat(tab.valueOf("#find")).isEmpty();
  }

  @Test
  void loginKeepsTheTimesOfASharedAddress() {
    open("data.html#key=price:tea&at=" + good + "&compare=" + bad);

    page.awaitTexts("#rows td", "3|300");
  }

  @Test
  void previewOfASharedUndoWaitsForTheLogin() {
    // Release 0.11 wrote this form for the notice of a deletion.
    String first = "" + (Long.parseLong(good.substring(1)) + 1);
    open(
        "data.html#to=%s&until=%s&in=0&connection=%s&address-of=%s&command=del"
            .formatted(good.substring(1), bad.substring(1), connectionOf("gone"), first));

    browser.awaitText("#restore-status", "This would change 1 key.");
    assertThat(tab.valueOf("#restore-addresses")).isEqualTo("127.0.0.1");
  }

  @Test
  void timeThatCannotBeReadShowsNoValueOfToday() {
    open("data.html#key=price:tea&at=%23no-such-pin");

    browser.awaitText("#key-summary", "The data of this time cannot be read.");
    browser.awaitText("#moment-error", "pin");
    assertThat(browser.text("#rows")).isEmpty();
    assertThat(tab.address()).contains("no-such-pin");

    page.click("#show-now");
    page.awaitTexts("#rows td", "4");
  }

  @Test
  void timeBeforeTheFirstWriteIsTheBeginning() {
    open("data.html#key=price:tea");
    page.awaitTexts("#rows td", "4");

    browser.enter("#first-text", "-2d");

    page.awaitTexts("#rows td", "|4");
    assertThat(tab.drawing()).doesNotContain("1970-01-01", "1969-12-31").contains("the beginning");
    browser.navigate(addressOf("data.html#list=changes&at=1000000000000&compare=@0"));
    page.awaitTexts("#second-revision", "@0");
    assertThat(tab.drawing()).doesNotContain("1970-01-01", "1969-12-31", "ERR");
  }

  @Test
  void backAndForwardGoThroughTheViews() {
    open("data.html");
    page.click("[data-key='price:tea']");
    page.click("#versions li:last-child button");
    page.awaitTexts("#rows td", "3|4");

    tab.go(-1);
    page.awaitTexts("#rows td", "4");
    page.click("#delete-key");
    tab.go(-1);
    browser.await(isVisible("#no-key") + " && !document.querySelector('dialog[open]')");
    tab.go(2);
    page.awaitTexts("#rows td", "3|4");
  }

  @Test
  void dashboardKeepsItsScreenTimeAndDatabase() {
    open("#cluster"); // Release 0.11 knew the screen Raft by this name too.
    browser.await(isVisible("#ring"));
    page.click("#spans [value='3600']");
    page.click("#to-disk");
    browser.enter("#line", "SELECT 3");
    browser.awaitText("#line-node", "db 3");

    tab.open(tab.address());

    browser.awaitText("#span", "Last hour");
    browser.awaitText("#disk-status", "The files of n1");
    browser.awaitText("#line-node", "db 3");
    browser.awaitText("#interval-writers", "What changed");
    browser.evaluate("document.querySelector('#charts').focus()");
    browser.pressEnter();
    browser.awaitText("#span", "Chosen interval");
    String from = tab.valueOf("#from");
    tab.reload();
    browser.awaitText("#span", "Chosen interval");
    assertThat(tab.valueOf("#from")).isEqualTo(from);
    tab.go(-1);
    browser.awaitText("#span", "Last hour");
    page.click("#to-data");
    page.awaitTexts("#keys code", "price:tea|user:1");
  }

  @Test
  void addressHasTheFormatAndTheFiltersOfAValue() {
    openAfterLogin("key=user:1&at=" + good);
    page.awaitTexts("#rows td", "30|31|gold|gold");
    page.click("#only-differences");
    browser.enter("#value-search", "3");
    page.click("#formats [value=hex]");
    String drawing = tab.drawing();

    tab.open(tab.address());

    assertThat(drawing).contains("33 31").doesNotContain("plan").isEqualTo(tab.drawing());
  }

  @Test
  void addressHasAnyNameOfAKey() {
    open("data.html");
    for (String name : ODD_NAMES) {
      tab.drawing();
      browser.evaluate(
          "[...document.querySelectorAll('[data-key]')].find(e => e.dataset.key === %s).click()"
              .formatted(JSONObject.quote(name)));
      String title = browser.text("#key-name");

      tab.reload();

      page.awaitTexts("#rows td", "new");
      assertThat(browser.text("#key-name")).isEqualTo(title);
    }
  }

  @Test
  void warningAboutAFlushHoldsForOneDatabase() {
    open("data.html#db=8");
    browser.enter("#line", "FLUSHDB");
    browser.awaitText("#reply", "every key of database 8");

    page.choose("#database", "9");
    browser.enter("#line", "FLUSHDB");

    browser.awaitText("#reply", "every key of database 9");
  }

  @Test
  void pastedLinesAreNotJoinedIntoOneCommand() {
    for (String name : List.of("", "data.html")) {
      open(name);

      browser.paste("#line", "DEL tmp:1\r\nGET price:tea\n");

      assertThat(tab.valueOf("#line")).isEmpty();
      assertThat(messageOf("#line")).startsWith("Not pasted: the text has 2 lines");
      browser.paste("#line", "GET price:tea\n");
      browser.pressEnter();
      page.awaitTexts("#reply", "\"4\"");
    }
  }

  @Test
  void noFieldForOneLineTakesSeveral() {
    openAfterLogin("to=" + good.substring(1) + "&until=" + bad.substring(1));
    browser.awaitText("#restore-status", "This would change");

    browser.paste("#restore-pattern", "user:*\nprice:*");
    assertThat(tab.valueOf("#restore-pattern")).isEqualTo("*");
    browser.write("#restore-by", "ada\nbob"); // As a phone's keyboard pastes.
    assertThat(messageOf("#restore-by")).startsWith("Not pasted");
    page.click("#restore-close");
    page.click("#add-key");
    browser.paste("#edit-text", "two\nlines");
    assertThat(tab.valueOf("#edit-text")).isEqualTo("two\nlines");
  }

  @Test
  void deletionDoesNotUseTheSearchBeforeTheTypedOne() {
    open("data.html");
    browser.enter("#find", "user:*");
    browser.await(isVisible("#delete-keys"));

    browser.write("#find", "tmp:*");

    assertThat(browser.evaluate(isVisible("#delete-keys"))).isEqualTo("false");
    browser.awaitText("#enter-hint", "Press Enter");
    browser.pressEnter();
    page.click("#delete-keys");
    page.awaitTexts("#deletion-pattern", "tmp:*");
  }

  @Test
  void undoDoesNotUseTheSearchOrTheTimeBeforeTheTypedOne() {
    for (String field : List.of("#find", "#first-text", "#second-text")) {
      openAfterLogin("list=changes&at=" + good);
      browser.await(isVisible("#restore-changes") + " && " + isVisible("#changes .undo button"));

      browser.write(field, bad);

      assertThat(tab.drawing()).as(field).doesNotContain("Undo…", "Undo these changes…");
    }
  }

  /** {@code -Dwalk.seeds}, {@code -Dwalk.seed} and {@code -Dwalk.steps} choose other walks. */
  @Test
  @Timeout(3600)
  void newTabShowsTheSameAfterEachStepOfAWalk() {
    List<String> times = List.of("now", good, good, bad, "-2d", "#no-such-pin");
    try (AddressTab newTab = new AddressTab()) {
      for (int i = 0; i < WALK_SEEDS; i++) {
        new AddressWalk(tab, newTab, times, Seeds.of("walk.seed") + i)
            .run(addressOf("data.html"), WALK_STEPS);
      }
      assertThat(newTab.browser.errors()).isEmpty();
    }
  }

  @Test
  @EnabledIfSystemProperty(named = "screenshots.dir", matches = ".+")
  void screenshots() throws IOException {
    try (Screenshots screenshots = new Screenshots(browser)) {
      open("data.html#key=price:tea&at=%23release");
      tab.drawing();
      screenshots.savePage("address-unknown-time");
      open("data.html#list=changes&at=-2d");
      tab.drawing();
      browser.write("#find", "user:*");
      screenshots.savePage("address-unentered");
    } finally {
      browser.endEmulation();
    }
  }

  private void open(String page) {
    tab.open(addressOf(page));
  }

  private void openAfterLogin(String fragment) {
    open("data.html");
    page.load(cluster.address(1).adminPort(), fragment);
  }

  private String addressOf(String page) {
    return "http://127.0.0.1:" + cluster.address(1).adminPort() + "/" + page;
  }

  private static String isVisible(String selector) {
    return "document.querySelector('" + selector + "')?.checkVisibility()";
  }

  private String messageOf(String input) {
    return browser.evaluate("document.querySelector('" + input + "').validationMessage");
  }

  private void writeOddNames(String value) {
    List<byte[]> words = new ArrayList<>();
    ODD_NAMES.forEach(
        name -> words.addAll(List.of(name.getBytes(ISO_8859_1), value.getBytes(UTF_8))));
    client.mset(words.toArray(byte[][]::new));
  }

  /** The connection that has last written a key. */
  private String connectionOf(String key) {
    List<?> versions = (List<?>) reply("HISTORY " + key + " NOVALUES COUNT 1 WITHCONNECTION");
    List<?> version = (List<?>) versions.get(0);
    return new String((byte[]) version.get(version.size() - 1), UTF_8);
  }

  private String now() {
    return "@" + ((List<?>) reply("TIMELINE NOW")).get(0);
  }

  private void run(String... lines) {
    Stream.of(lines).forEach(this::reply);
  }

  private Object reply(String line) {
    String[] words = line.split(" ", -1);
    return client.sendCommand(
        () -> words[0].getBytes(UTF_8), Stream.of(words).skip(1).toArray(String[]::new));
  }
}
