package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** What the page says about the result of an undo. */
abstract class DataBrowserVerdicts extends DataBrowserJob {

  DataBrowserVerdicts(DataBrowserRig rig) {
    super(rig);
  }

  @Test
  void keyThatASubtractionHasRepairedIsRightAndHasNoButtonToRestoreIt() {
    undoPriceAndStock();

    page.click("#conflict-groups [value=subtract]");

    browser.awaitText("#conflicts-title", "No conflict is left.");
    assertThat(client.hmget("item", "price", "stock")).containsExactly("120", "999");
    assertThat(browser.text("#restore-verdict"))
        .isEqualTo("Result: 2 keys restored, 0 overwritten since, 0 to check.");
    page.awaitCount("#conflicts [value=restore]", 0);
    closeDialog();
  }

  @Test
  void restoreShowsTheGoodWritesThatItWouldDropAndWaitsForAnAnswer() {
    undoPriceAndStock();

    page.click("#conflict-groups [value=restore]");

    page.awaitTexts("#drop[open] .example span", "120 → 100|499 → 1000");
    page.click("#drop-cancel");
    page.click("#conflicts:not([inert]) #conflict-groups [value=restore]");
    page.awaitCount("#drop[open] #drop-run:enabled", 1);
    assertThat(client.hmget("item", "price", "stock")).containsExactly("120", "499");
    page.click("#drop-run");
    browser.awaitText("#conflicts-title", "No conflict is left.");
    assertThat(client.hmget("item", "price", "stock")).containsExactly("100", "1000");
    closeDialog();
  }

  @Test
  void withoutASummaryARestoreShowsItsKeysOneByOne() {
    run(
        "ACL SETUSER clerk reset on >pw ~* +@all +@history -timeline|summary",
        "SET id 500",
        "FLUSHALL");
    long flush = lastRevisionOf("id");
    run("INCR id");
    load("");
    browser.enter("#line", "AUTH clerk pw");
    page.awaitTexts("#reply", "OK");
    load("undo=" + flush);

    page.click("#conflict-groups [value=restore]");

    browser.awaitText("#drop[open] .diff", "500");
    page.click("#drop-cancel");
    closeDialog();
    assertThat(client.get("id")).isEqualTo("1");
  }

  private void undoPriceAndStock() {
    run("HSET item price 100 stock 1000", "SET other good");
    String before = now().substring(1);
    run("CLIENT SETNAME bad", "HSET item price 0", "HINCRBY item stock -500", "SET other bad");
    run("CLIENT SETNAME good", "HSET item price 120", "HINCRBY item stock -1");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0&client=bad");
    page.click("#restore-run");
    browser.awaitText("#conflicts-title", "stays wrong");
  }

  @Test
  void consumerGroupThatHasPassedRestoredEntriesIsNamedWithItsCommand() {
    run("XADD s 1-1 job a", "XADD s 2-1 job b", "XADD s 3-1 job c", "XGROUP CREATE s mail 0");
    String before = now().substring(1);
    run("CLIENT SETNAME bad", "XDEL s 2-1", "CLIENT SETNAME good");
    String after = now().substring(1);
    run("XREADGROUP GROUP mail worker STREAMS s >");
    load("to=" + before + "&until=" + after + "&in=0&client=bad");

    page.click("#restore-run");

    browser.awaitText("#restore-status", "Changed 1 key.");
    assertThat(browser.text("#conflict-obstacles"))
        .contains("The consumer group mail", "1 that it has missed, and 1 a second time");
    assertThat(browser.text("#conflict-obstacles code")).isEqualTo("XGROUP SETID s mail 1-1");
    assertThat(browser.text("#restore-verdict")).endsWith("1 to check.");
    closeDialog();
  }

