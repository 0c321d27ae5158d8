package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import redis.clients.jedis.Jedis;

/**
 * Undoing a key, an interval, a writer or a flush. The full size of the undone flush is {@code
 * -Drewind.keys=200000 -Drewind.members=2000000}.
 */
abstract class DataBrowserUndo extends DataBrowserJob {
  private static final int KEYS = Integer.getInteger("rewind.keys", 3000);
  private static final int MEMBERS = Integer.getInteger("rewind.members", 12_000);

  DataBrowserUndo(DataBrowserRig rig) {
    super(rig);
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
                + " --until @\\d+ --only-rewound --on-conflict subtract");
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

  @Test
  void oneWriterIsFoundAndUndoneWhileTheOthersWritesStay() {
    run("HSET user:1 plan gold city Rome", "HSET user:2 plan gold");
    String before = now().substring(1);
    run("CLIENT SETNAME billing[2]", "HSET user:1 plan none", "HSET user:2 plan none");
    try (Jedis other = connect()) {
      other.clientSetname("profile");
      other.hset("user:1", "city", "Oslo");
    }
    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    browser.awaitText("#restore-others", "the busiest, and 1 other writer.");
    browser.awaitText("#writers li", "default (billing[2])");

    page.click("#writers li a");
    browser.awaitText("#restore-interval", "of the chosen writer");
    load(browser.evaluate("location.hash.slice(1)")); // A reload must not widen the undo.
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 2 keys.");
    assertThat(client.hmget("user:1", "plan", "city")).containsExactly("gold", "Oslo");
    assertThat(client.hget("user:2", "plan")).isEqualTo("gold");
    assertThat(pins()).isEmpty();
  }

  @Test
  void addressConnectionAndCommandAreReadFromAVersionAndSelectTheirWrites() {
    run("MSET a good b good c good");
    String before = now().substring(1);
    try (Jedis script = connect()) {
      script.set("a", "bad");
      script.append("b", "+good");
    }
    run("SET c later");
    load("key=a");
    page.click("#show-senders");
    browser.await("document.querySelector('#versions .sender')?.checkVisibility()");
    String connection = browser.text("#versions .sender").replace("127.0.0.1 · connection ", "");
    page.click("#versions .show");
    browser.awaitText("#revision", "127.0.0.1 · connection " + connection);

    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    browser.awaitText("#restore-status", "This would change 3 keys.");
    browser.awaitText("#restore-others", "1 other writer");
    browser.enter("#restore-addresses", "10.9.9.9");
    browser.awaitText("#restore-left-out", "No write in the interval matches");
    browser.enter("#restore-addresses", "no-address");
    browser.awaitText("#restore-status", "No key was changed. ERR");
    // With so many addresses, a request exceeds the usual limit.
    browser.enter(
        "#restore-addresses",
        IntStream.range(1, 256).mapToObj(i -> "2001:db8::" + i + ", ").collect(joining())
            + "127.0.0.1");
    browser.awaitText("#restore-status", "This would change 3 keys.");
    browser.enter("#restore-connections", connection);
    browser.awaitText("#restore-status", "This would change 2 keys.");
    browser.enter("#restore-commands", "SET del");
    browser.awaitText("#restore-status", "This would change 1 key.");
    assertThat(browser.text("#restore-others")).isEmpty();
    load(browser.evaluate("location.hash.slice(1)")); // A reload must not widen the undo.
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(client.mget("a", "b", "c")).containsExactly("good", "good+good", "later");
  }

