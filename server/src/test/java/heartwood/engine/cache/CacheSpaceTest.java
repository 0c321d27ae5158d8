package heartwood.engine.cache;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.space.StateSpace;
import java.util.HexFormat;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** How the cache gives way to max-data-bytes and to disks. The pages in use are a number. */
@Tag("long")
class CacheSpaceTest {
  private static final String VALUE = "v".repeat(1000);
  private static final long CAP = 2_000_000;
  private static final NodeId VOTER = new NodeId(2);

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.proxiedClient();
  private long diskBytes = 1000 * CAP;
  private double expansion = 2;
  private boolean hasReserve = true;
  private long lastingBytes;
  private long peakBytes;
  private int keyCount;

  @ParameterizedTest
  @CsvSource({"max-data-bytes, 1", "max-data-bytes, 2.8", "disk, 1", "disk, 1.9"})
  void cacheStopsGrowingBeforeWritesAreRefused(String cap, double pagesAByte) {
    expansion = pagesAByte;
    limit(cap);

    fill(150);

    assertThat(peakBytes).isBetween(CAP * 3 / 4, CAP * 15 / 16);
    assertThat(status().limitedBy()).isEqualTo(cap);
    assertThat(client.heard).allMatch("+OK"::equals);
  }

  @Test
  void cacheGivesWayToLastingDataAndGrowsBack() {
    limit("disk");
    fill(60);
    long fullBytes = status().bytes();

    for (int i = 0; i < 70; i++) {
      lastingBytes += CAP / 100;
      fill(1);
    }
    assertThat(peakBytes).isLessThan(CAP);
    assertThat(status().bytes()).isBetween(fullBytes / 20, fullBytes / 4);

    lastingBytes = 0;
    fill(60);
    assertThat(status().bytes()).isGreaterThan(fullBytes * 3 / 4);
  }

  @ParameterizedTest
  @CsvSource({"history-retention 7d, false", "history-max-bytes 10gb, true"})
  void historyGetsHalfOfTheSpaceUnlessItCannotGiveWay(String setting, boolean isHistoryKept) {
    expansion = 1;
    limit("max-data-bytes");
    client.run("CONFIG SET " + setting);
    fill(90);

    for (int i = 0; rig.state.spaceLimiter().share().bytes() < CAP * 3 / 4 && i < 200; i++) {
      byte[] order = new byte[6000];
      new Random(i).nextBytes(order);
      client.run("SET order " + HexFormat.of().formatHex(order));
      fill(1);
    }

    assertThat(peakBytes).isLessThan(CAP);
    assertThat(rig.state.spaceLimiter().share().bytes()).isGreaterThan(CAP / 4);
    assertThat(status().bytes())
        .isBetween(isHistoryKept ? 1 : CAP * 3 / 8, isHistoryKept ? CAP / 5 : CAP * 5 / 8);

    lastingBytes = CAP / 4; // A burst, as of an undo.
    measure();
    assertThat(rig.ask(client, "SET c:new 1")).startsWith(isHistoryKept ? "-OOM" : "+OK");
  }

  @Test
  void burstThatFitsIsNotRefusedBeforeItsCheckpoint() {
    limit("disk");
    client.run("CONFIG SET cache-evicts expiring");
    measure();

    for (int i = 0; i < 1000; i++) {
      client.run("SET c:" + i + " " + VALUE);
    }

    assertThat(client.heard).allMatch("+OK"::equals);
  }

  @Test
  void cacheWritesAreRefusedUntilPagesAreFree() {
    limit("max-data-bytes");
    fill(30);
    expansion = 0; // The evictions free no page.
    lastingBytes = CAP - CAP / 20;
    measure();

    assertThat(rig.ask(client, "SET c:new 1")).startsWith("-OOM").contains("cache");
    assertThat(rig.ask(client, "LPUSH jobs 1")).isEqualTo(":1");

    lastingBytes = CAP / 2;
    measure();
    assertThat(rig.ask(client, "SET c:new 1")).isEqualTo("+OK");
  }