  @Test
  void changeIsScaledAfterAPreviewOfItsNetTotalsAndTakenBack() {
    String field = "<b>price</b>";
    run("HSET p:1 " + field + " 0.1", "HSET p:2 " + field + " 20.2", "HSET p:3 " + field + " 7");
    String before = now().substring(1);
    run("HSET p:1 " + field + " 10", "HSET p:2 " + field + " 2020", "HSET p:3 " + field + " 8");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0&change=factor:100");
    page.awaitCount("#restore[data-state=previewed]", 1);

    browser.enter("#restore-scale", "0.01");

    browser.awaitText("#restore-interval", "It multiplies their numbers by 0.01.");
    page.awaitTexts("#restore-totals td", "field " + field + "|2|−2,009.7");
    page.awaitCount("#restore-totals b", 0);
    page.click("#restore-run");
    browser.awaitText("#restore-verdict", "Result: 2 keys restored, 0 overwritten since, 0 to");
    assertThat(client.hget("p:2", field)).isEqualTo("20.2");
    assertThat(client.hget("p:3", field)).isEqualTo("8");

    page.click("#restore-undo");
    page.awaitTexts("#restore-totals td", "field " + field + "|2|+2,009.7");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 2 keys.");
    assertThat(client.hget("p:2", field)).isEqualTo("2020");
    closeDialog();
  }

  @Test
  void keyThatAScaleCannotCorrectHasItsReasonAndNoButtonToRestoreIt() {
    run("SET name a");
    String before = now().substring(1);
    run("SET name b");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0&scale=2");

    browser.awaitText("#conflict-groups", "the scale has found no number");
    page.click("#conflict-list summary");

    page.awaitCount("#conflict-list table", 1);
    assertThat(browser.text("#restore-verdict")).endsWith("1 to check.");
    page.awaitCount("#conflicts [value=restore]", 0);
    closeDialog();
  }

  @Test
  void netTotalsOfSeveralDatabasesAreAddedExactly() {
    run("SET n 0.1", "SELECT 1", "SET n 9007199254740993", "SELECT 0");
    String before = now().substring(1);
    run("SET n 0.3", "SELECT 1", "SET n 0", "SELECT 0");

    load("to=" + before + "&until=" + now().substring(1) + "&in=all");

    page.awaitTexts("#restore-totals td", "strings|2|+9,007,199,254,740,992.8");
    closeDialog();
  }

  @Test
  void previewOfOneKeyNamesNoUndefinedType() {
    run("SET k old");
    String before = now();
    run("SET k new");
    load("key=k&at=" + before);
    page.click("#restore-key");
    page.click("#restore-run");
    page.click("#restore-undo");

    page.click("#merge-list summary");

    page.awaitTexts("#merge-list summary .quiet", "db 0");
    browser.awaitText("#merge-list .merged", "new");
    closeDialog();
  }

  @Test
  void rowOfWritersSaysThatItIsUndoneUntilTheUndoIsTakenBack() {
    replaceCluster();
    run("SET price:1 5", "SET price:2 5");
    String before = now();
    run("CLIENT SETNAME deploy", "SET price:1 0", "SET price:2 0", "CLIENT SETNAME shop");
    load("list=changes&at=" + before);
    String row = "#change-writers [data-kind=client]";
    page.click(row + " a");
    page.click("#restore-run");
    browser.awaitText("#restore-status", "Changed 2 keys.");

    browser.awaitText(row, "Undone at @" + lastRevisionOf("price:1"));
    page.awaitCount(row + " a", 0);

    page.click("#restore-undo");
    page.click("#restore-run");
    page.awaitTexts(row + " a", "Undo…");
    closeDialog();
  }

  @Test
  void noticeOfAFlushCountsOnlyTheKeysThatItsUndoHasLeft() {
    replaceCluster();
    run("MSET a 1 b 1 c 1 d 1 e 1", "FLUSHALL");
    long flush = lastRevisionOf("a");
    run("APPEND a 2", "APPEND b 2", "APPEND c 2");
    run("REWIND MATCH * TO @" + (flush - 1) + " UNTIL @" + flush + " ONCONFLICT MERGE");

    load("");

    browser.awaitText("#flush-text", "An undo has restored all but 3 keys");
    assertThat(browser.text("#flush-undo")).isEqualTo("Review them…");
  }
}
