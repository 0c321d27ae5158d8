package heartwood.tests.compat;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tools.Main;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The conflicts of an undo, and their treatments. */
abstract class DataBrowserConflicts extends DataBrowserJob {

  DataBrowserConflicts(DataBrowserRig rig) {
    super(rig);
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
    page.awaitTexts("[data-key=stock] em", " the bad writes took 3");
    page.awaitTexts("#merges [data-key=user] " + DIFF, "−|field plan|none|+|field plan|gold");
    page.awaitTexts("#merges [data-key=doc] .new > :last-child", "{\"a\":1,\"b\":2}");
    closeDialog();
  }

  @Test
  void conflictsShowThreeValuesAndAreTreatedOneByOne() {
    run("HSET ledger ann 5 bob 7 eve 9", "RPUSH queue a b", "SET id 500", "SET calm old");
    run("FLUSHALL");
    long flush = lastRevisionOf("id");
    run("HINCRBY ledger ann 1", "RPUSH queue c", "INCR id");
    load("to=" + (flush - 1) + "&until=" + flush); // The link of a flush would requeue the list.

    browser.awaitText("#conflicts-title", "3 keys were written since, and would stay wrong.");
    assertThat(page.texts(CONFLICTS)).isEqualTo("ledger|queue|id");
    page.click("#conflicts [data-key=id] summary");
    page.awaitTexts(
        "#conflicts [open] tbody tr > *", "whole key the bad writes took 500|500|absent|1");
    assertThat(browser.text("#conflicts [open]")).contains("old ids again").doesNotContain("Keep");
    page.click("#restore-run");
    browser.awaitText("#conflicts-title", "and stay wrong.");

    page.click("#conflicts [data-key=ledger] summary");
    page.awaitTexts(
        "#conflicts [open] tbody tr > *",
        "whole key|3 fields|absent|1 field|field ann the bad writes took 5|5|absent|1");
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
    page.click("#drop-run:enabled");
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
  void previewNamesTheFieldsInConflictAndRecommendsAChoiceThatKeepsGoodWrites() {
    List<String> keys = List.of("item:1", "item:2", "item:3", "item:4");
    keys.forEach(key -> run("HSET " + key + " price 50 stock 9"));
    String before = now().substring(1);
    keys.forEach(key -> run("HSET " + key + " price 1"));
    String after = now().substring(1);
    run("HINCRBY item:1 stock -1", "HINCRBY item:2 price 2", "HSET item:3 price 60");
    run("HINCRBY item:3 stock -1");
    load("to=" + before + "&until=" + after + "&in=0");

    page.awaitTexts(
        "#conflicts-title",
        "2 keys were written since, and would stay wrong. 1 key was overwritten by good writes.");
    assertThat(browser.text("#conflict-groups")).contains("conflicts in the field price");
    assertThat(browser.text("#conflicts-advice"))
        .startsWith("Recommended: subtract. It keeps the later writes, and repairs 2 keys.");
    page.click("#conflicts-advice button");
    browser.awaitText("#restore-status", "This would change 3 keys.");
    page.click("#restore-run");

    page.awaitTexts("#restore-status", "Changed 3 keys.");
    assertThat(keys.stream().map(key -> String.join(" ", client.hmget(key, "price", "stock"))))
        .containsExactly("50 8", "52 9", "60 8", "50 9");
    closeDialog();
  }

  @Test
  void keysThatGoodWritesRepairAfterThePreviewAreNoShortfallAndHaveNoButtonToRestoreThem() {
    run("HSET item:1 price 50 stock 9", "HSET item:2 price 50", "SET item:3 50");
    String before = now().substring(1);
    run("HSET item:1 price 1", "HSET item:2 price 1", "SET item:3 1");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    browser.awaitText("#restore-status", "This would change 3 keys.");
    run("HSET item:1 price 60", "HINCRBY item:1 stock -1", "SET item:3 60");

    page.click("#restore-run");

    page.awaitTexts("#conflicts-title", "2 keys were overwritten by good writes.");
    assertThat(browser.text("#restore-status")).isEqualTo("Changed 1 key.");
    assertThat(page.texts("#conflict-groups li > span button")).isEqualTo("Keep");
    assertThat(browser.evaluate("document.querySelector('#conflicts-advice').hidden"))
        .isEqualTo("true");
    closeDialog();
  }

  @Test
  void keyThatStaysDamagedAfterAllIsAShortfall() {
    run("RPUSH jobs good", "SET other good");
    String before = now().substring(1);
    run("RPUSH jobs bad", "SET other bad");
    load("to=" + before + "&until=" + now().substring(1) + "&in=0");
    browser.awaitText("#restore-status", "This would change 2 keys.");
    run("RPUSH jobs later");

    page.click("#restore-run");

    browser.awaitText("#restore-status", "falls short of the preview: 1 key changed meanwhile");
    closeDialog();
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
  void threeHundredConflictsAreSettledInSixClicks() {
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
        "200 keys were written since, and stay wrong. 100 keys were overwritten");
    page.click("[data-group='sold: incremented'] [value=subtract]");
    page.click("#conflicts:not([inert]) [data-group='log: amended'] [value=restore]");
    page.click("#drop-run:enabled");
    page.click("#conflicts:not([inert]) [data-group='price: overwritten'] [value=keep]");
    page.awaitTexts("#conflicts-title", "100 keys were kept. No conflict is left.");
    closeDialog();

    for (int i = 0; i < 100; i++) {
      assertThat(client.mget("sold:" + i, "price:" + i, "log:" + i))
          .containsExactly("101", "7", "100");
    }
  }

  @Test
  void earlierUndoOfOtherWritesIsNotInTheWay() {
    previewSecondUndoOfAList();

    page.click("#restore-run");

    browser.awaitText("#restore-verdict", "Result: 1 key restored, 0 overwritten since, 0 to");
    assertThat(client.lrange("jobs", 0, -1)).containsExactly("a", "b");
    closeDialog();
  }

  @Test
  void version12NamesAnUndoThatIsInTheWayAndRefusesAScale() {
    atVersion12(
        () -> {
          long undo = previewSecondUndoOfAList();

          page.awaitTexts("#conflicts-title", "An earlier undo is in the way in 1 key.");
          assertThat(browser.text("#conflict-obstacles")).contains("The undo at @" + undo);
          assertThat(browser.text("#restore-rows")).doesNotContain("written since");
          String command = browser.text("#conflict-obstacles code").replace("'", "") + " --yes";
          browser.enter("#restore-scale", "2");
          browser.awaitText("#restore-status", "need cluster version 13");
          closeDialog();
          String[] words = command.substring("heartwood ".length()).split(" ", -1);
          assertThat(Main.execute(words)).isZero();
          assertThat(client.lrange("jobs", 0, -1)).containsExactly("a");
        });
  }

  /** Returns the revision of the first undo. */
  private long previewSecondUndoOfAList() {
    run("RPUSH jobs a");
    String before = now();
    run("CLIENT SETNAME bad", "RPUSH jobs bad", "CLIENT SETNAME good", "RPUSH jobs b");
    run("CLIENT SETNAME worse", "RPUSH jobs worse", "CLIENT SETNAME good");
    run("REWIND jobs TO " + before + " UNTIL now CLIENT worse");
    long undo = lastRevisionOf("jobs");
    load("to=" + before.substring(1) + "&until=" + undo + "&in=0&client=bad");
    return undo;
  }

  @Test
  void groupWithAKeyNamedMatchRestoresNoOtherKey() {
    run("MSET match old * old other:1 old", "FLUSHALL");
    long flush = lastRevisionOf("match");
    run("APPEND match new", "APPEND * new", "APPEND other:1 new");
    load("undo=" + flush);

    page.click("[data-group='\"\" amended'] [value=restore]");
    page.click("#drop-run:enabled");

    page.awaitCount("[data-group]", 1);
    assertThat(client.mget("match", "*", "other:1")).containsExactly("old", "old", "new");
    closeDialog();
  }
}
