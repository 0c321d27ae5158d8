package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Installed;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Pipeline;

/**
 * The data browser's summary, and the undos that begin there. The shop's own connection makes good
 * and bad writes. Each test has a cluster of its own, because the page reads the whole last hour.
 * {@code -Dscreenshots.dir} saves pictures, and checks them with axe.
 */
@Tag("slow")
@Tag("long")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Execution(ExecutionMode.SAME_THREAD)
class WhatChangedTest {
  private static final int PRODUCTS = 40;
  private static final String ROWS = "#changes tbody :is(th, .part, .keys, .change)";
  private static final String PREVIEW = "#restore-summary tbody :is(th, .part, .keys, .change)";

  @AutoClose private Browser browser;
  private DataPage page;
  private LocalCluster cluster;
  private Jedis shop;

  @BeforeAll
  void openBrowser() {
    Installed.require("chromium");
    browser = Browser.open("about:blank");
    page = new DataPage(browser);
  }

  @AfterEach
  void pageHadNoErrors() {
    List<String> errors = browser.errors();
    browser.load("about:blank");
    shop.close();
    cluster.close();
    assertThat(errors).isEmpty();
  }

  @Test
  void oneWrongPriceLeadsToTheUndoOfAllPricesAndNoSale() throws IOException {
    start();
    forProducts(i -> "HSET product:%d price %d stock 100".formatted(i, 10 + i));
    pass(Duration.ofHours(3));
    forProducts(i -> "HSET product:%d price %d".formatted(i, 100 * (10 + i)));
    sell();
    pass(Duration.ofHours(2));
    load("key=product:7");
    page.awaitTexts("#versions li:nth-child(2) code", "HSET price");
    save("key");

    page.click("#versions li:nth-child(2) .similar");
    page.awaitTexts(ROWS, "product:*|price|40|× 100|product:*|stock|40|− 1");
    assertThat(page.texts("#changes .from")).isEqualTo("127.0.0.1|127.0.0.1");
    assertThat(browser.evaluate("document.activeElement.id")).isEqualTo("changes-title");
    save("summary");
    page.click("#changes .undo button");
    browser.awaitText("#restore-status", "This would change 40 keys.");
    assertThat(page.texts(PREVIEW)).isEqualTo("product:*|price|40|÷ 100");
    assertThat(page.texts("#restore-conflicts option:enabled")).doesNotContain("keep the", "lose");
    save("preview");
    sell();
    reload();
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 40 keys.");
    assertProducts(1, 98);

    sell();
    page.click("#restore-undo");
    page.awaitTexts(PREVIEW, "product:*|price|40|× 100");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 40 keys.");
    assertProducts(100, 97);
    assertThat(browser.text("#restore-command")).contains("--field 'price' --only-rewound");
  }

  @Test
  void conflictsOfAFieldAreExplainedAndHaveNoButtonForTheWholeKey(@TempDir Path directory)
      throws IOException {
    start();
    String field = "-<b>é*'";
    run("HSET p:1 %s 5 %sx 1".formatted(field, field), "HSET p:2 %s 5".formatted(field));
    long before = now();
    run("HSET p:1 %s 500 %sx 2".formatted(field, field));
    run("HSET p:2 %s 500".formatted(field), "HSET p:3 %s 500".formatted(field));
    long after = now();
    run("HINCRBY p:2 %s 1".formatted(field));
    load("to=%d&until=%d&in=0".formatted(before, after));
    browser.awaitText("#restore-status", "This would change");

    browser.enter("#restore-fields", "-<b>é\\*'");
    page.awaitTexts("#restore-summary .part", field);
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    browser.awaitText("#conflict-groups", "incremented since");
    // Under a field, the write that created p:3 is not selected.
    assertThat(page.texts("#conflict-list summary code")).isEqualTo("p:2");
    page.click("#conflict-list [data-key='p:2'] summary");
    page.awaitCount("#conflict-list table", 1);
    assertThat(page.texts("#conflicts button[value]"))
        .isEqualTo("Subtract the bad writes|Subtract the bad writes");
    save("conflicts");
    page.click("#conflict-list [value=subtract]");
    page.awaitCount("#conflict-list .settled", 1);
    assertThat(shop.hmget("p:1", field, field + "x")).containsExactly("5", "2");
    assertThat(shop.hget("p:2", field)).isEqualTo("6");
    assertThat(shop.hget("p:3", field)).isEqualTo("500");

    UserShell.run(directory, "y\n", browser.text("#restore-command"));
    assertThat(shop.hmget("p:1", field, field + "x")).containsExactly("500", "2");
    assertThat(shop.hget("p:2", field)).isEqualTo("501");
  }

