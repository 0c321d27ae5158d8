package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Finding keys: the tree, its search, and queries. */
abstract class DataBrowserKeys extends DataBrowserJob {

  DataBrowserKeys(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void countsAreMarkedAsEstimatesUntilAllKeysAreScanned() {
    fill(3000, i -> Stream.of("price:" + i, "v"), "MSET");
    fill(9000, i -> Stream.of("sess:" + i, "v"), "MSET");
    run("MSET rare:1 v rare:2 v");
    load("");

    browser.awaitText("#key-summary", "Sample: 10,000 of 12,002 keys");
    assertThat(page.texts("#keys [aria-expanded]"))
        .matches("price:≈ [23],\\d00\\|(rare:≥ 2\\|)?sess:≈ [89],\\d00");

    page.click("#scan-all");
    page.awaitTexts("#keys [aria-expanded]", "price:3,000|rare:2|sess:9,000");
    page.click("[data-row='folder sess:']");
    assertThat(page.texts("#keys ul code")).startsWith("0|1|2|").endsWith("|48|49");
  }

  @Test
  void exactNameIsOpenedWithoutAScanEvenIfItLooksLikeAPattern() {
    run("SET t:arr[0] found");
    load("");
    page.hold("word=SCAN");

    browser.enter("#find", "t:arr[0]");

    page.awaitTexts("#rows td", "found");
    browser.awaitText("#keys", "t:arr[0]");
  }

  @Test
  void treeShowsTheKeysOfAnyDatabaseAsTheyWere() {
    client.select(5);
    run("SET gone old EX 84659");
    client.select(0);
    Object millis = list("TIMELINE NOW").get(1);
    run("SET timer v PX 1");
    Await.until("a later time", BOUND, () -> !client.exists("timer"));
    client.select(5);
    run("DEL gone");
    load("");
    page.choose("#database", "5");
    browser.awaitText("#line-node", "db 5");

    browser.enter("#first-text", "" + millis);

    page.awaitTexts("#keys button", "gonestring · 3 bytes · TTL 23 h 30 min");
    page.click("#keys button");
    page.awaitTexts(
        "#sides th > span", "String · 3 bytes · TTL 23 h 30 min|The key does not exist.");
    page.awaitTexts("#rows td", "old|");
    page.awaitCount("#rows del, #rows .marked", 0);
    page.awaitTexts("#database :checked", "db 5 · 1 key");
  }

  @Test
  void queryFindsKeysByTheirContentNowAndBeforeItsIndexExisted() {
    run("HSET order:1 state open total 120", "HSET order:2 state open total 80");
    run("HSET order:3 state open total 300");
    String before = now();
    run("DEL order:1", "HSET order:2 total 180");
    load("");
    page.click("#show-query");
    browser.awaitText("#key-summary", "no search index");
    run("FT.CREATE orders PREFIX 1 order: SCHEMA state TAG total NUMERIC");

    browser.enter("#query", "@state:{open} @total:[100 +inf]");
    page.awaitTexts("#keys ul button", "2hash · 2 fields|3hash · 2 fields");
    browser.awaitText("#query-fields", "@total");

    browser.enter("#first-text", before);
    page.awaitTexts("#keys ul button", "1hash · 2 fields|3hash · 2 fields");
    page.click("[data-key='order:1']");
    browser.awaitText("#rows", "120");

    load(browser.evaluate("location.hash.slice(1)"));
    page.awaitTexts("#keys ul button", "1hash · 2 fields|3hash · 2 fields");

    browser.enter("#query", "@total:[");
    browser.awaitText("#key-summary", "Syntax error");
  }

  @Test
  void sliderMovesTheTreeAndTheValueBackToTheHorizon() {
    run("SET young v");
    load("key=young");
    page.awaitTexts("#key-summary", "1 key");

    page.choose("#first-slider", "0");

    page.awaitTexts("#first-revision", "@0");
    page.awaitTexts("#key-summary", "0 keys");
    page.awaitTexts("#sides th > span", "The key does not exist.|String · 1 byte · no TTL");
  }

  @Test
  void dataAndCommandBarWorkAfterThePagesNodeHasDied() {
    run("SET key value");
    load("");
    page.awaitTexts("#keys code", "key");

    killHome();

    page.click("#keys button");
    page.awaitTexts("#rows td", "value");
    browser.enter("#line", "INCR typed");
    page.awaitTexts("#reply", "(integer) 1");
    assertThat(browser.text("#line-node")).doesNotContain("n" + home);
  }

  @Test
  void userSeesOnlyWhatItsRulesAllow() {
    run("ACL SETUSER viewer on >look ~open:* +@read +@connection", "MSET open:1 a shut:1 secret");
    load("key=shut:1");
    page.awaitTexts("#rows td", "secret");

    browser.enter("#line", "AUTH viewer look");

    browser.awaitText("#value-summary", "Your user has no right to this key.");
    browser.awaitText("#moment-error", "Your user needs the right +timeline|info.");
    browser.awaitText("#versions-note", "Your user needs the right +history.");
    assertThat(browser.text("#open-key")).doesNotContain("secret");
    page.click("[data-key='open:1']");
    page.awaitTexts("#rows td", "a");
  }

  @Test
  void matchesAreATableThatTheNodeSorts() {
    run(
        "FT.CREATE orders PREFIX 1 o: SCHEMA state TAG total NUMERIC",
        "HSET o:1 state open total 120",
        "HSET o:2 state paid total 80");
    load("query=*+SORTBY+total");
    page.awaitTexts("#result-rows tr > *", "o:2|paid|80|o:1|open|120");

    page.click("#result-heads [value=total]");

    page.awaitTexts("#result-rows th", "o:1|o:2");
    page.click("#result-rows button");
    page.awaitTexts("#rows td", "open|120");
  }

  @Test
  void keysAreFilteredByType() {
    run("SET text v", "JSON.SET doc $ 1");
    load("");

    page.choose("#key-type", "ReJSON-RL");

    page.awaitTexts("#keys code", "doc");
  }
}
