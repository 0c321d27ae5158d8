package heartwood.tests.process;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Clocks that are wrong, both ways, of one node and of all. */
@Tag("slow")
@Tag("long")
class ClockTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final Duration DAY = Duration.ofDays(1);
  private static final int NODES = 3;

  @AutoClose private final LocalCluster cluster = LocalCluster.of(NODES);

  @Test
  void expiredKeyStaysExpiredWhenTheLeadersClockIsSetBack() {
    int leader = cluster.awaitLeader();
    cluster.call(1, "SET", "brief", "x", "PX", "200");
    cluster.call(1, "SET", "lasting", "x", "EX", "1000");
    awaitAbsent("brief");

    cluster.clock(leader).set(HOUR.negated());

    for (int node = 1; node <= NODES; node++) {
      assertThat(isPresent(node, "brief")).as("through node %s", node).isFalse();
      assertThat(cluster.integer(node, "TTL", "lasting")).isBetween(1L, 1000L);
    }
    cluster.call(1, "SET", "more", "x", "PX", "300000");
    assertThat(isPresent(1, "brief")).isFalse();
    assertThat(cluster.integer(1, "PTTL", "more")).isBetween(1L, 300_000L);
    assertThat(cluster.integer(1, "TTL", "lasting")).isBetween(1L, 1000L);
  }

  @Test
  void leaderClockADayAheadDoesNotAffectTheCluster() {
    int leader = cluster.awaitLeader();
    cluster.call(1, "SET", "lasting", "x", "EX", "600");
    cluster.clock(leader).set(DAY);
    Await.until(
        "the leader says that its clock is off",
        () -> clockOffsetMillis(leader) > DAY.toMillis() - HOUR.toMillis());
    cluster.call(1, "SET", "lock", "x", "PX", "2000");
    String expected = "clocks that differ from the log time: n" + leader + " is 86";
    int other = leader % NODES + 1;
    Await.until(
        "another node explains it",
        () -> cluster.call(other, "RAFT", "EXPLAIN").toString().contains(expected));

    cluster.clock(leader).set(Duration.ZERO);

    awaitAbsent("lock");
    assertThat(cluster.integer(1, "TTL", "lasting")).isBetween(1L, 600L);
    assertThat(clockOffsetMillis(leader)).isBetween(-HOUR.toMillis(), HOUR.toMillis());
  }

  @Test
  void timeRunsOnAfterAllClocksWereADayAhead() {
    cluster.call(1, "SET", "hours", "x", "EX", "7200");
    cluster.call(1, "SET", "days", "x", "EX", "172800");
    cluster.awaitVersion();
    cluster.call(1, "TIMELINE", "PIN", "before", "now", "EX", "3600");
    setAllClocks(DAY);
    awaitAbsent("hours");
    long days = cluster.integer(1, "TTL", "days");
    assertThat(days).isBetween(1L, 86_400L);

    setAllClocks(Duration.ZERO);
    cluster.call(1, "SET", "lock", "x", "PX", "2000");

    awaitAbsent("lock");
    assertThat(isPresent(1, "hours")).isFalse();
    assertThat(cluster.integer(1, "TTL", "days")).isBetween(1L, days);
    assertThat(clockOffsetMillis(1)).isBetween(-DAY.toMillis(), -HOUR.toMillis());
    assertThat(cluster.integer(1, "AT", "#before", "EXISTS", "hours")).isOne();
    String inAnHour = Long.toString(Instant.now().plus(HOUR).getEpochSecond());
    cluster.call(cluster.follower(), "SET", "dated", "x", "EXAT", inAnHour);
    assertThat(cluster.integer(1, "TTL", "dated")).isBetween(1L, 3602L);
  }

  @Test
  void wrongDateIsHeldAcrossARestartAndANewLeaderUntilItIsConfirmed() {
    cluster.awaitVersion();
    cluster.call(1, "SET", "hours", "x", "EX", "7200");
    setAllClocks(DAY.multipliedBy(365));

    int restarted = cluster.awaitLeader();
    cluster.stop(restarted);
    cluster.start(restarted);
    cluster.allowElections();
    Await.until("the restarted node leads", () -> leadsAfterTransfer(restarted));
    long inAnHour = Instant.now().plus(HOUR).getEpochSecond();
    cluster.call(restarted, "SET", "dated", "x", "EXAT", Long.toString(inAnHour));
    assertThat(cluster.integer(restarted, "EXISTS", "hours", "dated")).isEqualTo(2);

    cluster.callAgainAfter("ERR no clock jump", cluster.follower(), "RAFT", "CONFIRMTIME");
    awaitAbsent("hours");
  }

  private boolean leadsAfterTransfer(int node) {
    try (RawConnection connection = cluster.connect(node)) {
      connection.call("RAFT", "TRANSFER", Integer.toString(node));
    } catch (IOException e) {
      return false;
    }
    return cluster.awaitLeader() == node;
  }

  @Test
  void timeRunsOnInAClusterOfOneWhoseClockWasADayAhead() {
    try (LocalCluster single = LocalCluster.of(1)) {
      single.clock(1).set(DAY);
      single.call(1, "SET", "key", "x");
      single.clock(1).set(Duration.ZERO);
      single.call(1, "SET", "lock", "x", "PX", "2000");

      Await.until(
          "the lock is gone", () -> !(single.call(1, "GET", "lock") instanceof Reply.BulkString));
    }
  }

  @Test
  void reportedTtlDoesNotIncreaseAfterALeaderChange() {
    int present = cluster.awaitLeader() % NODES + 1;
    cluster.call(1, "SET", "hours", "x", "EX", "7200");

    setAllClocks(HOUR); // And nobody writes.
    Await.until("an hour has passed", () -> cluster.integer(1, "PTTL", "hours") <= HOUR.toMillis());
    long told = cluster.integer(1, "PTTL", "hours");
    setAllClocks(Duration.ZERO);

    cluster.makeLeader(present);
    for (int node = 1; node <= NODES; node++) {
      assertThat(cluster.integer(node, "PTTL", "hours")).isBetween(1L, told);
    }
  }

  @Test
  void pollingATtlLogsAtMostOneEntryPerTenMilliseconds() throws IOException {
    cluster.awaitVersion(); // Raising it takes an entry too.
    int leader = cluster.awaitLeader();
    cluster.call(1, "SET", "key", "x", "EX", "1000");
    try (RawConnection connection = cluster.connect(leader)) {
      long begin = System.nanoTime();
      long before = appliedIndex(leader);
      for (int i = 0; i < 2000; i++) {
        connection.call("PTTL", "key");
      }
      long entries = appliedIndex(leader) - before;

      long millis = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
      assertThat(entries).isBetween(1L, millis / 10 + 2);
    }
  }

  @Test
  void ttlCountsDownWithoutWrites() {
    cluster.call(1, "SET", "key", "x", "EX", "100");
    for (int node = 1; node <= NODES; node++) {
      int asked = node;
      Await.until(
          () -> "TTL through node " + asked + ": " + cluster.integer(asked, "TTL", "key"),
          () -> cluster.integer(asked, "TTL", "key") <= 98);
    }
  }

  private void setAllClocks(Duration ahead) {
    for (int node = 1; node <= NODES; node++) {
      cluster.clock(node).set(ahead);
    }
  }

  private long clockOffsetMillis(int node) {
    return Long.parseLong(cluster.info(node, "raft").get("raft_clock_offset_ms"));
  }

  private void awaitAbsent(String key) {
    Await.until(key + " is gone", () -> !isPresent(1, key));
  }

  private long appliedIndex(int node) {
    return Long.parseLong(cluster.info(node, "raft").get("raft_applied_index"));
  }

  private boolean isPresent(int node, String key) {
    return cluster.call(node, "GET", key) instanceof Reply.BulkString;
  }
}