  @Test
  void rowOffersTheUndoOfOnlyTheAddressThatWroteTheFactor() throws IOException {
    start();
    forProducts(i -> "HSET product:%d price %d".formatted(i, 10 + i));
    pass(Duration.ofHours(2));
    InetAddress other = InetAddress.getByName("127.0.0.2");
    try (Socket socket = new Socket("127.0.0.1", cluster.address(1).proxyPort(), other, 0);
        Jedis bad = new Jedis(() -> socket)) {
      IntStream.range(5, PRODUCTS)
          .forEach(i -> bad.hset("product:" + i, "price", "" + 100 * (10 + i)));
    }
    IntStream.range(0, 5).forEach(i -> run("HSET product:" + i + " price 7"));
    load("list=changes");
    browser.awaitText("#changes .from", "× 100 came only from 127.0.0.2");
    save("suspects");

    page.click("#changes .undo button:last-of-type");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 35 keys.");
    assertThat(shop.hget("product:4", "price")).isEqualTo("7");
    assertThat(shop.hget("product:5", "price")).isEqualTo("15");
  }

  @Test
  void rowOffersTheUndoOfOnlyTheTimeOfTheFactor() {
    start();
    forProducts(i -> "HSET product:%d price %d".formatted(i, 10 + i));
    pass(Duration.ofHours(2));
    run("HSET product:0 price 7");
    IntStream.range(2, PRODUCTS)
        .forEach(i -> run("HSET product:%d price %d00".formatted(i, 10 + i)));
    run("HSET product:1 price 8");
    load("list=changes");

    page.click("#changes .undo button");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 38 keys.");
    assertThat(IntStream.range(0, 3).mapToObj(i -> shop.hget("product:" + i, "price")))
        .containsExactly("7", "8", "12");
  }

  @Test
  void rowOfAJsonMemberLeavesTheOtherMembers() {
    start();
    run("JSON.SET doc:1 $ {\"offer\":{\"price\":5},\"views\":1}");
    pass(Duration.ofHours(2));
    run("JSON.SET doc:1 $ {\"offer\":{\"price\":9},\"views\":2}");
    load("key=doc:1");
    page.click("#versions .similar"); // It is visible once the page knows of summaries.
    page.awaitTexts("#changes .part", "$.offer.price|$.views");

    page.click("#changes .undo button");
    page.awaitTexts("#restore-summary .example span", "9 → 5");
    reload();
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(Replied.text(cluster.call(1, "JSON.GET", "doc:1")))
        .isEqualTo("{\"offer\":{\"price\":5},\"views\":2}");
  }

  @Test
  void deletedQueueGetsItsJobsBackFromItsRow() {
    start();
    run("RPUSH jobs a b c");
    pass(Duration.ofHours(2));
    run("LPOP jobs", "DEL jobs", "RPUSH jobs x y");
    load("list=changes");
    page.awaitTexts(ROWS, "jobs|whole key|1|deleted, and grew again");

    page.click("#changes .undo button");
    browser.awaitText("#restore-status", "This would change 1 key.");
    reload();
    browser.awaitText("#restore-status", "This would change 1 key.");
    assertThat(page.texts("#restore-scope label:has(> input:checked)"))
        .contains("deleted a key", "Requeue");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(shop.lrange("jobs", 0, -1)).containsExactly("b", "c", "x", "y");

    run("LPOP jobs", "RPUSH jobs z");
    page.click("#restore-undo");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(shop.lrange("jobs", 0, -1)).containsExactly("x", "y", "z");
  }

  @Test
  void previewOffersToRequeueAndExplainsAListOfIds() throws IOException {
    start();
    String[] job = {"INCR bull:mail:id", "HSET bull:mail:1 data x", "LPUSH bull:mail:wait 1"};
    run(job);
    run("RPUSH jobs a b");
    long before = now();
    run("FLUSHALL");
    long flush = now();
    run(job);
    run("RPUSH jobs x");
    load("to=%d&until=%d&in=0".formatted(before, flush));
    browser.awaitText("#conflicts-advice", "Recommended: subtract and requeue.");
    browser.awaitText("#conflict-groups", "ids that are in use again");
    save("requeue");

    page.click("#conflicts-advice button");
    browser.awaitText("#restore-status", "This would change 2 keys."); // One is the counter of ids.
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 2 keys.");
    assertThat(shop.lrange("jobs", 0, -1)).containsExactly("a", "b", "x");
    assertThat(shop.lrange("bull:mail:wait", 0, -1)).containsExactly("1");
  }

  @Test
  void linkOfAFlushRequeuesItsLists() {
    start();
    run("RPUSH jobs a b", "FLUSHALL", "RPUSH jobs x");
    load("");

    page.click("#flush-undo");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(shop.lrange("jobs", 0, -1)).containsExactly("a", "b", "x");
  }

