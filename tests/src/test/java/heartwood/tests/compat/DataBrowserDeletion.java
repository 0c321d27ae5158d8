package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.testsupport.Await;
import heartwood.tools.Main;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import redis.clients.jedis.params.ScanParams;

/**
 * Deleting the keys of a pattern. {@code -Ddeletion.keys=200000} sets the size of the large run.
 */
abstract class DataBrowserDeletion extends DataBrowserJob {
  private static final int KEYS = Integer.getInteger("deletion.keys", 1200);

  /** With these, the scan needs a second page. */
  private static final int OTHERS = 10_000;

  private static final String STATUS = "#deletion-status";

  /** The form of a request that deletes keys, and not of one that asks for the right. */
  private static final String DELETE = "length=3&word=DEL&";

  DataBrowserDeletion(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void keysAreCountedAndDeletedAndTheUndoLeavesOtherWritesAlone() {
    fill(KEYS, i -> Stream.of("sess:" + i, "old"), "MSET");
    fill(OTHERS, i -> Stream.of("other:" + i, "old"), "MSET");
    run("HSET sess:cart a 1", "MSET sess:gone old other old", "EXPIRE sess:1 9000");
    load("");
    count("sess:*");
    awaitStatus(STATUS, "%,d keys match. No key was deleted.", KEYS + 2);
    assertThat(client.dbSize()).isEqualTo(OTHERS + KEYS + 3);

    page.hold(DELETE);
    page.click("#deletion-run");
    Await.until("the first write", BOUND, page::isHolding);
    awaitStatus(STATUS, "Deleting: 0 of %,d keys.", KEYS + 2);
    // The user's other tabs have this name.
    run("CLIENT SETNAME heartwood-browser", "DEL sess:gone", "SET sess:2 newer", "SET other newer");
    page.release();
    awaitStatus(STATUS, "Deleted %,d keys. The count was %,d", KEYS + 1, KEYS + 2);
    assertThat(client.dbSize()).isEqualTo(OTHERS + 1);

    run("HSET sess:cart b 2", "SET sess:new 1");
    page.click("#deletion-undo");
    awaitStatus("#restore-status", "This would change %,d keys.", KEYS);
    page.click("#restore-run");
    awaitStatus("#restore-status", "Changed %,d keys.", KEYS);

    assertThat(client.mget("sess:0", "sess:2", "sess:gone", "sess:new", "other"))
        .containsExactly("old", "newer", null, "1", "newer");
    assertThat(client.hkeys("sess:cart")).containsExactly("b");
    assertThat(client.ttl("sess:1")).isPositive();
    assertThat(client.dbSize()).isEqualTo(OTHERS + KEYS + 3);
    closeDialog();
  }

  private void awaitStatus(String selector, String format, Object... numbers) {
    String status = String.format(Locale.ROOT, format, numbers);
    Await.until(
        () -> status + ", but: " + browser.text(selector),
        BOUND.multipliedBy(1 + KEYS / 20_000),
        () -> browser.text(selector).startsWith(status));
  }

  @Test
  void binaryAndLongKeysOfOneTypeAreDeletedAndThePrintedCommandRestoresThem() {
    client.select(4);
    List<byte[]> keys =
        Stream.of("\u00ac\u00ed\0*", "a\u00ac\u00ed \n&=%", "\u00ac\u00ed" + "\u00ff".repeat(9000))
            .map(name -> name.getBytes(ISO_8859_1))
            .toList();
    keys.forEach(key -> client.set(key, key));
    client.sadd("\u00ac\u00edset".getBytes(ISO_8859_1), new byte[1]);
    run("SET plain v");
    load("db=4");
    page.choose("#key-type", "string");
    count("\"\\xac\\xed\"");

    page.click("#deletion-run");
    page.awaitTexts(STATUS, "Deleted 3 keys.");
    assertThat(client.dbSize()).isEqualTo(2);
    String command = browser.text("#deletion-command").replaceAll("\\$?'", "").replace("x5c", "");
    close();

    assertThat(Main.execute((command + " --yes").substring("heartwood ".length()).split(" ", -1)))
        .isZero();
    keys.forEach(key -> assertThat(client.get(key)).isEqualTo(key));
  }

  @Test
  void stoppedDeletionIsResumedAndOneUndoTakesBackBothParts() {
    fill(1500, i -> Stream.of("k:" + i, "old"), "MSET");
    load("");
    count("k:*");
    page.hold(DELETE);
    page.click("#deletion-run");
    Await.until("the first write", BOUND, page::isHolding);

    page.click("#deletion-close");
    page.release();
    browser.awaitText(STATUS, "Stopped.");
    long left = client.dbSize();
    assertThat(left).isBetween(1L, 1499L);
    awaitStatus(STATUS, "Stopped. Deleted %,d keys.", 1500 - left);

    page.click("#deletion-resume");
    awaitStatus(STATUS, "%,d keys match.", left);
    page.click("#deletion-run");
    page.awaitTexts(STATUS, "Deleted 1,500 keys.");
    undo("Changed 1,500 keys.");
  }

  @Test
  void deletionWhoseNodeDiesSaysWhatItDidAndIsUndoneAtAnother() {
    fill(1500, i -> Stream.of("k:" + i, "old"), "MSET");
    List<String> order = client.scan("0", new ScanParams().count(10_000)).getResult();
    load("");
    count("k:*");
    page.hold(DELETE + ".*word=" + order.get(order.size() - 1) + "&");
    page.click("#deletion-run");
    Await.until("the last write", BOUND, page::isHolding);
    long left = client.dbSize();

    killHome();
    page.release();

    awaitStatus(
        STATUS,
        "Interrupted: The node did not answer. Deleted %,d keys, and perhaps up to %,d more.",
        1500 - left,
        left);
    undo("Changed");
    assertThat(client.dbSize()).isEqualTo(1500);
  }

  @Test
  void userDeletesNoKeyOfAPatternThatCoversAForbiddenOne() {
    run("MSET app:1 v app:2 v apple v");
    logIn("~app:* +@all +@history");

    count("app*");
    browser.awaitText(STATUS, "No key was deleted. You may not delete apple");
    page.awaitCount("#deletion-run[hidden]", 1);
    close();

    count("app:*");
    browser.awaitText("#deletion-warning", "You lack the right to undo this.");
    page.click("#deletion-run");
    page.awaitTexts(STATUS, "Deleted 2 keys.");
    page.awaitCount("#deletion-undo[hidden]", 1);
    assertThat(client.keys("*")).containsExactly("apple");
  }

  @Test
  void rightThatIsRevokedAfterTheCountEndsTheRunAndHidesTheButton() {
    run("SET k:1 v");
    logIn("~* +@all");
    count("k:*");
    browser.awaitText(STATUS, "1 key matches.");
    run("ACL SETUSER cleaner -del");

    page.click("#deletion-run");

    browser.awaitText(STATUS, "Interrupted: NOPERM");
    assertThat(browser.text(STATUS)).endsWith("No key was deleted.");
    page.awaitCount("#delete-keys[hidden]", 1);
    close();
  }

  @Test
  void keysWithoutHistoryAreWarnedOfAndThePastOffersNoDeletion() {
    run("CONFIG SET history-exclude-pattern tmp:cache:*", "MSET tmp:cache:1 v tmp:kept v");
    try {
      load("");
      count("tmp:*");
      browser.awaitText("#deletion-warning", "history-exclude-pattern keeps no history");
      close();
      count("tmp:k*");
      browser.awaitText(STATUS, "1 key matches.");
      assertThat(browser.text("#deletion-warning")).isEmpty();
      close();

      browser.enter("#first-text", "@1");
      page.awaitCount("#delete-keys[hidden]", 1);
    } finally {
      run("CONFIG SET history-exclude-pattern ");
    }
  }

  @Test
  void clusterThatIsOverItsQuotaStillDeletes() {
    // Without an explicit size, the history that other tests read would give way.
    run("SET k:1 v", "CONFIG SET history-max-bytes 10gb", "CONFIG SET max-data-bytes 1");
    try {
      Await.until("a refusal", BOUND, this::isOverQuota);
      load("");
      count("k:*");

      page.click("#deletion-run");

      page.awaitTexts(STATUS, "Deleted 1 key.");
      close();
    } finally {
      run("CONFIG SET max-data-bytes 0", "CONFIG SET history-max-bytes auto");
      Await.until("a write", BOUND, () -> !isOverQuota());
    }
  }

  private void logIn(String rules) {
    run("ACL SETUSER cleaner reset on >pw " + rules);
    load("");
    browser.enter("#line", "AUTH cleaner pw");
    page.awaitTexts("#reply", "OK");
  }

  private void count(String pattern) {
    browser.enter("#find", pattern);
    page.click("#delete-keys");
  }

  private void undo(String result) {
    page.click("#deletion-undo");
    page.click("#restore-run");
    browser.awaitText("#restore-status", result);
    closeDialog();
  }

  private void close() {
    page.click("#deletion-close");
    Await.until("the pin is removed", BOUND, () -> pins().isEmpty());
  }
}
