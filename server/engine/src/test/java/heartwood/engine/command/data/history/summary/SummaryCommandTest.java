package heartwood.engine.command.data.history.summary;

import static heartwood.engine.command.data.history.summary.SummaryRig.BAD;
import static heartwood.engine.command.data.history.summary.SummaryRig.GOOD;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Replies;
import heartwood.engine.command.data.history.summary.SummaryRig.Fields;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rows of TIMELINE SUMMARY, and the options of their undos. */
class SummaryCommandTest {
  private final SummaryRig rig = new SummaryRig();

  @Test
  void wrongFieldHasItsOwnRowBesideTheSales() {
    rig.writeEach(40, GOOD, "HSET product:# name n# price #9 stock 100");
    String from = rig.now();
    rig.write("HSET product:40 price 5");
    rig.writeEach(30, GOOD, "HSET product:# price #900");
    rig.writeEach(20, GOOD, "HINCRBY product:# stock -1; HSET product:# last_sold 1799#");
    rig.write("HSET product:1:meta price 1");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines())
        .containsExactly(
            "product:* price changed 31",
            "product:* last_sold added 20",
            "product:* stock changed 20",
            "product:*:meta (key) created 1");
    Fields price = summary.row("product:* price");
    assertThat(price.rule()).isEqualTo("factor 100 but 1");
    assertThat(price.example()).matches("product:(\\d+) \\19 -> \\1900");
    assertThat(price.undo())
        .isEqualTo(
            "MATCH \"product:*\" EXCLUDE \"product:*:meta\" FIELD \"price\" ONCONFLICT SUBTRACT");
    assertThat(summary.row("product:* stock").rule()).isEqualTo("difference -1 but 0");
    assertThat(summary.number("keys")).isEqualTo(32);
  }

  @Test
  void aChosenPartIsAlsoShownInKeysThatCameOrWent() {
    rig.writeEach(
        3, GOOD, "HSET old:# price 1 stock 2; JSON.SET doc:# $ '{\"price\":{\"net\":1}}'");
    String from = rig.now();
    rig.writeEach(3, BAD, "DEL old:# doc:#; HSET new:# price 100 stock 2");

    Fields summary = rig.since(from, "FIELD price PATH $.price.net");

    assertThat(summary.lines())
        .containsExactlyInAnyOrder(
            "new:* price added 3", "old:* price removed 3", "doc:* $.price.net removed 3");
    assertThat(summary.row("new:* price").undo()).startsWith("MATCH \"new:*\" FIELD \"price\"");
  }

  @Test
  void fewNamesThatAreNoIdsShareTheRowOfTheirPattern() {
    List<String> keys = List.of("room:1", "room:2", "room:3", "room:lobby", "room:a*[b]");
    keys.forEach(key -> rig.write("HSET " + key + " rate 1"));
    rig.write("HSET room:stats views 1");
    String from = rig.now();
    keys.forEach(key -> rig.write("HSET " + key + " rate 2"));
    rig.write("HSET room:stats views 2");

    assertThat(rig.since(from, "").lines())
        .containsExactly("room:* rate changed 5", "room:stats views changed 1");
  }

  @Test
  void addressesThatWroteTheExplainedValuesAreNamed() {
    rig.writeEach(60, GOOD, "HSET product:# price #.99 stock 9");
    String from = rig.now();
    for (int i = 1; i <= 60; i++) {
      boolean isBad = i > 35;
      rig.writeFrom(
          isBad ? BAD : GOOD, "HSET product:" + i + " price " + (isBad ? i + "99" : i * i));
      rig.writeFrom(isBad ? GOOD : BAD, "HINCRBY product:" + i + " stock -1");
    }

    Fields price = rig.since(from, "").row("product:* price");

    assertThat(price.rule()).isEqualTo("factor 100 but 35");
    assertThat(price.get("writers")).hasToString("[[\"10.0.0.1\", 35, 0], [\"10.0.0.2\", 25, 25]]");
    assertThat(price.texts("suspects")).containsExactly(BAD);
    assertThat(rig.since(from, "ADDRESS " + BAD).lines())
        .containsExactly("product:* stock changed 35", "product:* price changed 25");
  }

  @Test
  void intervalOfAFactorIsTheSameOnPagesOfAnySize() {
    rig.writeEach(30, GOOD, "HSET p:# price #");
    String from = rig.now();
    rig.write("HSET p:30 price 31");
    String to = rig.now();
    rig.writeEach(29, GOOD, "HSET p:# price #00");
    rig.write("HSET p:1 price 101"); // The first bad write is no longer the last of its key.
    String until = rig.now();
    long lastWrite = Long.parseLong(until.substring(1)) - 1;

    for (String paging : List.of("", "COUNT 1")) {
      assertThat(rig.summary(from, until, paging).row("p:* price").get("interval"))
          .hasToString("[" + to.substring(1) + ", " + lastWrite + "]");
    }
    assertThat(rig.summary(to, until, "").row("p:* price").get("interval")).hasToString("nil");
  }

  @Test
  void workForAFactorInOneHashGrowsWithItsFields() {
    assertThat(rowsToSumUpAFactor(800)).isLessThan(6 * rowsToSumUpAFactor(200));
  }

  private long rowsToSumUpAFactor(int fieldCount) {
    rig.writeEach(fieldCount, GOOD, "HSET prices:" + fieldCount + " sku# 1#");
    String from = rig.now();
    for (int first = 0; first < 4; first++) {
      StringBuilder write = new StringBuilder("HSET prices:" + fieldCount);
      for (int field = first + 1; field <= fieldCount; field += 4) {
        write.append(" sku").append(field).append(" 1").append(field).append("00");
      }
      rig.write(write.toString());
    }
    assertThat(rig.since(from, "").maps("rows").get(0).rule()).startsWith("factor 100");
    return rig.server.keyspace.budget().visitedRows();
  }

  @Test
  void newPricesInTheWrongUnitAreRoughlyExplained() {
    rig.writeEach(30, GOOD, "SET price:# 1#0");
    String from = rig.now();
    rig.writeEach(30, GOOD, "SET price:# 1#317");

    assertThat(rig.since(from, "").row("price:*").rule()).isEqualTo("about 100 but 0");
  }

  @Test
  void incrementsOfOneWriterAddUpAcrossThoseOfOthers() {
    rig.writeEach(3, GOOD, "HSET p:# stock 200");
    String from = rig.now();
    rig.writeEach(3, BAD, "HINCRBY p:# stock -50");
    rig.writeEach(3, GOOD, "HINCRBY p:# stock -1");
    rig.writeEach(3, BAD, "HINCRBY p:# stock -50");

    assertThat(rig.since(from, "ADDRESS " + BAD).row("p:*").example()).endsWith("200 -> 100");
  }

  @Test
  void migrationOfDocumentsIsAFewRows() {
    rig.writeEach(
        50, GOOD, "JSON.SET user:# $ '{\"plan\":\"a\",\"old\":1,\"cart\":{\"#\":{\"n\":#}}}'");
    String from = rig.now();
    rig.writeEach(
        50, BAD, "JSON.SET user:# $ '{\"plan\":\"b\",\"a b\":[],\"cart\":{\"#\":{\"n\":#0}}}'");
    rig.writeEach(50, GOOD, "JSON.SET user:# $.seen 1");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines())
        .containsExactlyInAnyOrder(
            "user:* $.plan changed 50",
            "user:* $.old removed 50",
            "user:* $[\\\"a b\\\"] added 50",
            "user:* $.seen added 50",
            "user:* $.cart.*.n changed 50");
    assertThat(summary.row("user:* $.cart").undo()).contains("PATH \"$.cart.*.n\"");
    assertThat(summary.row("user:* $.plan").get("writers").toString()).contains(BAD);
    assertThat(rig.since(from, "PATH $.cart").lines())
        .containsExactly("user:* $.cart.*.n changed 50");
  }

  @Test
  void objectInAStringIsShownByMembersAndUndoneWhole() {
    rig.writeEach(3, GOOD, "SET item:# '{\"price\": #, \"n\\u0061me\": \"x,}\"}'");
    String from = rig.now();
    rig.writeEach(3, GOOD, "SET item:# '{\"price\":#00,\"name\":\"y\"}'");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines())
        .containsExactly("item:* $.name changed 3", "item:* $.price changed 3");
    assertThat(summary.row("item:* $.price").undo()).isEqualTo("MATCH \"item:*\"");
    assertThat(summary.row("item:* $.price").map("undo").number("wider")).isOne();
  }

  @Test
  void deletedListIsShownAlthoughItHasGrownAgain() {
    String from = rig.now();
    rig.write("RPUSH queue:a 1 2 3", "UNLINK queue:a", "LPUSH queue:a 4");
    rig.write("RPUSH queue:b 1 2", "DEL queue:b");
    rig.writeEach(300, GOOD, "LPUSH queue:b #");
    rig.write("RPOP queue:b 300", "RPUSH queue:c 1", "LPOP queue:c");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines())
        .containsExactly("queue:a (key) recreated 1", "queue:b (key) deleted 1");
    assertThat(summary.row("queue:a").example()).isEqualTo("queue:a 3 elements -> 1 element");
    assertThat(summary.row("queue:a").undo()).isEqualTo("MATCH \"queue:a\" ONLYDELETED REQUEUE");
    rig.undo(summary.row("queue:a"), "");
    assertThat(rig.server.ask("LRANGE queue:a 0 -1")).hasToString("[\"4\", \"1\", \"2\", \"3\"]");
  }

  @Test
  void flushIsADeletionAndALastPopIsNot() {
    rig.write("RPUSH jobs 1 2", "RPUSH done 1", "HSET user:1 a 1");
    String from = rig.now();
    rig.write("LPOP done", "FLUSHDB", "LPUSH jobs 3");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines())
        .containsExactly(
            "done (key) emptied 1", "jobs (key) recreated 1", "user:* (key) deleted 1");
    assertThat(summary.row("done").undo()).isEqualTo("MATCH \"done\" COMMAND lpop ONLYDELETED");
    assertThat(summary.row("user").undo()).isEqualTo("MATCH \"user:*\" ONLYDELETED");
  }

  @Test
  void undoOfDeletionsLeavesOutShortLivedKeysOfOtherPatterns() {
    rig.write("SET item:1 a");
    String from = rig.now();
    rig.write("DEL item:1", "SET item:1:lock 1", "DEL item:1:lock");

    assertThat(rig.since(from, "").row("item:*").undo())
        .isEqualTo("MATCH \"item:*\" EXCLUDE \"item:*:lock\" ONLYDELETED");
  }

  @Test
  void undoOfVaryingFieldsLeavesOutThoseOfOtherRows() {
    rig.write("HSET cart total 0", "HSET few total 0");
    String from = rig.now();
    rig.writeEach(30, GOOD, "HSET cart # x total #");
    rig.writeEach(2, GOOD, "HSET few # x total #");

    Fields summary = rig.since(from, "");

    assertThat(summary.row("cart * added 1").number("values")).isEqualTo(30);
    assertThat(summary.row("cart *").undo()).isEqualTo("MATCH \"cart\" FIELD \"[0-9]*\"");
    assertThat(summary.row("few *").undo()).isEqualTo("MATCH \"few\" FIELD \"1\" FIELD \"2\"");
  }

  @Test
  void rowOfWholeKeysHasNoUndoThatWouldChangeAFieldOfAnotherRow() {
    rig.write("HSET p:1 price 1", "HSET p:3 price 1");
    String from = rig.now();
    rig.write("HSET p:1 price 2", "HSET p:2 price 1", "EXPIRE p:3 100");

    Fields summary = rig.since(from, "");

    assertThat(summary.row("p:* (key) created").has("undo")).isFalse();
    assertThat(summary.row("p:* (expiry) added").undo()).contains("COMMAND expire");
  }

  @Test
  void undoStaysWithinThePatternOfTheRequest() {
    rig.writeEach(20, GOOD, "SET p:# a");
    String from = rig.now();
    rig.writeEach(20, GOOD, "SET p:# b");

    assertThat(rig.since(from, "MATCH p:1* EXCLUDE p:11").row("p:* (key) changed 10").undo())
        .isEqualTo("MATCH \"p:1*\" EXCLUDE \"p:11\"");
  }

  @Test
  void undoStaysWithinTheFieldsOfTheRequest() {
    rig.writeEach(40, GOOD, "HSET cart:1 item:1# a item:9# a");
    String from = rig.now();
    rig.writeEach(40, GOOD, "HSET cart:1 item:1# b item:9# b");

    assertThat(rig.since(from, "FIELD item:17 FIELD item:18").row("cart:").undo())
        .endsWith("\" FIELD \"item:17\" FIELD \"item:18\"");
    rig.undo(rig.since(from, "FIELD item:1*").row("cart:"), "");

    assertThat(rig.ask("HMGET cart:1 item:11 item:140 item:91")).isEqualTo("[\"a\", \"a\", \"b\"]");
  }

  @Test
  void undoStaysWithinThePathsOfTheRequest() {
    rig.write("JSON.SET doc:1 $ '{\"items\":{\"17\":1,\"18\":1,\"99\":1}}'");
    String from = rig.now();
    rig.write("JSON.SET doc:1 $ '{\"items\":{\"17\":2,\"18\":2,\"99\":2}}'");

    rig.undo(rig.since(from, "PATH $.items.17 PATH $.items.18").row("doc:"), "");

    assertThat(rig.ask("JSON.GET doc:1 $.items.*")).isEqualTo("[1,1,2]");
  }

  @Test
  void chosenMemberOfAStringHasNoUndoBecauseThatWouldTakeTheOthersToo() {
    rig.writeEach(2, GOOD, "SET item:# '{\"price\":1,\"stock\":5}'");
    String from = rig.now();
    rig.write("SET item:1 '{\"price\":2,\"stock\":5}'", "SET item:2 '{\"price\":1,\"stock\":4}'");

    assertThat(rig.since(from, "PATH $.price").row("item:").has("undo")).isFalse();
  }

  @Test
  void undoNarrowsTheCommandsOfTheRequest() {
    rig.write("HSET user:1 a 1", "RPUSH q:1 x", "RPUSH q:2 x");
    String from = rig.now();
    rig.write("HSET user:1 a 2", "EXPIRE user:1 9999", "DEL q:1", "LPOP q:2");

    assertThat(rig.since(from, "COMMAND hset COMMAND expire").row("user:* (expiry)").undo())
        .isEqualTo("MATCH \"user:*\" COMMAND expire");
    assertThat(rig.since(from, "COMMAND del COMMAND lpop").row("q:* (key) deleted").undo())
        .isEqualTo("MATCH \"q:*\" COMMAND del ONLYDELETED REQUEUE");
  }

  @Test
  void keyThatOnlyExpiredIsNoChange() {
    rig.write("SET untouched a PX 50", "SET shortened a");
    String from = rig.now();
    rig.write("PEXPIRE shortened 50");
    rig.server.stampMillis += 100;
    rig.write("DEL nothing");

    assertThat(rig.since(from, "").lines()).containsExactly("shortened (key) expired 1");
    rig.server.sweepExpired(10);
    rig.server.endEntry();
    assertThat(rig.since(from, "").lines()).containsExactly("shortened (key) expired 1");
  }

  @Test
  void timeBeforeTheFirstWriteComparesWithTheFirstValues() {
    rig.writeEach(5, GOOD, "HSET p:# name n");
    rig.writeEach(5, GOOD, "HSET p:# price #");
    String loaded = rig.now();
    rig.writeEach(4, GOOD, "HSET p:# price #00");

    Fields summary = rig.since("-1h", "");

    assertThat(summary.text("start")).isEqualTo("first-values");
    assertThat(summary.row("p:* (key) created 5").has("undo")).isFalse();
    assertThat(summary.row("p:* price added 1").has("undo")).isFalse();
    Fields price = summary.row("p:* price changed 4");
    assertThat(price.rule()).isEqualTo("factor 100 but 0");
    assertThat("@" + price.map("undo").number("to")).isEqualTo(loaded);
  }

  @Test
  void binaryNamesStayApartAndLiteral() {
    rig.write("HSET \"\\xff[:1\" \"a*\" 1 \"\\x00\\xfe\" 1");
    String from = rig.now();
    rig.write("HSET \"\\xff[:1\" \"a*\" 2 \"\\x00\\xfe\" 3");

    assertThat(rig.since(from, "").maps("rows"))
        .extracting(Fields::undo)
        .containsExactlyInAnyOrder(
            "MATCH \"\\xff\\\\[:*\" FIELD \"a\\\\*\" ONCONFLICT SUBTRACT",
            "MATCH \"\\xff\\\\[:*\" FIELD \"\\x00\\xfe\" ONCONFLICT SUBTRACT");
  }

  @Test
  void namesThatTurnOutToVaryShareOneExactRowAcrossPages() {
    Random random = new Random(1);
    List<String> names =
        random.ints(0, Integer.MAX_VALUE).distinct().limit(300).mapToObj(this::wordOf).toList();
    names.forEach(name -> rig.write("HSET user:" + name + ":cart n 1"));
    String from = rig.now();
    names.forEach(name -> rig.write("HSET user:" + name + ":cart n 2"));

    assertThat(rig.pages(from, "now", "COUNT 7")).hasSizeGreaterThan(40);
    assertThat(rig.since(from, "COUNT 7").lines()).containsExactly("user:*:cart n changed 300");
  }

  private String wordOf(int number) {
    StringBuilder word = new StringBuilder();
    Integer.toString(number).chars().forEach(digit -> word.append((char) (digit - '0' + 'm')));
    return word.toString();
  }

  @Test
  void purgedAndExcludedKeysAreNotNamed() {
    rig.write("TIMELINE SET history-exclude-pattern cache:*", "SET p:1 a", "SET p:1:secret a");
    String from = rig.now();
    rig.write("SET p:1 b", "SET p:1:secret b", "DEL p:1:secret", "SET cache:1 a");
    rig.write("TIMELINE PURGE p:1:secret");

    Fields summary = rig.since(from, "");

    assertThat(summary.lines()).containsExactly("p:* (key) changed 1");
    assertThat(summary.toString()).doesNotContain("secret");
  }

  @Test
  void allDatabasesHaveTheirOwnRows() {
    String from = rig.now();
    rig.write("SET p:1 a");
    rig.server.database = 3;
    rig.write("MSET p:1 a p:2 a");

    assertThat(rig.since(from, "ALLDBS COUNT 1").maps("rows"))
        .extracting(row -> row.number("db") + " " + row.line())
        .containsExactly("3 p:* (key) created 2", "0 p:* (key) created 1");
    assertThat(rig.since(from, "").lines()).containsExactly("p:* (key) created 2");
  }

  @Test
  void timeBeforeTheHorizonBeginsThere() {
    rig.write("SET p:1 a", "SET p:2 a");
    rig.store.raiseHorizon(rig.server.revision);
    rig.write("SET p:1 b");

    Fields summary = rig.since("-1h", "");

    assertThat(summary.text("start")).isEqualTo("horizon");
    assertThat(summary.row("p:* (key) changed").example()).isEqualTo("p:1 a -> b");
  }

  @ParameterizedTest
  @ValueSource(strings = {"-1h", "-160ms"})
  void undoNearAMovingHorizonStillRunsALittleLater(String from) {
    rig.write("SET p:1 a", "SET p:2 a");
    long horizon = rig.server.revision;
    rig.store.raiseHorizon(horizon);
    rig.writeEach(159, GOOD, "SET other #");
    rig.write("SET p:1 b");

    Fields summary = rig.since(from, "");
    rig.store.raiseHorizon(horizon + 5);
    rig.undo(summary.row("p:* (key) changed"), "");

    assertThat(summary.text("start")).isEqualTo("horizon");
    assertThat(rig.ask("GET p:1")).isEqualTo("a");
  }

  @Test
  void pinnedHorizonHasNoMargin() {
    rig.write("SET p:1 a", "TIMELINE PIN kept now");
    rig.store.raiseHorizon(
        Long.parseLong(Replies.list(rig.server.ask("TIMELINE RESOLVE #kept")).get(0).toString()));
    rig.write("SET p:1 b");
    rig.writeEach(160, GOOD, "SET other #");

    assertThat(rig.since("-1h", "").row("p:* (key) changed").example()).isEqualTo("p:1 a -> b");
  }

  @Test
  void undoOfARowRepairsItsFieldAndKeepsTheSales() {
    rig.writeEach(3, GOOD, "HSET product:# price # stock 100");
    String from = rig.now();
    rig.writeEach(3, GOOD, "HSET product:# price #00 stock 200");
    rig.writeEach(3, GOOD, "HINCRBY product:# stock -1; HSET product:# last_sold 17");

    rig.undo(rig.since(from, "").row("product:* price"), "");

    assertThat(rig.server.ask("HMGET product:2 price stock last_sold"))
        .hasToString("[\"2\", \"199\", \"17\"]");
  }

  @Test
  void batchesOfKeysAddUp() {
    rig.writeEach(3, GOOD, "SET p:# a");
    String from = rig.now();
    rig.writeEach(3, GOOD, "SET p:# b");
    String request = "TIMELINE SUMMARY " + from + " now ";

    Fields first = new Fields((List<?>) rig.server.ask(request + "KEY p:1 KEY other MOREKEYS"));
    Object last = rig.server.ask(request + "KEY p:3 CURSOR " + first.text("cursor"));

    assertThat(new Fields((List<?>) last).lines()).containsExactly("p:* (key) changed 2");
  }

  @Test
  void damagedCursorIsRefusedOrHarmless() {
    rig.writeEach(3, GOOD, "HSET p:# a 1 x# 1");
    String from = rig.now();
    rig.writeEach(3, GOOD, "HSET p:# a 100 x# 2");
    byte[] cursor =
        Base64.getUrlDecoder().decode(rig.pages(from, "now", "COUNT 2").get(0).text("cursor"));
    String request = "TIMELINE SUMMARY " + from + " now CURSOR ";

    assertThat(rig.ask(request + "!")).isEqualTo("-ERR invalid cursor");
    for (int i = 0; i < cursor.length; i++) {
      for (int value : new int[] {0, 1, 0x7f, 0xff}) {
        byte[] damaged = cursor.clone();
        damaged[i] = (byte) value;
        assertThat(rig.ask(request + Base64.getUrlEncoder().encodeToString(damaged)))
            .matches("(?s)\\[\"cursor.*|-ERR invalid cursor");
      }
    }
  }

  @Test
  void wrongRequestsAreRefused() {
    rig.write("SET a 1", "SET a 2");

    assertThat(rig.ask("TIMELINE SUMMARY now @1")).contains("first time is later");
    assertThat(rig.ask("TIMELINE SUMMARY @1 now MATCH")).isEqualTo("-ERR syntax error");
    assertThat(rig.ask("TIMELINE SUMMARY @1 now MOREKEYS")).isEqualTo("-ERR MOREKEYS needs KEY");
  }

  @Test
  void previewShowsTheMembersOfLargeMergedValues() {
    String padding = "\"pad\":\"" + "x".repeat(300_000) + '"';
    rig.write("JSON.SET d $ '{" + padding + ",\"a\":1}'", "SET s '{" + padding + ",\"a\":1}'");
    String from = rig.now();
    rig.write("JSON.SET d $.a 2", "SET s '{" + padding + ",\"a\":2}'");
    String until = rig.now();
    rig.write("JSON.SET d $.b 2", "EXPIRE s 1000");

    assertThat(rig.summary(from, until, "PREVIEW ONCONFLICT MERGE").lines())
        .containsExactly("d $.a changed 1", "s $.a changed 1");
  }

  @Test
  void fewChangesInALargeHashAreFoundByTheirFootprints() {
    rig.writeEach(3000, GOOD, "HSET large f# 1");
    String from = rig.now();
    rig.write("HSET large f7 2", "HDEL large f8", "HSET large f9 2", "HSET large f9 1");

    assertThat(rig.since(from, "").lines())
        .containsExactly("large f7 changed 1", "large f8 removed 1");
  }

  @Test
  void previewShowsEveryFieldOfARestoredOrDeletedKey() {
    rig.write("HSET p:1 price 1 stock 9", "JSON.SET d:1 $ '{\"a\":1,\"b\":1}'");
    String from = rig.now();
    rig.writeFrom(BAD, "HSET p:1 price 100 stock 8; HSET q:1 x 1; JSON.SET d:1 $.a 2");
    String until = rig.now();
    rig.write("JSON.SET d:1 $.b 2");

    Fields preview = rig.summary(from, until, "PREVIEW ONCONFLICT MERGE");

    assertThat(preview.lines())
        .containsExactlyInAnyOrder(
            "p:* price changed 1",
            "p:* stock changed 1",
            "q:* (key) deleted 1",
            "q:* x removed 1",
            "d:* $.a changed 1");
    assertThat(preview.row("p:* price").example()).isEqualTo("p:1 100 -> 1");
    assertThat(preview.row("p:* price").has("undo")).isFalse();
  }
}
