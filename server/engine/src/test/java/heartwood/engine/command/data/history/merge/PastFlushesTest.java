package heartwood.engine.command.data.history.merge;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.rewind.PastFlushes;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a node learns about flushes from the history alone. */
@NullMarked
class PastFlushesTest {
  private static final String FILL =
      IntStream.range(0, 100)
          .mapToObj(i -> " k" + i + " 1")
          .collect(Collectors.joining("", "MSET", ""));

  private final IncidentServer server = new IncidentServer();

  @ParameterizedTest
  @CsvSource({
    "*, COUNT 1000, true",
    "*, COUNT 1000 ONCONFLICT KEEP, true",
    "*, COUNT 1000 CLIENT other, false",
    "*, COUNT 1000 ONCONFLICT KEEP DRYRUN, false",
    "*, COUNT 1000 ONCONFLICT KEEP EXCLUDE k50, false",
    "*, COUNT 90 ONCONFLICT KEEP, false",
    "*, COUNT 90, false",
    "k1*, COUNT 1000, false"
  })
  void onlyACompleteUndoCounts(String pattern, String options, boolean isUndone) {
    long to = server.write("good", FILL);
    long flush = server.write("admin", "FLUSHALL");
    server.write("good", "SET k7 2");

    Object reply =
        server.rewind(
            "REWIND MATCH %s TO @%d UNTIL @%d %s".formatted(pattern, to, flush, options), 1 << 18);

    assertThat(reply).isInstanceOf(List.class);
    assertThat(find())
        .singleElement()
        .satisfies(
            found -> {
              assertThat(found.revision()).isEqualTo(to + 1);
              assertThat(found.total().keyCount()).isEqualTo(100);
              assertThat(found.emptied().isEmpty()).isEqualTo(isUndone);
            });
  }

  @ParameterizedTest
  @ValueSource(ints = {1000, 7})
  void undoThatLeftAConflictCountsOnlyOnceARunIsComplete(int count) {
    long to = server.write("good", FILL);
    long flush = server.write("admin", "FLUSHALL");
    server.write("good", "INCR k7");
    String undo = "TO @" + to + " UNTIL @" + flush + " COUNT " + count + " ONCONFLICT ";

    assertThat(server.undo(undo + "KEEP", 1 << 18)).containsOnlyKeys("k7");
    assertThat(find().get(0).emptied()).containsExactly(0);

    server.undo(undo + "SUBTRACT", 1 << 18);
    assertThat(find().get(0).emptied()).isEmpty();

    server.rewind(
        "REWIND MATCH * TO @%d UNTIL @%d COUNT 1 ONCONFLICT KEEP".formatted(to, flush), 1 << 18);
    assertThat(find().get(0).emptied()).isEmpty();
  }

  @Test
  void interruptedUndoDoesNotCountAlthoughClientsWroteAllKeysAgain() {
    long to = server.write("good", FILL);
    long flush = server.write("admin", "FLUSHALL");
    server.write("good", FILL);

    server.rewind(
        "REWIND MATCH * TO @%d UNTIL @%d COUNT 1 ONCONFLICT KEEP".formatted(to, flush), 1 << 18);

    assertThat(find().get(0).emptied()).containsExactly(0);
  }

  @Test
  void undoOfTheFlushsWriterCounts() {
    long to = server.write("good", FILL);
    long flush = server.write("admin", "FLUSHALL");

    server.undo("TO @" + to + " UNTIL @" + flush + " CLIENT admin", 1 << 18);

    assertThat(find().get(0).emptied()).isEmpty();
  }

  @Test
  void keysThatClientsWroteAgainAreNoUndo() {
    server.write("good", FILL);
    server.write("admin", "FLUSHALL");
    server.write("good", FILL);

    assertThat(find().get(0).emptied()).containsExactly(0);
  }

  @Test
  void undoNeedNotRestoreWhatHasExpiredOrIsNewerThanItsStart() {
    long to = server.write("good", "SET a 1; SET brief 1 PX 50");
    server.write("good", "SET newer 1");
    long flush = server.write("admin", "FLUSHALL");
    server.data.stampMillis += 100;

    server.undo("TO @" + to + " UNTIL @" + flush + " ONCONFLICT KEEP", 1 << 18);

    assertThat(find().get(0).emptied()).isEmpty();
  }

  @Test
  void swapsAndTheFlushesOfAnImportAreLeftOut() {
    server.write("heartwood-import", FILL);
    server.write("heartwood-import", "FLUSHALL");
    server.write("good", FILL);
    server.write("good", "SWAPDB 0 1");

    assertThat(find()).isEmpty();
  }

  @Test
  void routineFlushesAreLeftOutAndHideNoEarlierOne() {
    server.write("admin", "TIMELINE SET history-exclude-pattern k*");
    long before = server.write("good", "SET order 1");
    server.write("admin", "FLUSHDB");
    server.data.sweepRows = 1000;
    for (int i = 0; i < 25; i++) {
      server.write("good", FILL);
      server.write("good", "FLUSHDB");
    }

    assertThat(find()).extracting(PastFlushes.Flush::revision).containsExactly(before + 1);
  }

  private List<PastFlushes.Flush> find() {
    server.data.endEntry();
    Keyspace keyspace = server.data.keyspace;
    server.data.lifecycle.begin(
        keyspace.history().latest(),
        new CommandContext(server.data.stampMillis, 0, server.data.revision));
    return new PastFlushes(keyspace, SlicedRewind::isRewind).find(0);
  }
}
