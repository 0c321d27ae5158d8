package heartwood.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The settings of the cache, whom its leader evicts, and when it delays writes. */
class CacheTest {
  private static final String VALUE = "v".repeat(1000);

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();

  private void limit(String bytes) {
    client.run("CONFIG SET cache-keys c:*", "CONFIG SET cache-max-bytes " + bytes);
  }

  private static String[] sets(String prefix, int count, String options) {
    return IntStream.range(0, count)
        .mapToObj(i -> "SET " + prefix + i + " " + VALUE + options)
        .toArray(String[]::new);
  }

  private static String[] gets(String prefix, int count) {
    return IntStream.range(0, count).mapToObj(i -> "STRLEN " + prefix + i).toArray(String[]::new);
  }

  private CacheStatus status() {
    return rig.state.cache().status();
  }

  @ParameterizedTest
  @CsvSource({
    "cache-databases, 16, between 0 and 15",
    "cache-databases, '1,2', separated by spaces",
    "cache-databases, -1, between 0 and 15",
    "cache-max-bytes, 512, with a unit",
    "cache-max-bytes, -1, invalid size",
    "cache-evicts, allkeys-lru, 'all, expiring'"
  })
  void settingThatCannotWorkChangesNothing(String name, String value, String reason) {
    assertThat(rig.ask(client, "CONFIG SET " + name + " " + value))
        .startsWith("-ERR")
        .contains(reason);
    assertThat(status().settings().isUnset()).isTrue();
  }

  @Test
  void entriesBeforeVersion10CannotSetACache() {
    OldCluster old = new OldCluster(9);

    assertThat(old.ask("CONFIG SET cache-keys c:*")).contains("needs cluster version 10");
    assertThat(old.ask("TIMELINE SET cache-keys c:*"))
        .isEqualTo("-ERR unknown setting 'cache-keys'");
    assertThat(old.upgrade().proxiedClient().ask("CONFIG SET cache-keys c:*")).isEqualTo("+OK");
  }

  @Test
  void settingsNeedTheRightsOfTimelineSet() {
    rig.ask(client, "ACL SETUSER tuner on nopass ~* +@all -timeline|set");

    assertThat(rig.ask(rig.loggedIn("tuner"), "CONFIG SET cache-keys *")).startsWith("-NOPERM");
  }

  @ParameterizedTest
  @CsvSource({"GET, true", "TOUCH, true", "EXISTS, false", "TTL, false", "AT now GET, false"})
  void keysThatAreUsedOutliveAStreamOfNewOnes(String read, boolean isUse) {
    limit("200k");
    client.run(sets("c:hot", 20, ""));

    for (int round = 0; round < 100; round++) {
      client.run(IntStream.range(0, 20).mapToObj(i -> read + " c:hot" + i).toArray(String[]::new));
      client.run(sets("c:" + round + ":", 10, ""));
    }

    assertThat(rig.ask(client, "KEYS c:hot*")).startsWith(isUse ? "*20" : "*0");
    assertThat(status().bytes()).isBetween(190_000L, 200_000L);
  }