  @Test
  void massDeletionIsNoticedAndUndoneWithoutTheOtherWritesOfItsTime() {
    client.select(11);
    fill(1500, i -> Stream.of("cart:" + i, "old"), "MSET");
    try (Jedis cleanup = connect()) {
      cleanup.select(11);
      for (int first = 0; first < 1200; first += 100) {
        cleanup.unlink(
            IntStream.range(first, first + 100).mapToObj(i -> "cart:" + i).toArray(String[]::new));
        run("DEL cart:" + (1200 + first / 100));
      }
    }
    load("");

    browser.awaitText("#flush-text", "deleted 1,200 keys in database 11");
    page.click("#flush-undo");
    browser.awaitText("#restore-status", "This would change 1,200 keys.");
    assertThat(browser.evaluate("document.querySelector('#restore-addresses').value"))
        .isEqualTo("127.0.0.1");
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1,200 keys.");
    assertThat(client.dbSize()).isEqualTo(1500 - 12);
    browser.await("!document.querySelector('#flush-text').textContent.includes('1,200 keys')");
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
  void sessionsOfExpressAreRenewedAfterTheirOldTtl(@TempDir Path directory) {
    Path cookies = directory.resolve("cookies.json");
    assertThat(visit(cookies, "shop-v1", "/login", 0, 1100)).isEqualTo("1100 welcome");
    String before = now();
    cluster.passTime(Duration.ofMinutes(20));
    visit(cookies, "shop-v2", "/cart", 0, 1100);
    cluster.passTime(Duration.ofMinutes(20)); // The TTL is 30 minutes.
    assertThat(visit(cookies, "shop-v1", "/cart", 0, 500)).isEqualTo("500 broken cart");
    assertThat(visit(cookies, "shop-v1", "/logout", 1000, 1100)).isEqualTo("100 bye");
    load("");

    browser.enter("#first-text", before);
    page.awaitTexts("#first-revision", before);
    page.click("#show-changes");
    page.click("#restore-changes");
    browser.awaitText("#writers", "shop-v2");
    browser.enter("#restore-client", "shop-v2");
    browser.awaitText("#restore-interval", "of the chosen writer");
    browser.awaitText("#restore-status", "No key can be changed.");
    browser.awaitText(
        "#restore-expired", "The bad writes stay in 1,000 keys with an expired old value");
    assertThat(page.texts("#restore-expired code"))
        .matches("heartwood .* --on-expired renew\\|heartwood .* --on-expired delete");
    // Without the bad writes, the other 100 sessions would have expired before their logout.
    assertThat(browser.text("#restore-verdict"))
        .isEqualTo("Expected result: 0 keys restored, 0 overwritten since, 1,000 to check.");
    page.click("#restore-expired [value=renew]");
    browser.awaitText("#restore-status", "This would change 1,000 keys.");
    load(browser.evaluate("location.hash.slice(1)")); // A reload keeps the choice.
    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1,000 keys.");
    assertThat(client.keys("sess:*")).hasSize(1000).allMatch(key -> client.ttl(key) > 0);
    assertThat(visit(cookies, "shop-v1", "/cart", 0, 1100))
        .isEqualTo("100 logged out, 1000 right cart");
    closeDialog();
    replaceCluster(); // Its clocks are ahead of the browser's.
  }

  private String visit(Path cookies, String release, String path, int firstUser, int endUser) {
    int port = cluster.address(home).proxyPort();
    return NodeScript.run("sessions.js", port, release, cookies, path, firstUser, endUser).strip();
  }

  @Test
  void fullQuotaIsShownAtOnce() {
    run("SET key old");
    String before = now().substring(1);
    run("SET key bad");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    browser.awaitText("#restore-status", "This would change 1 key.");
    // Without an explicit size, history would give way.
    run("CONFIG SET history-max-bytes 10gb", "CONFIG SET max-data-bytes 1");
    try {
      Await.until("writes are refused", BOUND, this::isOverQuota);

      long refusals = quotaRefusals();

      page.click("#restore-run");

      browser.awaitText("#restore-status", "max-data-bytes");
      // The dialog probes a few options first. Retries would add hundreds.
      assertThat(quotaRefusals()).isLessThan(refusals + 10);
      assertThat(pins()).hasSize(1);

      page.click("#restore-resume");
      browser.awaitText("#restore-space", "The undo will not fit");
      page.click("#restore-run");
      browser.awaitText("#restore-status", "An unfinished undo holds its history");
    } finally {
      run("CONFIG SET max-data-bytes 0", "CONFIG SET history-max-bytes auto");
      Await.until("writes are taken", BOUND, () -> !isOverQuota());
    }
    page.click("#restore-resume");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 1 key.");
  }

  private long quotaRefusals() {
    return IntStream.rangeClosed(1, 3)
        .mapToObj(node -> cluster.info(node, "errorstats").getOrDefault("errorstat_OOM", "count=0"))
        .mapToLong(field -> Long.parseLong(field.substring("count=".length())))
        .sum();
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

  private long writtenBytes() {
    return Long.parseLong(
        requireNonNull(cluster.info(other(), "history").get("history_written_bytes")));
  }
}
