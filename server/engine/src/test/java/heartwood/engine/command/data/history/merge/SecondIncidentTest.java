package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandLine;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An undo whose interval reaches back before an earlier incident and its undo. */
@NullMarked
class SecondIncidentTest {
  private static final int SLICE_BYTES = 300;

  private IncidentServer server = new IncidentServer();
  private final long beginning = server.write("good", "SET other 1");

  @ParameterizedTest
  @ValueSource(
      strings = {
        "",
        "ONCONFLICT KEEP",
        "ONCONFLICT MERGE",
        "ONCONFLICT RESTORE",
        "CLIENT admin",
        "CLIENT admin ONCONFLICT RESTORE"
      })
  void undoneFlushIsNoObstacle(String options) {
    long to = server.write("good", "MSET price 100 n 100; HSET h a 1; RPUSH l a");
    long flush = server.write("admin", "FLUSHALL");
    server.rewind("REWIND price n h l TO @" + to + " UNTIL @" + flush + " " + options, SLICE_BYTES);
    server.write("bad", "SET price 0; INCRBY n 50; HINCRBY h a 9; RPUSH l b");
    server.write("good", "INCR n");

    assertThat(undo("bad", "SUBTRACT")).isEmpty();
    assertThat(undo("bad", "SUBTRACT")).as("the repeat").isEmpty();

    assertThat(read("MGET price n") + read("HVALS h") + read("LRANGE l 0 -1"))
        .isEqualTo("[100, 101][1][a]");
  }

  @Test
  void undoOfAnOlderClusterVersionIsNoObstacle() {
    server = new IncidentServer(8);
    server.write("good", "SET other 1");
    server.write("good", "RPUSH l a");
    server.write("bad", "RPUSH l first");
    undo("bad", "MERGE");
    server.write("good", "RPUSH l b");
    server.write("bad", "RPUSH l second");
    server.upgrade();

    assertThat(undo("bad", "MERGE")).isEmpty();

    assertThat(read("LRANGE l 0 -1")).isEqualTo("[a, b]");
  }

  @ParameterizedTest
  @ValueSource(strings = {"SET k #", "INCRBY k #", "HINCRBY k n #", "XADD k #-1 f 1", "RPUSH k #"})
  void damageOnBothSidesOfAnotherWritersUndoIsUndone(String write) {
    server.write("bad", write.replace("#", "1"));
    server.write("worse", write.replace("#", "2"));
    undo("worse", "MERGE");
    server.write("bad", write.replace("#", "3"));

    assertThat(undo("bad", "MERGE")).isEmpty();

    assertThat(read("EXISTS k")).isEqualTo("0");
  }

  @ParameterizedTest
  @CsvSource({
    "SET k 1, INCRBY k #, GET k, 111",
    "HSET k n 1, HINCRBY k n #, HGET k n, 111",
    "JSON.SET k $ {}; JSON.SET k .n 1, JSON.NUMINCRBY k .n #, JSON.GET k .n, 111",
    "RPUSH k 1, RPUSH k #, LLEN k, 3"
  })
  void oldConflictStaysNamedAndTheNewDamageIsUndone(
      String create, String add, String get, String expected) {
    server = new IncidentServer(12);
    server.write("good", "SET other 1");
    server.write("good", create);
    server.write("bad", add.replace("#", "10"));
    server.write("good", add.replace("#", "100"));
    undo("bad", "MERGE");
    long until = server.write("bad", add.replace("#", "1000"));
    String preview = read("TIMELINE CONFLICTS k @1 @" + until + " CLIENT bad PREVIEW");

    assertThat(undo("bad", "MERGE")).containsKey("k");
    assertThat(undo("bad", "MERGE")).as("the repeat").containsKey("k");

    assertThat(read(get)).isEqualTo(expected);
    assertThat(preview).containsAnyOf("111]]", "111}]]", "[1, 10, 100]]");
  }

  @ParameterizedTest
  @CsvSource({
    "SET k 1, INCRBY k #, GET k",
    "HSET k n 1, HINCRBY k n #, HGET k n",
    "JSON.SET k $ {}; JSON.SET k .n 1, JSON.NUMINCRBY k .n #, JSON.GET k .n"
  })
  void planNamesTheOldConflictAndUndoesTheNewDamage(String create, String add, String get) {
    server.write("good", create);
    server.write("bad", add.replace("#", "10"));
    server.write("good", add.replace("#", "100"));
    undo("bad", "MERGE");
    long until = server.write("bad", add.replace("#", "1000"));
    String preview = read("TIMELINE CONFLICTS k @1 @" + until + " CLIENT bad PREVIEW");

    assertThat(undo("bad", "MERGE")).containsKey("k");
    assertThat(undo("bad", "MERGE")).as("the repeat").containsKey("k");

    assertThat(read(get)).isEqualTo("111");
    assertThat(preview).containsAnyOf("[111]]", ":111}]]");
  }

