package heartwood.engine.command.data.history;

import static heartwood.testsupport.commands.RemovedMarkers.MARKER;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.keyspace.usage.OrphanSearch;
import heartwood.storage.version.VersionedStore;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rows that no readable version of a key points to. */
@NullMarked
class OrphansTest extends SteppedServer {
  private static final String PADDING = "x".repeat(3000);
  private static final String LARGE = MARKER + PADDING;

  OrphansTest() {
    server.sweepRows = 1000;
  }

  @Test
  void aValueThatTheLastCommandOfItsRevisionDropsIsNeverStored() {
    run("MSET k " + LARGE + " k small");

    quiet();
    assertThat(isOnDisk(MARKER)).isFalse();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 1000})
  void theSearchFindsExactlyTheOrphansInRoundsOfAnySize(int objectsARound) {
    startAtVersion(7);
    server.sweepRows = 1000;
    long first = run("SET kept " + PADDING);
    IntStream.range(0, 30)
        .forEach(i -> run("MSET k " + LARGE + " k small", "SET kept " + i + PADDING));
    assertThat(call("TIMELINE PURGE * ORPHANS")).isEqualTo("-ERR syntax error");
    store.takeRules(VersionedStore.LAST_RULES);

    assertThat(purgeOrphans(objectsARound)).isEqualTo(30);

    assertThat(isOnDisk(MARKER)).isFalse();
    assertThat(at(first, "GET kept")).contains(PADDING);
    assertThat(purgeOrphans(objectsARound)).isZero();
  }

  @ParameterizedTest
  @ValueSource(strings = {"DEL k", "HDEL k field"})
  void aCollectionThatATrimHasCutOffIsFound(String removal) {
    run("HSET k field " + LARGE, removal);
    IntStream.range(0, 1010).forEach(i -> run("INCR k"));
    run("TIMELINE SET history-max-versions-per-key 2", "DEL k", "TIMELINE PURGE k");
    quiet();
    assertThat(isOnDisk(MARKER)).isTrue();

    purgeOrphans(1000);

    assertThat(isOnDisk(MARKER)).isFalse();
  }

  @Test
  void aKeyThatOneRevisionTrimmedAndFlushedIsPurged() {
    run("TIMELINE SET history-max-versions-per-key 1", "SET k old");
    run("EVAL \"redis.call('SET', 'k', ARGV[1]) redis.call('FLUSHDB')\" 0 " + MARKER);

    run("TIMELINE PURGE k");

    quiet();
    assertThat(isOnDisk(MARKER)).isFalse();
  }

  @Test
  void theFormerNameOfAFlushedValueDoesNotReadItsPurgedRows() {
    long written = run("HSET a field " + LARGE);
    run("EVAL \"redis.call('RENAME', 'a', 'b') redis.call('FLUSHDB')\" 0", "TIMELINE PURGE b");

    quiet();

    assertThat(at(written, "HGET a field")).startsWith("-PURGED");
  }

  @Test
  void aWrongIdDeletesNoCurrentValue() {
    long written = run("SET k " + LARGE);
    String key =
        HexFormat.of().formatHex(server.keyspace.layout().metadataKey(0, new byte[] {'k'}), 0, 15);

    for (long died : new long[] {0, written, Long.MAX_VALUE}) {
      run(String.format("TIMELINE PURGE * ORPHANS %016x03%016x %016x%s", died, 1, died, key));
    }

    quiet();
    assertThat(at(written, "GET k")).startsWith("-PURGED");
    assertThat(call("GET k")).contains(LARGE);
    assertThat(call("TIMELINE PURGE * ORPHANS 03")).isEqualTo("-ERR invalid id of an orphan");
  }

  private int purgeOrphans(int objectsARound) {
    List<String> ids = new ArrayList<>();
    server.lifecycle.begin(store.read(), server.context());
    new OrphanSearch(server.keyspace, orphan -> ids.add(orphan.id())).findObjects(objectsARound);
    ids.forEach(id -> run("TIMELINE PURGE * ORPHANS " + id));
    quiet();
    return ids.size();
  }
}