  @Test
  void aBurstBeyondTheQuotaRefusesNoLastingWriteWhileTheCacheCanShrink() {
    limit("max-data-bytes");
    fill(60);

    lastingBytes = CAP / 2;
    measure();
    assertThat(peakBytes).isGreaterThan(CAP);
    assertThat(rig.state.spaceLimiter().isOverQuota(CAP)).isFalse();

    lastingBytes = CAP + CAP / 10;
    for (int i = 0; i < 5; i++) {
      measure();
    }
    assertThat(status().bytes()).isLessThan(CAP / 100);
    assertThat(rig.state.spaceLimiter().isOverQuota(CAP)).isTrue();
  }

  @Test
  void cacheWithoutALimitIsNeverEvicted() {
    limit("disk");
    client.run("CONFIG SET cache-max-bytes 0");

    fill(60);

    assertThat(status().keys()).isEqualTo(keyCount);
  }

  @ParameterizedTest
  @CsvSource({"max-data-bytes, -OOM", "disk, -MISCONF"})
  void cacheWritesAreRefusedFirstIfNothingCanBeEvicted(String cap, String error) {
    limit(cap);
    client.run("CONFIG SET cache-evicts expiring");

    fill(60);

    assertThat(peakBytes).isLessThan(CAP);
    assertThat(rig.ask(client, "MSET c:a 1 c:b 2")).startsWith(error).contains("cache");
    assertThat(rig.ask(client, "MSET c:a 1 order 2")).isEqualTo("+OK");
    assertThat(rig.ask(client, "EVAL return(redis.call('LPUSH','jobs',1)) 1 c:a")).isEqualTo(":1");
    assertThat(rig.ask(client, "DEL c:a")).isEqualTo(":1");
  }

  @ParameterizedTest
  @CsvSource({"2, true", "9, false"})
  void diskOfAnotherNodeCountsIfItVotes(int peer, boolean counts) {
    limit("none");
    fill(20);

    rig.engine.onCacheReport(new NodeId(peer), 100_000);
    measure();

    assertThat(status().bytes() <= 100_000).isEqualTo(counts);
  }

  @Test
  void lastReportOfADeadVoterEvictsNothing() {
    limit("none");
    rig.engine.onCacheReport(VOTER, 100_000);
    fill(20);
    assertThat(status().limitedBy()).isEqualTo("disk");

    rig.advance(6000);
    measure();
    fill(20);

    assertThat(status().bytes()).isGreaterThan(400_000);
  }

  /** A follower goes on applying writes then, and eviction gives it no reserve back. */
  @Test
  void diskWithoutItsReserveStopsTheGrowthButDoesNotDrainTheCache() {
    limit("none");
    fill(20);
    long bytes = status().bytes();

    hasReserve = false;
    fill(60);

    assertThat(status().bytes()).isBetween(bytes * 9 / 10, bytes * 11 / 10);
  }

  private void limit(String cap) {
    client.run("CONFIG SET cache-keys c:*", "CONFIG SET cache-max-bytes " + CAP);
    if (cap.equals("max-data-bytes")) {
      client.run("CONFIG SET max-data-bytes " + CAP);
    } else if (cap.equals("disk")) {
      diskBytes = CAP;
    }
  }

  private void fill(int rounds) {
    for (int round = 0; round < rounds; round++) {
      client.run(
          IntStream.range(0, 20)
              .mapToObj(i -> "SET c:" + keyCount++ + " " + VALUE)
              .toArray(String[]::new));
      measure();
    }
  }

  private void measure() {
    rig.advance(100);
    rig.state.store().checkpoint();
    long tableBytes = lastingBytes + (long) (expansion * status().bytes());
    peakBytes = Math.max(peakBytes, tableBytes + rig.state.store().historySize().storedBytes());
    rig.stateSpace = new StateSpace(tableBytes, diskBytes, diskBytes / 8, hasReserve);
    Stream.of(VOTER, DispatchRig.RIVAL)
        .forEach(each -> rig.state.spaceLimiter().heard(each, rig.state.spaceLimiter().offer()));
    rig.engine.sample();
    for (int i = 0; i < 10; i++) {
      rig.tick();
    }
    rig.settle();
  }

  private CacheStatus status() {
    return rig.state.cache().status();
  }
}