  @Test
  void pushIsRemovedAfterAnotherUndoHasRestoredTheWholeList() {
    server.write("good", "RPUSH jobs a");
    server.write("bad", "RPUSH jobs bad");
    server.write("good", "RPUSH jobs b");
    server.write("worse", "RPUSH jobs worse");
    undo("worse", "MERGE");

    assertThat(undo("bad", "MERGE")).isEmpty();

    assertThat(read("LRANGE jobs 0 -1")).isEqualTo("[a, b]");
  }

  @Test
  void undoThatKeptAKeyDoesNotCostItItsGoodWritesLater() {
    long to = server.write("good", "HSET k price 100");
    long wrongEnd = server.write("good", "HSET k price 120");
    long until = server.write("bad", "HSET k price 0");
    server.undo("TO @%d UNTIL @%d ONCONFLICT KEEP".formatted(to, wrongEnd), SLICE_BYTES);

    server.undo("TO @%d UNTIL @%d CLIENT bad".formatted(wrongEnd, until), SLICE_BYTES);

    assertThat(read("HGET k price")).isEqualTo("120");
  }

  @Test
  void removalOfAPushCanBeTakenBack() {
    server.write("good", "RPUSH k a");
    server.write("bad", "RPUSH k x");
    long before = server.write("good", "RPUSH k b");
    undo("bad", "MERGE");

    assertThat(
            server.undo("TO @" + before + " UNTIL now ONLYREWOUND ONCONFLICT MERGE", SLICE_BYTES))
        .isEmpty();

    assertThat(read("LRANGE k 0 -1")).isEqualTo("[a, x, b]");
  }

  @Test
  void listThatWasFilledAgainIsNamedAndNotDoubled() {
    server.write("good", "RPUSH k a b c");
    server.write("bad", "DEL k");
    server.write("good", "RPUSH k a b c");

    assertThat(undo("bad", "MERGE REQUEUE")).isEqualTo(Map.of("k", "amended"));

    assertThat(read("LRANGE k 0 -1")).isEqualTo("[a, b, c]");
  }

  @Test
  void oldDamageThatAnUndoLeftIsSubtractedOnce() {
    server.write("good", "SET k 1");
    server.write("bad", "INCRBY k 10");
    server.write("good", "INCRBY k 100");
    undo("bad", "MERGE");
    server.write("bad", "INCRBY k 1000");
    undo("bad", "MERGE");

    assertThat(undo("bad", "SUBTRACT")).isEmpty();

    assertThat(read("GET k")).isEqualTo("101");
  }

  @Test
  void oldConflictDoesNotMakeAnUndoDeleteTheOnlyCopyOfAJob() {
    server.write("good", "RPUSH todo job");
    server.write("bad", "RPUSH done junk");
    server.write("good", "RPUSH done old");
    undo("bad", "MERGE");
    server.write("bad", "LMOVE todo done LEFT RIGHT");
    server.write("good", "RPUSH todo next");

    assertThat(undo("bad", "MERGE")).containsOnlyKeys("todo", "done");

    assertThat(read("LRANGE done 0 -1")).contains("job");
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 5, 8})
  void writeDuringTheUndoOfAKeyWithAnOldConflictStays(int slice) {
    server = new IncidentServer(12);
    server.write("good", "SET other 1");
    server.write("good", "RPUSH k " + "x".repeat(9000) + " " + "y".repeat(9000));
    server.write("bad", "RPUSH k first");
    server.write("good", "RPUSH k a");
    undo("bad", "MERGE");
    long until = server.write("bad", "RPUSH k second");
    int[] sliceCount = {0};

    server.rewind(
        "REWIND k TO @" + beginning + " UNTIL @" + until + " CLIENT bad",
        SLICE_BYTES,
        () -> ++sliceCount[0] != slice || server.write("good", "RPUSH k b") > 0);

    assertThat(read("LINDEX k -1")).isEqualTo("b");
  }

  @Test
  void onlyALoggedCommandStillJoinsTwoSeparateIntervals() {
    server = new IncidentServer(12);
    long start = server.write("good", "SET k 100");
    long first = server.write("admin", "FLUSHALL");
    long between = server.write("good", "INCR k");
    long second = server.write("admin", "FLUSHALL");
    server.write("good", "INCR k");
    server.undo("TO @%d UNTIL @%d ONCONFLICT SUBTRACT".formatted(between, second), SLICE_BYTES);
    String ask = "TIMELINE CONFLICTS k @%d @%d OBSTACLE".formatted(start, first);

    assertThat(read(ask)).contains("restore");
    assertThat(server.data.exec(List.of(CommandLine.parse("SET x 1"), CommandLine.parse(ask))))
        .asString()
        .contains("repeat");
  }

  private Map<String, String> undo(String client, String policy) {
    return server.undo(
        "TO @%d UNTIL @%d CLIENT %s ONCONFLICT %s"
            .formatted(beginning, server.data.revision, client, policy),
        SLICE_BYTES);
  }

  private String read(String line) {
    return KeyValue.unquoted(server.call(line));
  }
}
