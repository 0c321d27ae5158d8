package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.ClusterPerClass;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.tools.Main;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/**
 * The data browser, in one Chromium over one cluster of three nodes. The full size of the undone
 * flush is {@code -Drewind.keys=200000 -Drewind.members=2000000}.
 */
@Tag("slow")
@Tag("long")
class DataBrowserTest extends ClusterPerClass {
  private static final int KEYS = Integer.getInteger("rewind.keys", 3000);
  private static final int MEMBERS = Integer.getInteger("rewind.members", 12_000);
  private static final int BATCH = 1000;

  private static final String CELLS = "#rows tr > *";
  private static final String DIFFERING_CELLS = "#rows .differs > *";
  private static final String CONFLICTS = "#conflicts summary code";
  private static final String DIFF = ".diff > * > *";
  private static final String VERSIONS = "#versions code";

  @AutoClose private Browser browser;
  private DataPage page;
  private Jedis client;

  /** The leader when the test began. It serves the page; the client uses another node. */
  private int home;

  private boolean isHomeKilled;

  @BeforeAll
  void start() {
    Installed.require("chromium");
    cluster = LocalCluster.withAdminPorts(3);
    cluster.awaitVersion();
    browser = Browser.open("about:blank");
    page = new DataPage(browser);
  }

  @BeforeEach
  void beginEmpty() {
    home = cluster.awaitLeader();
    cluster.call(other(), "FLUSHALL");
    client = new Jedis("127.0.0.1", cluster.address(other()).proxyPort(), (int) BOUND.toMillis());
  }

  private void replaceCluster() {
    browser.load("about:blank");
    client.close();
    cluster.close();
    cluster = LocalCluster.withAdminPorts(3);
    cluster.awaitVersion();
    beginEmpty();
  }