  @Test
  void noticeOfADeletionByManyConnectionsLeadsToTheUndoOfAllOfThem() {
    start();
    run(IntStream.range(0, 1500).mapToObj(i -> "SET cart:" + i + " full").toArray(String[]::new));
    pass(Duration.ofHours(2));
    for (int first = 0; first < 1200; first += 100) {
      try (Jedis batch = new Jedis("127.0.0.1", cluster.address(1).proxyPort())) {
        batch.del(
            IntStream.range(first, first + 100).mapToObj(i -> "cart:" + i).toArray(String[]::new));
      }
      run("DEL cart:" + (1200 + first / 100));
    }
    load("");
    browser.awaitText("#flush-text", "deleted 1,2");

    page.click("#flush-undo");
    browser.awaitText("#restore-status", "This would change 1,200 keys.");
    assertThat(browser.evaluate("location.hash")).contains("..", "deleted=yes");
    reload();
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1,200 keys.");
    assertThat(shop.dbSize()).isEqualTo(1500 - 12);
  }

  @Test
  void commandOfATransactionIsUndoneUnlessAnotherWroteTheSameField() {
    start();
    run("HSET p price 5 stock 9", "HSET q price 5");
    long before = now();
    run("MULTI", "HINCRBY p stock -1", "HSET p price 500", "EXEC");
    run("MULTI", "HSET q price 500", "HINCRBY q price 1", "EXEC");
    load("to=%d&until=%d&in=0&command=hset".formatted(before, now()));
    browser.awaitText("#conflict-groups", "also ran other commands on the key");
    assertThat(page.texts("#conflict-list summary code")).isEqualTo("q");

    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(shop.hmget("p", "price", "stock")).containsExactly("5", "8");
    assertThat(shop.hget("q", "price")).isEqualTo("501");
  }

  @Test
  void writersThatFindNothingLeadToWhatChanged() {
    start();
    forProducts(i -> "HSET product:%d price %d stock 100".formatted(i, 10 + i));
    for (int round = 0; round < 15; round++) {
      pass(Duration.ofMinutes(10));
      int factor = round < 12 ? 1 : 100;
      forProducts(i -> "HSET product:%d price %d".formatted(i, factor * (10 + i)));
      sell();
    }
    browser.navigate("http://127.0.0.1:" + cluster.address(1).adminPort() + "/");
    browser.awaitText("#interval-writers", "No writer stands out.");

    page.click("#interval-writers p a");

    browser.awaitText("#changes tbody", "× 100");
    assertThat(page.texts("#changes .part")).isEqualTo("price|stock");
  }

  private void start() {
    cluster = LocalCluster.withAdminPorts(1);
    cluster.awaitVersion();
    connect();
  }

  private void connect() {
    shop = new Jedis("127.0.0.1", cluster.address(1).proxyPort(), (int) BOUND.toMillis());
  }

  private void sell() {
    forProducts(i -> "HINCRBY product:%d stock -1".formatted(i));
  }

  private void forProducts(IntFunction<String> line) {
    run(IntStream.range(0, PRODUCTS).mapToObj(line).toArray(String[]::new));
  }

  private void run(String... lines) {
    try (Pipeline writes = shop.pipelined()) {
      for (String line : lines) {
        String[] words = line.split(" ", -1);
        writes.sendCommand(
            () -> words[0].getBytes(UTF_8), Arrays.copyOfRange(words, 1, words.length));
      }
    }
  }

  private void assertProducts(int priceFactor, int stock) {
    for (int i = 0; i < PRODUCTS; i++) {
      assertThat(shop.hmget("product:" + i, "price", "stock"))
          .containsExactly("" + priceFactor * (10 + i), "" + stock);
    }
  }

  private long now() {
    return Replied.number(Replied.elements(cluster.call(1, "TIMELINE", "NOW")).get(0));
  }

  private void pass(Duration time) {
    cluster.clock(1).advance(time);
  }

  private void load(String fragment) {
    page.load(cluster.address(1).adminPort(), fragment);
  }

  /** The address must have all options of the undo. */
  private void reload() {
    load(browser.evaluate("location.hash.slice(1)"));
  }

  private void save(String name) throws IOException {
    if (System.getProperty("screenshots.dir") != null) {
      try (Screenshots pictures = new Screenshots(browser)) {
        pictures.saveWindow("changed-" + name + "-phone", 390, "dark");
        pictures.saveWindow("changed-" + name + "-dark", 900, "dark");
        pictures.saveWindow("changed-" + name, 1400, "light");
      }
    }
  }
}
