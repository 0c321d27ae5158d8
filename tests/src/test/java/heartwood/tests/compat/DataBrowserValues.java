package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Reading and comparing values. */
abstract class DataBrowserValues extends DataBrowserJob {
  private static final String CELLS = "#rows tr > *";
  private static final String DIFFERING_CELLS = "#rows .differs > *";

  DataBrowserValues(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void documentIsATreeWhoseChangedMembersAreMarked() {
    run(
        "JSON.SET doc $ {\"id\":9007199254740992,\"__proto__\":{\"a,b\":\"<i>\\\"]\"},\"2\":0,"
            + "\"tags\":[\"x\",\"y\"],\"gone\":[1]}");
    String before = now();
    run(
        "JSON.NUMINCRBY doc $.id 1",
        "JSON.ARRINSERT doc $.tags 0 \"w\"",
        "JSON.SET doc $.new null",
        "JSON.DEL doc $.gone");
    load("key=doc&at=" + before);

    page.awaitTexts("#rows th.old", "$|id|__proto__|a,b|2|tags||0|1|gone|0|");
    page.awaitTexts(
        "#rows td.marked", "9007199254740992|9007199254740993|\"w\"|[ 1 element ]|1|null");
    browser.awaitText("#rows", "\"<i>\\\"]\"");

    page.click("#rows tr:nth-child(3) [data-fold]");
    page.click("#rows:not(:has(tr:nth-child(12))) tr:nth-child(5) [data-fold]");
    page.awaitTexts("#rows th.old", "$|id|__proto__|2|tags|gone|0|");
    page.awaitTexts("#rows .differs th.new", "id|tags|||new");

    page.click("#only-differences");
    page.awaitTexts("#rows th.marked", "$.id|$.id|$.tags[0]|$.gone|$.gone[0]|$.new");
  }

  @Test
  void documentAboveTheLimitOfAReplyIsComparedInParts() {
    run("JSON.SET doc $ {\"q\\\"\":[],\"n\":1}");
    String item = "{\"pad\":\"" + "x".repeat(100_000) + "\",\"n\":0}";
    fill(45, i -> Stream.of(item), "JSON.ARRAPPEND", "doc", "$[\"q\\\"\"]");
    String before = now();
    run("JSON.SET doc $.*[44].n 7");
    load("key=doc&at=" + before);

    page.click("#only-differences");

    page.awaitTexts(DIFFERING_CELLS, "$[\"q\\\"\"][44].n|0|$[\"q\\\"\"][44].n|7");
    browser.awaitText("#value-summary", "1 of 138 rows differs.");
  }

  @Test
  void everyTypeMarksOnlyWhatDiffers() {
    run("RPUSH list a b c d e", "HSET hash f old g same", "SADD set a b", "ZADD board 1 a 2 b");
    run("XGROUP CREATE stream g 0 MKSTREAM", "XADD stream 1 f v", "SET retyped v");
    String before = now();
    run("LPUSH list x", "HSET hash f new", "SREM set a", "ZINCRBY board 1.5 a", "DEL retyped");
    run("XREADGROUP GROUP g c STREAMS stream >", "XADD stream 2 f w", "SADD retyped m");
    load("at=" + before);

    requireDifference("list", "1 of 6 elements differs.", "||0|x");
    requireDifference("hash", "1 of 2 fields differs.", "f|old|f|new");
    requireDifference("set", "1 of 2 members differs.", "|a||");
    requireDifference("board", "1 of 2 members differs.", "a|1|a|2.5");
    requireDifference(
        "stream",
        "2 of 3 entries differ.",
        "group g|0 pending, read up to 0-0|group g|1 pending, read up to 1-0\nconsumer c: 1 pending|||2-0|f: w");
    requireDifference("retyped", "The type has changed.", "");
    page.awaitTexts(CELLS, "1|v||m");
  }

  private void requireDifference(String key, String summary, String cells) {
    page.click("[data-key=" + key + "]");
    page.awaitTexts("#value-summary", summary);
    page.awaitTexts(DIFFERING_CELLS, cells);
  }

  @Test
  void jsonIsFormattedWithAllItsDigitsAndOnlyTheChangeIsMarked() {
    run("SET doc {\"id\":9007199254740993,\"city\":\"Köln\",\"tags\":[]}");
    String before = now();
    run("SET doc {\"id\":9007199254740993,\"city\":\"Zürich\",\"tags\":[]}");
    load("key=doc&at=" + before);

    page.awaitTexts(
        "#rows td.old", "{|  \"id\": 9007199254740993,|  \"city\": \"Köln\",|  \"tags\": []|}");
    assertThat(page.texts("#rows del, #rows ins")).isEqualTo("Köln|Zürich");
    String widths = "[...document.querySelectorAll('#sides th')].map(e => e.offsetWidth)";
    assertThat(browser.evaluate("(([a, b]) => Math.abs(a - b) <= 1)(" + widths + ")"))
        .isEqualTo("true");

    page.click("#formats [value=hex]");
    browser.awaitText("#rows", "7b 22 69 64");
  }

  @Test
  void jsonMembersOfASortedSetAreFormattedAndTakeTheWidthOfAPhone() {
    run("ZADD schedule 1769853600.123456 {\"class\":\"InvoiceMailer\",\"args\":[17]}");
    load("key=schedule");
    page.awaitTexts(
        "#rows th", "{\n  \"class\": \"InvoiceMailer\",\n  \"args\": [\n    17\n  ]\n}");

    browser.emulate(390, 760, "light");
    try {
      browser.await("innerWidth === 390 && document.querySelector('#rows th').offsetWidth > 300");
    } finally {
      browser.endEmulation();
    }
  }

  @Test
  void largeValuesArePagedSearchedAndCompared() {
    fill(3000, i -> Stream.of("f" + i, "v" + i), "HSET", "hash");
    fill(3000, i -> Stream.of("e" + i), "RPUSH", "list");
    fill(2000, i -> Stream.of("m" + i), "SADD", "set");
    client.set("text", "line\n".repeat(30_000) + "needle");
    String before = now();
    run("DEL hash"); // The second hash is another object.
    fill(3000, i -> Stream.of("f" + i, i == 1234 ? "changed" : "v" + i), "HSET", "hash");
    fill(2000, i -> Stream.of("new" + i), "LPUSH", "list");
    run("SREM set m77");

    load("key=hash");
    page.awaitCount("#rows tr", 200);
    page.click("#more-rows");
    page.awaitCount("#rows tr", 400);
    browser.enter("#value-search", "v2999");
    page.awaitTexts(CELLS, "f2999|v2999");
    page.click("[data-key=text]");
    browser.enter("#value-search", "needle");
    page.awaitTexts(CELLS, "30001|needle");

    load("key=hash&at=" + before);
    page.click("#only-differences");
    requireDifference("hash", "1 of 3,000 fields differs.", "f1234|v1234|f1234|changed");
    requireDifference("set", "1 of 2,000 members differs.", "|m77||");
    page.click("[data-key=list]");
    browser.awaitText("#value-summary", "2,000 differences in the first 3,000 elements.");
  }

  @Test
  void pagesShrinkUntilTheirRepliesFit() {
    for (int i = 0; i < 5; i++) {
      client.rpush("heavy", i + "x".repeat(1 << 20));
    }

    load("key=heavy");

    page.awaitTexts("#rows th", "0|1|2|3|4");
  }

  @Test
  void slowReplyForOneKeyIsNeverShownForAnother() {
    run("MSET slow slow-old fast fast-old");
    String before = now();
    run("MSET slow slow-new fast fast-new");
    load("at=" + before);
    page.hold("word=slow&length|word=slow&word");
    page.click("[data-key=slow]");
    page.click("[data-key=fast]");
    page.awaitTexts("#rows td", "fast-old|fast-new");
    browser.awaitText("#versions", "fast-old");

    page.release();
    page.awaitHeldReplies();

    assertThat(page.texts("#rows td")).isEqualTo("fast-old|fast-new");
    assertThat(browser.text("#open-key")).doesNotContain("slow");
  }

  @Test
  void elementThatIsTooLargeToShowHidesNoOther() {
    String large = "x".repeat(5_000_000);
    run("HSET hash a 1 large " + large + " z 2", "RPUSH list 1 " + large + " 2");

    for (String key : new String[] {"hash", "list"}) {
      load("key=" + key);

      page.awaitCount("#rows tr", 3);
      assertThat(page.texts("#rows td").split("\\|", -1))
          .containsExactlyInAnyOrder(
              "1", "2", "More than 4 MB, which is neither shown nor compared.");
    }
  }

  @Test
  void fieldShowsItsOwnTtl() {
    run("HSET user token t name ann", "HEXPIRE user 9000 FIELDS 1 token");

    load("key=user");

    browser.awaitText("#rows tr:last-child th", "TTL 2 h");
    assertThat(browser.text("#rows tr:first-child th")).isEqualTo("name");
  }
}