  @Test
  void readsWithNoTouchCountAsHitsAndMisses() {
    limit("200k");
    client.run("SET c:1 a", "GET c:1", "GET c:2", "GET other");

    client.run("CLIENT NO-TOUCH ON", "GET c:1", "GET c:2", "AT now GET c:1");

    assertThat(rig.engine.counters().cacheHits.sum()).isEqualTo(2);
    assertThat(rig.engine.counters().cacheMisses.sum()).isEqualTo(2);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "GET | false",
        "TOUCH | true",
        "EVAL_RO return(redis.call('TOUCH',KEYS[1])) 1 | true"
      })
  @Tag("long")
  void onlyTouchIsAUseAfterNoTouch(String read, boolean isUse) {
    client.run("CLIENT NO-TOUCH ON");

    keysThatAreUsedOutliveAStreamOfNewOnes(read, isUse);
  }

  @ParameterizedTest
  @ValueSource(strings = {"0", "10gb"})
  @Tag("long")
  void useBeforeTheLimitIsSetCounts(String earlierLimit) {
    limit(earlierLimit);
    client.run(sets("c:hot", 300, ""));
    for (int round = 0; round < 50; round++) {
      client.run(gets("c:hot", 300)).run(sets("c:" + round + ":", 100, ""));
    }

    limit("1mb");

    assertThat(status().keys()).isBetween(900L, 1000L);
    assertThat(rig.ask(client, "KEYS c:hot*")).startsWith("*300");
  }

  @Test
  void useCountsWhileNothingIsWritten() {
    limit("0");
    client.run(sets("c:hot", 100, "")).run(sets("c:", 1000, ""));
    client.run(gets("c:hot", 100)).run(gets("c:", 1000));
    for (int round = 0; round < 20; round++) {
      client.run(gets("c:hot", 100));
    }

    limit("200k");

    assertThat(rig.ask(client, "KEYS c:hot*")).startsWith("*100");
  }

  @Test
  void evictedStreamStopsCounting() {
    limit("2mb");
    growStream(5000, 1);
    for (int i = 0; i < 30 && rig.engine.counters().evictedKeys.sum() == 0; i++) {
      growStream(1, 100_000);
    }
    assertThat(rig.ask(client, "EXISTS c:stream")).isEqualTo(":0");

    client.run(sets("c:", 1500, ""));

    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":1500");
  }

  @Test
  void valueThatHasGrownAboveTheLimitGoesAlone() {
    limit("2mb");
    client.run(sets("c:", 50, ""));
    growStream(1, 1_500_000);

    growStream(1, 700_000);

    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":50");
  }

  private void growStream(int count, int bytes) {
    String append = "redis.call('XADD', KEYS[1], '*', 'f', ('v'):rep(" + bytes + "))";
    client.runWords("EVAL", "for i = 1, " + count + " do " + append + " end", "1", "c:stream");
  }

  @Test
  void coldDatabaseGivesWayToAHotOne() {
    client
        .run("CONFIG SET cache-max-bytes 200k")
        .runWords("CONFIG", "SET", "cache-databases", "0 1");
    ScriptedClient hot = rig.proxiedClient().run("SELECT 1").run(sets("k", 80, ""));

    for (int round = 0; round < 50; round++) {
      hot.run(IntStream.range(0, 80).mapToObj(i -> "STRLEN k" + i).toArray(String[]::new));
      client.run(sets(round + ":", 10, ""));
    }

    assertThat(rig.ask(hot, "DBSIZE")).isEqualTo(":80");
  }

  @Test
  void valueAboveTheLimitGoesAlone() {
    limit("100k");
    client.run(sets("c:", 50, ""));

    client.run("SET c:large " + VALUE.repeat(200));

    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":50");
    assertThat(rig.ask(client, "EXISTS c:large")).isEqualTo(":0");
  }

  @Test
  void flushOfAnotherDatabaseKeepsItsDiff() {
    client.run("CONFIG SET cache-databases 1", "SET order paid");
    long flush = rig.state.revision() + 1;
    client.run("FLUSHDB");

    assertThat(rig.ask(client, "TIMELINE SHOW @" + flush)).contains("paid").doesNotContain("cache");
  }

  @Test
  void keysWithoutAnExpiryStayAndDelayNoWrite() {
    rig.ask(client, "CONFIG SET cache-evicts expiring");
    limit("50k");

    client.run(sets("c:", 100, "")).run(sets("c:more", 10, ""));

    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":110");
    assertThat(rig.engine.evictor().isExhausted()).isTrue();

    client.run(sets("c:", 100, " EX 1000"));
    rig.advance(1000);
    rig.engine.sample();
    rig.report().settle();

    assertThat(status().bytes()).isLessThanOrEqualTo(50_000);
    assertThat(rig.ask(client, "KEYS c:more*")).startsWith("*10");
    assertThat(rig.engine.evictor().isExhausted()).isFalse();
  }

  @Test
  void leaderEvictsWhileWritesAreRefused() {
    limit("0");
    client.run(sets("c:", 100, ""));
    rig.refusalOfQuota = "OOM over the quota";

    rig.ask(client, "CONFIG SET cache-max-bytes 20k");

    assertThat(status().bytes()).isBetween(15_000L, 20_000L);
  }

  @Test
  void nothingIsEvictedDuringAnImportOrAPause() {
    limit("0");
    client.run(sets("c:", 100, "")).run("IMPORT BEGIN 0 REPLACE", "CONFIG SET cache-max-bytes 20k");
    assertThat(status().keys()).isEqualTo(100);

    rig.isApplyStuck = true;
    client.run("IMPORT END");
    rig.engine.pause().begin(ClientPause.Mode.WRITE, 1000);
    rig.isApplyStuck = false;
    rig.settle();
    assertThat(status().keys()).isEqualTo(100);

    rig.engine.pause().end();
    rig.engine.sample();
    rig.settle();
    assertThat(status().bytes()).isLessThanOrEqualTo(20_000);
  }

  @Test
  void victimIsSparedIfTheSettingsChangeBeforeItsEviction() {
    limit("0");
    client.run(sets("c:", 100, ""));
    rig.isApplyStuck = true;
    client.run("CONFIG SET cache-max-bytes 20k");
    rig.isDiskStuck = true;
    rig.isPeerUp = false;
    rig.proxiedClient().run("CONFIG SET cache-keys other:*");
    long lastIndex = rig.node.core().lastIndex();
    rig.isApplyStuck = false;
    rig.settle();
    assertThat(rig.node.core().lastIndex()).as("an eviction is logged").isEqualTo(lastIndex + 1);

    rig.isDiskStuck = false;
    rig.reconnectPeer();
    rig.settle();

    assertThat(rig.state.appliedIndex()).isGreaterThan(lastIndex);
    assertThat(rig.ask(client, "DBSIZE")).isEqualTo(":100");
  }

  @Test
  void laggingEvictionDelaysCacheWritesUntilAnotherWriteWaitsBehindThem() {
    limit("50k");
    rig.isApplyStuck = true;
    client.run(sets("c:", 100, ""));
    long lastIndex = rig.node.core().lastIndex();

    rig.proxiedClient().run("SET order 1");
    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex + 1);
    rig.advance(1);
    rig.proxiedClient().run("SET c:late 1");
    rig.advance(250);
    rig.tick();
    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex + 1);

    rig.proxiedClient().run("MSET c:other 1 order 2");
    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex + 2);
  }

  @Test
  void writesThatHaveQueuedForLongDoNotOutrunTheEviction() {
    limit("2m");
    client.run(sets("c:", 2000, ""));
    AtomicLong peakBytes = new AtomicLong();
    rig.state.applied().onProgress(() -> peakBytes.accumulateAndGet(status().bytes(), Math::max));

    List<ScriptedClient> writers = queueLargeWrites(30);
    rig.settle();

    assertThat(peakBytes.get()).isBetween(2_000_000L, 2_500_000L);
    assertThat(writers).allMatch(each -> each.heard.equals(List.of("+OK")));
  }

  @Test
  @Tag("long")
  void cacheFarAboveItsLimitTakesWritesWhileItShrinks() {
    limit("2m");
    rig.isApplyStuck = true;
    client.runWords(
        "EVAL", "for i = 1, 12000 do redis.call('SET', 'c:' .. i, ARGV[1]) end", "0", VALUE);
    rig.applyOnce();

    ScriptedClient writer = queueLargeWrites(1).get(0);
    for (int i = 0; i < 100 && writer.heard.isEmpty(); i++) {
      rig.applyOnce();
    }

    assertThat(writer.heard).containsExactly("+OK");
    assertThat(status().bytes()).isGreaterThan(3_000_000);
  }

  /** Each write fills an entry, and has waited for a second when the apply thread goes on. */
  private List<ScriptedClient> queueLargeWrites(int count) {
    rig.advance(1);
    rig.isApplyStuck = true;
    List<ScriptedClient> writers =
        IntStream.range(0, count)
            .mapToObj(i -> rig.proxiedClient().run("SET c:large" + i + " " + VALUE.repeat(150)))
            .toList();
    rig.advance(1000);
    rig.tick();
    rig.isApplyStuck = false;
    return writers;
  }

  @Test
  void delaysOfEarlierEntriesDoNotAddUp() {
    limit("50k");
    rig.isApplyStuck = true;
    client.run(sets("c:", 100, ""));
    long lastIndex = rig.node.core().lastIndex();
    for (int i = 0; i < 3; i++) { // Each fills an entry.
      rig.proxiedClient().run("SET c:large" + i + " " + VALUE.repeat(150));
    }
    rig.proxiedClient().run("LPUSH jobs 1");

    rig.advance(250);
    rig.tick();

    assertThat(rig.node.core().lastIndex()).isEqualTo(lastIndex + 3);
  }

  @Test
  void cacheDatabaseHidesNoOtherDatabasesHistory() {
    client.run("SET k old", "SELECT 1", "SET k old", "CONFIG SET cache-databases 1", "SET k new");
    String moment = "AT @" + rig.state.revision() + " ";
    client.run("SET k newer", "SELECT 0", "SET k newer").heard.clear();

    client.run(moment + "GET k", moment + "DBSIZE", "SELECT 1", moment + "GET k");

    assertThat(client.heard.subList(0, 3)).isEqualTo(List.of("$3 old", ":1", "+OK"));
    assertThat(client.lastHeard()).startsWith("-COMPACTED");
  }

  @Test
  void swapOfTwoCachesKeepsTheHistoryFromBeforeTheLaterOne() {
    client.run("CONFIG SET cache-databases 1", "SET k old");
    String moment = "AT @" + rig.state.revision() + " ";
    client.runWords("CONFIG", "SET", "cache-databases", "0 1");

    client.run("SWAPDB 0 1", "SELECT 1", "SET k new", "SELECT 0");
    rig.state.store().checkpoint();

    assertThat(rig.ask(client, moment + "GET k")).isEqualTo("$3 old");
  }
}