  @AfterEach
  void pageHadNoErrors() {
    client.close();
    if (isHomeKilled) {
      isHomeKilled = false;
      cluster.start(home);
      cluster.call(home, "DBSIZE");
    }
    browser.evaluate("sessionStorage.clear()");
    assertThat(browser.errors()).isEmpty();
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
    run("SET gone old EX 84600");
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

    page.awaitTexts("#keys button", "gonestring · 3 bytes · TTL 23 h");
    page.click("#keys button");
    page.awaitTexts("#sides th > span", "String · 3 bytes · TTL 23 h|The key does not exist.");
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
  void binaryKeysAndValuesAreComparedAndRestoredExactly() {
    client.select(3);
    // REWIND DB TO would mean a whole database.
    for (String name : List.of("\u00ac\u00ed\0\5", "a\tb \\x41 \"'", "db")) {
      byte[] key = name.getBytes(ISO_8859_1);
      client.flushDB();
      client.set(key, new byte[] {'p', (byte) 0x80});
      client.set(key, new byte[] {'p', (byte) 0x81});
      load("db=3");

      page.click("#keys button");
      page.click("#versions li:nth-child(2) button");
      page.awaitTexts("#rows del, #rows ins", "80|·|81|·");
      page.click("#restore-key");
      page.click("#restore-run");

      browser.awaitText("#restore-status", "Changed 1 key.");
      assertThat(client.get(key)).containsExactly('p', 0x80);
    }

    page.click("#restore-undo");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(client.get("db".getBytes(UTF_8))).containsExactly('p', 0x81);
  }

  @Test
  void versionsShowResultsAndPageBackToTheFirst() {
    try (Pipeline writes = client.pipelined()) {
      IntStream.range(0, 120).forEach(i -> writes.incrBy("counter", 1));
    }
    load("key=counter");

    page.awaitCount(VERSIONS, 50);
    assertThat(page.texts(VERSIONS)).startsWith("INCRBY → 120|INCRBY → 119|");
    page.click("#older-versions");
    page.click("#older-versions");
    page.click("#versions li:nth-child(120) button");
    page.awaitTexts("#rows td", "1|120");

    page.click("#versions li:nth-child(119) .step");
    page.awaitTexts("#rows td", "1|2");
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
  void changesOfAnIntervalAreListedUndoneAndRedone() {
    run("MSET price:1 good price:2 good price:3 good name old");
    String before = now();
    run("MSET price:1 bad price:3 bad price:4 bad name new", "DEL price:2");
    String after = now();
    run("SET price:3 corrected");
    load("");
    browser.enter("#first-text", before);
    page.awaitTexts("#first-revision", before);
    browser.enter("#second-text", after);
    page.awaitTexts("#second-revision", after);
    browser.enter("#find", "price:*");

    page.click("#show-changes");
    page.awaitTexts("#keys [data-key]", "1changed|2deleted|3changed|4created");
    page.click("#restore-changes");
    browser.awaitText("#restore-status", "This would change 3 keys.");
    assertThat(page.texts("#restore-rows td:not(:last-child)"))
        .isEqualTo("0|2|to restore|0|1|to delete (they did not exist)|0|1|kept (written since)");
    assertThat(client.get("price:1")).isEqualTo("bad");
    assertThat(pins()).hasSize(1);

    long beforeRun = Long.parseLong(now().substring(1));
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 3 keys.");
    assertThat(client.mget("price:1", "price:2", "price:3", "price:4", "name"))
        .containsExactly("good", "good", "corrected", null, "new");
    assertThat(browser.text("#restore-command"))
        .matches(
            "heartwood rewind -p \\S+ --match 'price:\\*' --db 0 --to @\\d+"
                + " --until @\\d+ --only-rewound --on-conflict merge");
    assertThat(
            Long.parseLong(browser.text("#restore-command").replaceAll(".* --to @| --until.*", "")))
        .isBetween(beforeRun, lastRevisionOf("price:1") - 1);

    page.click("#restore-undo");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 3 keys.");
    assertThat(client.mget("price:1", "price:2", "price:3", "price:4"))
        .containsExactly("bad", null, "corrected", "bad");
    assertThat(pins()).isEmpty();
  }

  @Test
  void undoRefusesAMomentWithoutKeysUnlessItIsTypedAsARevision() {
    run("SET k v");
    load("");
    browser.enter("#first-text", "30s");
    page.awaitTexts("#first-revision", "@0");
    browser.enter("#find", "k*");
    page.click("#show-changes");

    page.click("#restore-changes");
    browser.awaitText("#restore-status", "No key was changed. The cluster held no key");

    page.click("#restore-close");
    browser.enter("#first-text", "@1");
    page.awaitTexts("#first-revision", "@1");
    page.click("#restore-changes");
    browser.awaitText("#restore-status", "This would change 1 key.");
    closeDialog();
  }

  private void closeDialog() {
    page.click("#restore-close");
    Await.until("the pin is removed", BOUND, () -> pins().isEmpty());
  }

  @Test
  void versionsNameTheirAuthors() {
    run("SET draft 1", "CLIENT SETNAME billing-v2", "RENAME draft invoice", "DEL invoice");
    run("CLIENT SETNAME ", "SET invoice 2");

    load("key=invoice");

    page.awaitTexts("#versions small", "default|default (billing-v2)|default (billing-v2)");
    assertThat(page.texts(VERSIONS)).isEqualTo("SET → 2|DEL → deleted|RENAMED-FROM draft → 1");
  }

  @Test
  void versionsNameTheirPathsAndOpenTheDiffOfAllKeys() {
    run("JSON.SET profile $ {\"plan\":1,\"n\":[1]}", "MULTI", "JSON.SET profile $.plan 2");
    run("HSET <b>tag <i>f <img/src=x>\u202e", "EXEC");
    load("key=profile");

    page.awaitTexts("#versions li:first-child code", "JSON.SET $.plan");
    page.click("#versions .show");

    page.awaitCount("#revision section", 2);
    assertThat(page.texts("#revision h3 code")).contains("<b>tag", "profile");
    assertThat(page.texts("#revision " + DIFF))
        .contains("−|path $.plan|1|+|path $.plan|2", "+|field <i>f|\"<img/src=x>\\xe2\\x80\\xae\"");
    page.awaitCount("#revision :is(img, i)", 0);
  }

  @Test
  void largeRevisionComesInPages() {
    run("EVAL for\ti=1,1500\tdo\tredis.call('SADD','paged',i)end 0");
    load("key=paged");

    page.click("#versions .show");
    page.click("#revision .more");

    page.awaitCount("#revision .new", 1501); // The type is a change too.
  }

  @Test
  void previewShowsWhatTheWriterDidAndWhatAMergeGives() {
    run("RPUSH jobs j1 j2", "SET stock 10", "HSET user plan gold", "JSON.SET doc $ {\"a\":1}");
    String before = now().substring(1);
    run("CLIENT SETNAME bad", "LMOVE jobs dead LEFT LEFT", "DECRBY stock 3", "HSET user plan none");
    run("JSON.SET doc $.a 0", "CLIENT SETNAME good", "RPUSH jobs j3", "INCR stock");
    run("HSET user city Oslo", "JSON.SET doc $.b 2");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0&client=bad&conflicts=merge");

    for (String key : List.of("jobs", "stock", "dead", "user", "doc")) {
      page.click("#restore [data-key=" + key + "] summary");
    }

    page.awaitTexts("[data-key=jobs] .writes " + DIFF, "−|element 0|j1");
    browser.awaitText("[data-key=jobs] .writes", "1 other key: dead");
    browser.awaitText("#conflicts [data-key=dead]", "the only copy");
    page.awaitTexts("[data-key=stock] em", " the damage took 3");
    page.awaitTexts("#merges [data-key=user] " + DIFF, "−|field plan|none|+|field plan|gold");
    page.awaitTexts("#merges [data-key=doc] .new > :last-child", "{\"a\":1,\"b\":2}");
    closeDialog();
  }

  @Test
  void oneWriterIsFoundAndUndoneWhileTheOthersWritesStay() {
    run("HSET user:1 plan gold city Rome", "HSET user:2 plan gold");
    String before = now().substring(1);
    run("CLIENT SETNAME billing[2]", "HSET user:1 plan none", "HSET user:2 plan none");
    run("CLIENT SETNAME profile", "HSET user:1 city Oslo");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    page.awaitTexts(
        "#writer-rows td:not(:last-child)", "default (billing[2])|2|default (profile)|1");

    page.click("#writer-rows input");
    browser.awaitText("#restore-interval", "of the chosen writer");
    load(browser.evaluate("location.hash.slice(1)")); // A reload must not widen the undo.
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 2 keys.");
    assertThat(client.hmget("user:1", "plan", "city")).containsExactly("gold", "Oslo");
    assertThat(client.hget("user:2", "plan")).isEqualTo("gold");
    assertThat(pins()).isEmpty();
  }

  @Test
  void conflictsShowThreeValuesAndAreTreatedOneByOne() {
    run("HSET ledger ann 5 bob 7 eve 9", "RPUSH queue a b", "SET id 500", "SET calm old");
    run("FLUSHALL");
    long flush = lastRevisionOf("id");
    run("HINCRBY ledger ann 1", "RPUSH queue c", "INCR id");
    load("undo=" + flush);

    browser.awaitText("#conflicts-title", "3 keys were written since, and would stay damaged.");
    assertThat(page.texts(CONFLICTS)).isEqualTo("ledger|queue|id");
    page.click("#conflicts [data-key=id] summary");
    page.awaitTexts("#conflicts [open] tbody tr > *", "whole key the damage took 500|500|absent|1");
    assertThat(browser.text("#conflicts [open]")).contains("old ids again").doesNotContain("Keep");
    page.click("#restore-run");
    browser.awaitText("#conflicts-title", "and stay damaged.");

    page.click("#conflicts [data-key=ledger] summary");
    page.awaitTexts(
        "#conflicts [open] tbody tr > *",
        "whole key|3 fields|absent|1 field|field ann the damage took 5|5|absent|1");
    page.click("#conflicts [data-key=ledger] [value=merge]");
    browser.awaitText("#conflicts [data-key=ledger] small", "merged, 1 conflict left");
    assertThat(client.hmget("ledger", "ann", "bob", "eve")).containsExactly("1", "7", "9");
    page.click("#conflicts [data-key=ledger] :not([inert]) > * > [value=keep]");

    page.click("#conflicts [data-key=queue] [value=copy]");
    browser.awaitText("#conflicts [data-key=queue]", "The old value is in queue:before.");
    page.click("#conflicts [data-key=queue] [value=copy]");
    browser.awaitText("#conflicts [data-key=queue]", "BUSYKEY");
    page.awaitCount("#conflicts [data-key=queue] [value=merge]", 0);
    page.click("#conflicts [data-key=queue] [value=keep]");
    assertThat(client.lrange("queue:before", 0, -1)).containsExactly("a", "b");
    assertThat(client.lrange("queue", 0, -1)).containsExactly("c");

    page.click("#conflicts [data-key=id] [value=restore]");
    page.awaitTexts("#conflicts small", "kept|kept|restored");
    assertThat(browser.text("#conflicts-title")).startsWith("2 keys");
    assertThat(client.get("id")).isEqualTo("500");

    page.click("#restore-undo");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 4 keys.");
    assertThat(client.get("id")).isEqualTo("1");
    assertThat(client.hkeys("ledger")).containsExactly("ann");
    assertThat(pins()).isEmpty();
  }

  @Test
  void manyConflictsOfOneKeyArePagedAndCanAllBeOverwritten() {
    fill(30, i -> Stream.of("f" + i, "old"), "HSET", "hash");
    run("FLUSHALL");
    long flush = lastRevisionOf("hash");
    fill(30, i -> Stream.of("f" + i, "new"), "HSET", "hash");
    load("undo=" + flush);
    page.click("#conflicts summary");
    page.click("#conflicts .link");
    page.awaitCount("#conflicts tbody tr", 31);

    page.choose("#restore-conflicts", "restore");
    browser.awaitText("#conflicts-title", "Those writes would be lost.");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(client.hvals("hash")).containsOnly("old");
    assertThat(pins()).isEmpty();
  }

  @Test
  void undoNamesTheKeysThatItLeavesOut() {
    run("MSET secret old ledger old price old");
    String before = now().substring(1);
    run("MSET secret bad ledger bad price bad");
    String after = now().substring(1);
    run("TIMELINE PURGE secret", "SET ledger later");
    load("to=" + before + "&until=" + after + "&in=0");

    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(page.texts("#restore-left-out li"))
        .isEqualTo("1 key of database 0 not restored (history purged): secret");
    assertThat(browser.text("#conflicts-title")).isEqualTo("1 key was overwritten by good writes.");
    assertThat(page.texts(CONFLICTS)).isEqualTo("ledger");
    closeDialog();
  }

  @Test
  void flushIsUndoneWithLaterWritesKeptAlthoughTheLeaderIsKilled() {
    List<Integer> databases = List.of(3, 1, 0);
    long startBytes = writtenBytes();
    for (int database : databases) {
      client.select(database);
      fill((KEYS + 2) / 3, i -> Stream.of("key:" + i, "old:" + i), "MSET");
    }
    fill(MEMBERS, i -> Stream.of("member:" + i), "SADD", "large");
    long halfwayBytes = writtenBytes() + (writtenBytes() - startBytes) / 2;
    String before = now();
    run("FLUSHALL");
    long flush = lastRevisionOf("large");
    run("MSET key:0 later new later");

    load("undo=" + flush);
    awaitRewind("This would change");
    assertThat(page.texts("#restore-rows td:nth-child(odd)"))
        .isEqualTo("0|to restore|0|kept (written since)|1|to restore|3|to restore");
    page.hold("word=REWIND.*database=1&");
    page.click("#restore-run");
    // A large run is halfway inside the set. A small one is held after its first database.
    Await.until(
        "half of the rewind", BOUND, () -> page.isHolding() || writtenBytes() > halfwayBytes);
    killHome();
    client.select(3);
    cluster.call(other(), "DBSIZE"); // There is a new leader.
    run("SET key:1 meanwhile");
    page.release();
    awaitRewind("Changed ");

    assertThat(client.get("key:1")).isEqualTo("meanwhile");
    client.select(0);
    assertThat(client.mget("key:0", "new")).containsOnly("later");
    assertThat(client.scard("large")).isEqualTo(MEMBERS);
    run("DEL new");
    for (int database : databases) {
      client.select(database);
      assertThat(client.dbSize()).isEqualTo(reply("AT " + before + " DBSIZE"));
      assertThat(client.get("key:7")).isEqualTo("old:7");
    }
    closeDialog();
  }

  @Test
  void pageOffersToUndoTheNewestFlush() {
    client.select(9);
    run("SET key old", "FLUSHDB");
    long flush = lastRevisionOf("key");
    load("");

    browser.awaitText("#flush-text", "flushed 1 key in database 9 (revision @" + flush + ")");
    page.click("#flush-undo");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(client.get("key")).isEqualTo("old");
    browser.await("!document.querySelector('#flush-text').textContent.includes('@" + flush + ")')");
  }

  private void awaitRewind(String status) {
    Await.until(
        () -> status + ", but: " + browser.text("#restore-status"),
        BOUND.multipliedBy(1 + MEMBERS / 500_000),
        () -> browser.text("#restore-status").startsWith(status));
  }

  @Test
  void stoppedRestoreKeepsItsPinAndIsResumedAfterAReload() {
    replaceCluster(); // The keys that other tests have deleted would fill the first page.
    for (int database : List.of(1, 0)) {
      client.select(database);
      run("SET key old");
    }
    run("FLUSHALL");
    load("undo=" + lastRevisionOf("key"));
    browser.awaitText("#restore-status", "This would change 2 keys.");
    page.hold("word=REWIND");
    page.click("#restore-run");
    Await.until("the first page", BOUND, page::isHolding);

    page.click("#restore-close");
    page.release();
    browser.awaitText("#restore-status", "Stopped after changing 1 key.");
    assertThat(pins()).hasSize(1);

    load(browser.evaluate("location.hash.slice(1)"));
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 1 key.");
    client.select(1);
    assertThat(client.get("key")).isEqualTo("old");
    assertThat(pins()).isEmpty();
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
    page.awaitTexts("#reply", "1");
    assertThat(browser.text("#line-node")).doesNotContain("n" + home);
  }

  @Test
  void userSeesOnlyWhatItsRulesAllow() {
    run("ACL SETUSER viewer on >look ~open:* +@read +@connection", "MSET open:1 a shut:1 secret");
    load("key=shut:1");
    page.awaitTexts("#rows td", "secret");

    browser.enter("#line", "AUTH viewer look");

    browser.awaitText("#value-summary", "NOPERM");
    browser.awaitText("#moment-error", "NOPERM");
    browser.awaitText("#versions-note", "NOPERM");
    assertThat(browser.text("#open-key")).doesNotContain("secret");
    page.click("[data-key='open:1']");
    page.awaitTexts("#rows td", "a");
  }

  @Test
  void threeHundredConflictsAreSettledInFiveClicks() {
    List<String> prefixes = List.of("sold:", "price:", "log:");
    prefixes.forEach(prefix -> fill(100, i -> Stream.of(prefix + i, "100"), "MSET"));
    String before = now().substring(1);
    run("CLIENT SETNAME bad", "SET junk 1");
    prefixes.forEach(prefix -> fill(100, i -> Stream.of(prefix + i, "150"), "MSET"));
    run("CLIENT SETNAME good");
    IntStream.range(0, 100)
        .forEach(i -> run("INCR sold:" + i, "SET price:" + i + " 7", "APPEND log:" + i + " x"));
    load("to=" + before + "&until=" + now().substring(1) + "&in=0&client=bad");

    page.click("#restore-run");
    browser.awaitText(
        "#conflicts-title",
        "200 keys were written since, and stay damaged. 100 keys were overwritten");
    page.click("[data-group='sold: incremented'] [value=subtract]");
    page.click("#conflicts:not([inert]) [data-group='log: amended'] [value=restore]");
    page.click("#conflicts:not([inert]) [data-group='price: overwritten'] [value=keep]");
    page.awaitTexts("#conflicts-title", "100 keys were kept. No conflict is left.");
    closeDialog();

    for (int i = 0; i < 100; i++) {
      assertThat(client.mget("sold:" + i, "price:" + i, "log:" + i))
          .containsExactly("101", "7", "100");
    }
  }

  @Test
  void earlierUndoThatIsInTheWayIsNamedWithTheCommandThatGetsPastIt() {
    run("RPUSH jobs a");
    String before = now();
    run("CLIENT SETNAME bad", "RPUSH jobs bad", "CLIENT SETNAME good", "RPUSH jobs b");
    run("CLIENT SETNAME worse", "RPUSH jobs worse", "CLIENT SETNAME good");
    run("REWIND jobs TO " + before + " UNTIL now CLIENT worse");
    long undo = lastRevisionOf("jobs");

    load("to=" + before.substring(1) + "&until=" + undo + "&in=0&client=bad");

    page.awaitTexts("#conflicts-title", "An earlier undo is in the way in 1 key.");
    assertThat(browser.text("#conflict-obstacles")).contains("The undo at @" + undo);
    assertThat(browser.text("#restore-rows")).doesNotContain("written since");
    String command = browser.text("#conflict-obstacles code").replace("'", "") + " --yes";
    closeDialog();
    String[] words = command.substring("heartwood ".length()).split(" ", -1);
    assertThat(Main.execute(words)).isZero();
    assertThat(client.lrange("jobs", 0, -1)).containsExactly("a");
  }

  @Test
  void groupWithAKeyNamedMatchRestoresNoOtherKey() {
    run("MSET match old * old other:1 old", "FLUSHALL");
    long flush = lastRevisionOf("match");
    run("MSET match new * new other:1 new");
    load("undo=" + flush);

    page.click("[data-group='\"\" overwritten'] [value=restore]");

    page.awaitCount("[data-group]", 1);
    assertThat(client.mget("match", "*", "other:1")).containsExactly("old", "old", "new");
    closeDialog();
  }

  @Test
  void editOfAKeyThatChangedMeanwhileIsRefused() {
    run("HSET user plan free");
    load("key=user");
    page.click("#rows .edit");
    run("HSET user plan gold");

    save("pro");

    browser.awaitText("#edit-error", "the key has changed");
    assertThat(client.hget("user", "plan")).isEqualTo("gold");
  }

  @Test
  void editKeepsBinaryBytesAndTheExpiryAndIsUndone() {
    byte[] key = {'k', (byte) 0xff};
    byte[] value = new byte[256];
    IntStream.range(0, 256).forEach(i -> value[i] = (byte) i);
    client.set(key, value);
    client.expire(key, 9000);
    load("");
    page.click("#keys button");
    page.click("#edit-value");

    save(browser.evaluate("document.querySelector('#edit-text').value").replaceFirst("\"$", "!\""));

    browser.awaitText("#edited", "Changed");
    assertThat(client.get(key)).hasSize(257).startsWith(value);
    assertThat(client.ttl(key)).isPositive();
    undoEdit();
    assertThat(client.get(key)).isEqualTo(value);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = ';',
      value = {
        "HSET k a 1 b 1; 1|7; 1",
        "RPUSH k 1 1; 1|7; 1",
        "ZADD k 1 a 2 b; 1|7; 1",
        "JSON.SET k $ {\"a\":1,\"b\":1}; { 2 members }|1|7; { 1 member }|1"
      })
  void elementIsEditedAndDeleted(String create, String edited, String rest) {
    run(create);
    load("key=k");

    page.click("#rows tr:last-child .edit");
    save("7");
    page.awaitTexts("#rows td", edited);
    page.click("#rows tr:last-child .edit");
    page.click("#edit-remove");
    page.awaitTexts("#rows td", rest);

    undoEdit();
    page.awaitTexts("#rows td", edited);
  }

  @Test
  void bareWordInADocumentIsExplained() {
    run("JSON.SET k $ {\"isPaid\":false}");
    load("key=k");
    page.click("#rows tr:last-child .edit");

    save("paid");

    browser.awaitText("#edit-error", "Put a string in double quotes");
  }

  @Test
  void expiryIsEditedAndADeletedKeyComesBack() {
    run("SET k v");
    load("key=k");
    page.click("#edit-expiry");
    save("0");
    browser.awaitText("#edit-error", "above 0");
    save("2h30m");
    browser.awaitText("#sides", "TTL 2");
    // The redraw after the refused TTL may show the new one, but still with the old revision.
    String shown = "Number(document.querySelector('#first-revision').textContent.slice(1))";
    browser.await(shown + " >= " + lastRevisionOf("k"));

    page.click("#delete-key");
    page.click("#edit-remove");
    browser.awaitText("#sides", "does not exist");
    undoEdit();

    assertThat(client.ttl("k")).isPositive();
  }

  @Test
  void userWithoutTheRightCannotEdit() {
    run("ACL SETUSER clerk reset on >pw ~* +@all", "HSET user plan free");
    load("");
    browser.enter("#line", "AUTH clerk pw");
    page.awaitTexts("#reply", "OK");
    page.click("#keys button");
    page.click("#rows .edit");
    run("ACL SETUSER clerk -@write");

    save("pro");

    browser.awaitText("#edit-error", "NOPERM");
    load("key=user");
    page.awaitTexts("#rows td", "free");
    page.awaitCount(
        "#rows .edit, :is(#edit-value, #edit-expiry, #delete-key, #add-element, #add-key):not([hidden])",
        0);
  }

  @Test
  void aMegabyteIsEditedAndALargerValueSaysWhyNot() {
    String large = "\u6f22".repeat(349_000);
    client.set("k", large);
    client.set("larger", large + large);
    load("key=k");
    page.click("#edit-value");
    page.awaitCount("#edit[open]", 1);
    browser.evaluate("document.querySelector('#edit-text').value += '!'");
    page.click("#edit-save");
    browser.awaitText("#edited", "Changed");
    assertThat(client.get("k").equals(large + "!")).isTrue();

    load("key=larger");
    browser.awaitText("#edit-limit", "at most 1 MB");
    page.awaitCount("#edit-value:disabled", 1);
  }

  @Test
  void enterSavesOneLine() {
    run("SET counter 1");
    load("key=counter");
    page.click("#edit-value");
    browser.enter("#edit-text", "42");

    browser.awaitText("#edited", "Changed");
    assertThat(client.incr("counter")).isEqualTo(43);
  }

  @Test
  void aBusyKeyIsDeletedAfterASecondQuestionAndComesBackWithItsLastValue() {
    run("HSET user visits 1");
    load("key=user");
    page.click("#delete-key");
    run("HSET user visits 2");
    page.click("#edit-remove");
    browser.awaitText("#edit-remove", "Delete anyway");
    run("HSET user visits 3");
    assertThat(client.exists("user")).isTrue();

    page.click("#edit-remove:enabled");
    browser.awaitText("#edited", "Deleted");
    undoEdit();

    assertThat(client.hget("user", "visits")).isEqualTo("3");
  }

  @ParameterizedTest
  @CsvSource({"scratch:1, +@all, history-exclude-pattern", "kept, -rewind, lack the right"})
  void aChangeThatCannotBeUndoneWarnsFirstAndOffersNoUndo(String key, String rule, String warning) {
    run("ACL SETUSER clerk reset on >pw ~* +@all " + rule);
    run("CONFIG SET history-exclude-pattern scratch:*", "SET " + key + " v", "SET other 1");
    try {
      load("key=" + key);
      browser.enter("#line", "AUTH clerk pw");
      page.awaitTexts("#reply", "OK");
      load("key=" + key);
      page.click("#delete-key");
      browser.awaitText("#edit-warning", warning);
      page.click("#edit-remove");
      browser.awaitText("#edited", "Deleted");
      page.awaitCount("#edit-undo[hidden]", 1);
    } finally {
      run("CONFIG SET history-exclude-pattern ");
    }
  }

  @ParameterizedTest
  @CsvSource({
    "hash, a, b, HLEN k",
    "set, , , SCARD k",
    "zset, a, b, ZCARD k",
    "list, , , LLEN k",
    "stream, a, b, XLEN k"
  })
  void aKeyAndThenAnElementAreAdded(
      String type, @Nullable String first, @Nullable String second, String size) {
    load("");
    page.click("#add-key");
    page.choose("#edit-type", type);
    browser.write("#edit-key", "k");
    add(first, "1");
    browser.awaitText("#edited", "Added k");
    page.click("#add-element");
    add(second, "2");
    browser.awaitText("#edited", "Added to k");
    assertThat(reply(size)).isEqualTo(2L);

    undoEdit();
    assertThat(reply(size)).isEqualTo(1L);
  }

  @Test
  void aNewKeyReplacesNoneAndAMemberIsRenamed() {
    run("SADD k old", "EXPIRE k 9000");
    load("key=k");
    page.click("#add-key");
    browser.write("#edit-key", "k");
    save("value");
    browser.awaitText("#edit-error", "exists already");
    page.click("#edit-cancel");

    load("key=k");
    page.click("#rows .edit");
    save("new");
    browser.awaitText("#edited", "Changed");
    assertThat(client.smembers("k")).containsExactly("new");
    assertThat(client.ttl("k")).isPositive();
  }

  private void add(@Nullable String name, String text) {
    if (name != null) {
      browser.write("#edit-name", name);
    }
    save(text);
  }

  private void save(String text) {
    browser.write("#edit-text", text);
    page.click("#edit-save");
  }

  private void undoEdit() {
    page.click("#edit-undo");
    browser.awaitText("#edited", "has its old value again");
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

  private int other() {
    return home % 3 + 1;
  }

  private void killHome() {
    isHomeKilled = true;
    cluster.kill(home);
  }

  private void load(String fragment) {
    page.load(cluster.address(home).adminPort(), fragment);
  }

  private String now() {
    return "@" + list("TIMELINE NOW").get(0);
  }

  private long lastRevisionOf(String key) {
    return (Long) ((List<?>) list("HISTORY " + key + " NOVALUES COUNT 1").get(0)).get(0);
  }

  private List<?> pins() {
    return list("TIMELINE PINS");
  }

  private long writtenBytes() {
    return Long.parseLong(
        requireNonNull(cluster.info(other(), "history").get("history_written_bytes")));
  }

  private void run(String... lines) {
    Stream.of(lines).forEach(this::reply);
  }

  private List<?> list(String line) {
    return (List<?>) reply(line);
  }

  private Object reply(String line) {
    return send(List.of(line.split(" ", -1)));
  }

  /** Sends a command with the words for a number of items, in batches. */
  private void fill(int count, IntFunction<Stream<String>> wordsOfItem, String... command) {
    for (int first = 0; first < count; first += BATCH) {
      Stream<String> items =
          IntStream.range(first, Math.min(count, first + BATCH))
              .boxed()
              .flatMap(wordsOfItem::apply);
      send(Stream.concat(Stream.of(command), items).toList());
    }
  }

  private Object send(List<String> words) {
    return client.sendCommand(
        () -> words.get(0).getBytes(UTF_8), words.stream().skip(1).toArray(String[]::new));
  }
}
