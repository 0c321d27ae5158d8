package heartwood.engine.command.data.history;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.command.data.SteppedServer;
import heartwood.engine.keyspace.FreedKeys;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.keyspace.RuleChanges;
import heartwood.engine.keyspace.settings.CacheSettings;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What a flush leaves on disk of keys without history. */
@NullMarked
class FlushSweepTest extends SteppedServer {
  private static final String EXCLUDE = "TIMELINE SET history-exclude-pattern c:*";
  private static final CacheSettings CACHE_IN_1 = CacheSettings.NONE.withDatabases(List.of(1));
  private static final String LARGE = "x".repeat(5000);

  @ParameterizedTest
  @ValueSource(ints = {9, 10})
  void excludedKeysAreFreedBeforeTheHorizon(int version) {
    startAtVersion(version);
    run(EXCLUDE, "SET order kept EX 900", "SET c:small gone1 EX 900", "SET c:large gone2" + LARGE);
    run("HSET c:hash f gone3" + LARGE, "HEXPIRE c:hash 900 FIELDS 1 f", "SADD c:packed gone4");
    quiet();
    long flush = run("FLUSHDB");
    quiet();

    assertThat(List.of("gone1", "gone2", "gone3", "gone4"))
        .allMatch(text -> isOnDisk(text) == (version == 9));
    assertThat(rowsOf(KeyLayout.EXPIRY)).isEqualTo(version == 9 ? 3 : 1);
    assertThat(rowsOf(KeyLayout.FIELDS)).isEqualTo(version == 9 ? 1 : 0);
    assertThat(at(flush - 1, "GET order")).contains("kept");
    assertThat(call("TIMELINE KEYS c:*")).as("what an erasure finds").contains("c:small", "c:hash");
  }

  @Test
  void momentsBeforeTheExclusionKeepTheirValues() {
    run("SET c:idle old1", "SET c:busy old2 EX 900", "HSET c:edited f old3" + LARGE);
    run("HSET order f old4" + LARGE);
    long before = run(EXCLUDE) - 1;
    run("SET c:busy gone KEEPTTL", "HSET c:edited g new", "RENAME order c:renamed");
    run("HSET later f old5" + LARGE);
    long beforeRename = run("RENAME later c:later") - 1;
    run("FLUSHDB");
    quiet();

    assertThat(isOnDisk("gone")).isFalse();
    assertThat(at(before, "MGET c:idle c:busy")).contains("old1", "old2");
    assertThat(at(before, "HGET c:edited f")).contains("old3");
    assertThat(at(before, "HGET order f")).contains("old4");
    assertThat(at(beforeRename, "HGET later f")).contains("old5");
    assertThat(rowsOf(KeyLayout.EXPIRY)).as("the old version's expiry").isOne();
  }

  @Test
  void onlyAnExclusionThatWasActiveAtTheFlushCounts() {
    server.sweepRows = 0;
    run("TIMELINE SET history-exclude-pattern ended:*", "SET ended:1 kept1");
    run(EXCLUDE, "SET c:1 gone", "SET next:1 kept2");
    long flush = run("FLUSHDB");
    run("TIMELINE SET history-exclude-pattern next:*");
    server.sweepRows = 3;
    quiet();

    assertThat(at(flush - 1, "MGET ended:1 next:1")).contains("kept1", "kept2");
    assertThat(isOnDisk("gone")).isFalse();
  }

  @Test
  void cacheDatabaseIsFreedAndNoOtherOne() {
    server.lifecycle.begin(store.write(++server.revision), server.context());
    new RuleChanges(server.keyspace).change(CACHE_IN_1);
    server.lifecycle.commit();
    run("SET k kept", "SELECT 1", "MSET k gone l gone");
    long flush = run("FLUSHALL", "SELECT 0");
    quiet();

    assertThat(isOnDisk("gone")).isFalse();
    assertThat(at(flush - 1, "GET k")).contains("kept");
    assertThat(freed(1).knownKeys()).hasSize(1);
    assertThat(freed(1).rests()).singleElement().matches(FreedKeys.Rest::hasMore);
  }

  @Test
  void reportSurvivesARestartInTheMiddleAndEndsAtTheHorizon() {
    server.sweepRows = 10;
    run(EXCLUDE, "EVAL \"for i=1,500 do redis.call('MSET','c:'..i,1,'k'..i,1) end\" 0", "FLUSHDB");
    server.endEntry();
    server = DataServer.resumed(store);
    server.sweepRows = 20;
    quiet();

    assertThat(rowsOf(KeyLayout.DIRECTORY)).isEqualTo(500);
    assertThat(freed(0).knownKeys()).hasSizeBetween(100, 200);
    assertThat(freed(0).rests()).singleElement().matches(FreedKeys.Rest::hasMore);

    store.raiseHorizon(server.revision);
    quiet();
    assertThat(FreedKeys.read(store.read(), 0)).isNull();
  }

  private FreedKeys freed(int namespace) {
    return requireNonNull(FreedKeys.read(store.read(), namespace));
  }
}
