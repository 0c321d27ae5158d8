package heartwood.server.replication;

import static heartwood.server.replication.Replica.entry;
import static heartwood.server.replication.Replica.sweep;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.statistics.KeyspaceSizes;
import heartwood.engine.version.ClusterVersion;
import heartwood.raft.message.EntryKind;
import heartwood.raft.message.LogEntry;
import heartwood.storage.Cursor;
import heartwood.storage.Past;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Sweeps remove what has expired and what is forgotten, alike on every node. */
class SweepTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final long HOUR = 3_600_000;
  private static final long DAY = 24 * HOUR;

  private final Replica replica = new Replica();

  SweepTest() {
    replica.clockMillis = NOON;
  }

  @Test
  void expiredKeysAreSweptIdenticallyOnEveryNode() {
    Replica follower = new Replica();
    EntryProposal writes = entry(NOON, replica.batch("a SET k 1 PX 100", "a SET l 1"));
    replica.lead(writes);
    follower.follow(writes);
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
    replica.clockMillis = NOON + 100;
    assertThat(replica.state.sweeper().wantsSweep()).isTrue();

    replica.lead(sweep(NOON + 100));
    follower.follow(sweep(NOON + 100));

    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
    assertThat(follower.state.digest()).isEqualTo(replica.state.digest());
    assertThat(follower.state.statistics().sizes()).containsExactly(new KeyspaceSizes(0, 1, 0, 0));
  }

  @Test
  void expiredFieldsAreSweptIdenticallyOnEveryNode() {
    Replica follower = new Replica();
    EntryProposal writes =
        entry(
            NOON,
            replica.batch(
                "a HSET h f 1 g 2",
                "a HPEXPIRE h 100 FIELDS 1 f",
                "a HSETEX gone PX 100 FIELDS 2 f 1 g 2"));
    replica.lead(writes);
    follower.follow(writes);
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
    replica.clockMillis = NOON + 100;
    assertThat(replica.state.sweeper().wantsSweep()).isTrue();

    replica.lead(sweep(NOON + 100));
    follower.follow(sweep(NOON + 100));

    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
    assertThat(follower.state.digest()).isEqualTo(replica.state.digest());
    assertThat(follower.state.statistics().sizes()).containsExactly(new KeyspaceSizes(0, 1, 0, 0));
    assertThat(replica.counters.expiredKeys.sum()).isZero();
    assertThat(replica.counters.expiredFields.sum()).isEqualTo(3);
  }

  @Test
  void withoutTheFlagAnEntrySweepsNothing() {
    replica.write(NOON, "a SET k 1 PX 100");
    replica.clockMillis = NOON + 100;

    replica.lead(entry(NOON + 100));

    assertThat(replica.state.sweeper().wantsSweep()).isTrue();
  }

  @Test
  void deletedValuesAreSweptAfterRetentionEvenWithoutWrites() {
    Replica follower = new Replica();
    EntryProposal writes = entry(NOON, replica.batch(hashOf(3000), "a DEL h"));
    replica.lead(writes);
    follower.follow(writes);
    replica.clockMillis = NOON + DAY - 1;
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
    replica.clockMillis = NOON + DAY;
    follower.clockMillis = NOON + DAY;
    assertThat(replica.state.sweeper().wantsSweep()).isTrue();

    int sweeps = 0;
    while (replica.state.sweeper().wantsSweep() && sweeps < 100) {
      replica.store.checkpoint(); // There is no thread to make room.
      follower.store.checkpoint();
      replica.lead(sweep(NOON + DAY));
      follower.follow(sweep(NOON + DAY));
      sweeps++;
      assertThat(replica.state.sweeper().isSweepUnfinished())
          .isEqualTo(replica.state.sweeper().wantsSweep());
    }

    assertThat(sweeps).isEqualTo(2);
    assertThat(rowCount(replica)).isEqualTo(rowCount(emptied()));
    assertThat(follower.state.sweeper().wantsSweep()).isFalse();
    assertThat(follower.state.digest()).isEqualTo(replica.state.digest());
  }

  @Test
  void theHorizonFollowsTheRetentionAlikeOnAllNodes() {
    Replica follower = new Replica();
    for (int hour = 0; hour <= 48; hour++) {
      EntryProposal write = entry(NOON + hour * HOUR, replica.batch("a SET k " + hour));
      replica.lead(write);
      follower.follow(write);
      EntryProposal sweep = sweep(NOON + hour * HOUR);
      replica.lead(sweep);
      follower.follow(sweep);
    }

    Past past = replica.store.past();
    assertThat(past.horizon()).isEqualTo(past.revisionAt(NOON + DAY));
    assertThat(follower.store.past().horizon()).isEqualTo(past.horizon());
  }

  @Test
  void historyIsCompactedOnTimeWhileIdle() {
    replica.write(NOON, "a SET k 1");
    replica.write(NOON + 5, "a DEL k");
    replica.lead(sweep(NOON + DAY));

    replica.clockMillis = NOON + DAY + 10;
    assertThat(replica.state.sweeper().wantsSweep()).as("right after a sweep").isFalse();
    replica.clockMillis = NOON + DAY + HOUR;
    assertThat(replica.state.sweeper().wantsSweep()).isTrue();
    replica.lead(sweep(replica.clockMillis));
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
  }

  @Test
  void idleStateEventuallyNeedsNoMoreSweepEntries() {
    replica.write(NOON, "a SET k 1");
    replica.clockMillis = NOON + 3 * DAY;
    replica.lead(sweep(replica.clockMillis));

    replica.clockMillis = NOON + 9 * DAY;

    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
  }

  @Test
  void historySizeLimitAdvancesTheHorizon() {
    replica.write(NOON, "a TIMELINE SET history-max-bytes 10kb");
    String value = "v".repeat(1000);
    for (int i = 0; i < 20; i++) {
      replica.write(NOON + i, "a SET k " + value);
    }
    replica.clockMillis = NOON + 20;
    assertThat(replica.state.sweeper().wantsSweep()).isTrue();

    replica.lead(sweep(NOON + 20));

    Past past = replica.store.past();
    assertThat(past.horizon()).isBetween(past.revisionAt(NOON + 9), past.revisionAt(NOON + 12));
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
  }

  @Test
  void aPinHoldsTheHorizonUntilItExpires() {
    replica.write(NOON, "a SET k 1");
    replica.write(NOON + 5, "a TIMELINE PIN p now EX " + 3 * DAY / 1000, "a SET k 2");
    long pinned = replica.state.revision();

    replica.lead(sweep(NOON + 2 * DAY));
    assertThat(replica.store.past().horizon()).isLessThan(pinned);
    replica.lead(sweep(NOON + 4 * DAY));

    assertThat(replica.store.past().horizon()).isGreaterThanOrEqualTo(pinned);
  }

  @Test
  void pinInsideAnEntryHoldsTheHorizonAtThePreviousEntry() { // from which DBSIZE counts on
    replica.write(NOON, "a SET k 1");
    long before = replica.state.revision();
    replica.write(NOON + 5, "a SET l 1", "a SET m 1");
    replica.write(NOON + 6, "a TIMELINE PIN p @" + (before + 1));

    replica.lead(sweep(NOON + 2 * DAY));

    assertThat(replica.store.past().horizon()).isEqualTo(before);
  }

  @Test
  void zeroRetentionKeepsNoHistory() {
    replica.write(NOON, "a TIMELINE SET history-retention 0");
    replica.write(NOON + 1, "a SET k 1", "a SET k 2");
    replica.write(NOON + 2, "a SET k 3", "a DEL k");
    replica.store.checkpoint();

    assertThat(replica.store.historyStats().versionCount()).isZero();
    assertThat(replica.state.sweeper().wantsSweep()).isFalse();
  }

  @Test
  void sweepThatHitsItsKeyLimitIsUnfinished() {
    String[] writes = new String[1001];
    Arrays.setAll(writes, i -> "a SET k" + i + " 1 PX 100");
    replica.write(NOON, writes);

    replica.lead(sweep(NOON + 100));
    assertThat(replica.state.sweeper().isSweepUnfinished()).isTrue();
    replica.lead(sweep(NOON + 100));

    assertThat(replica.state.sweeper().isSweepUnfinished()).isFalse();
    assertThat(replica.state.statistics().sizes()).isEmpty();
  }

  @Test
  void expiryKeepsUpWithWritesThatLeaveNoRoomForSweepEntries() {
    Replica follower = new Replica();

    for (int round = 0; round < 3; round++) {
      EntryProposal entry = sessions(ClusterVersion.LATEST, round, 1200);
      replica.lead(entry);
      follower.follow(entry);
      replica.store.checkpoint();
      follower.store.checkpoint();
      follower = follower.restarted();
    }

    assertThat(replica.counters.expiredKeys.sum()).isEqualTo(2 * 1200);
    assertThat(follower.state.revision()).isEqualTo(replica.state.revision());
    assertThat(follower.state.digest()).isEqualTo(replica.state.digest());
  }

  @Test
  void anEntryRemovesAtMostTwiceAsManyKeysAsItStores() {
    replica.lead(sessions(ClusterVersion.LATEST, 0, 100));

    replica.lead(sessions(ClusterVersion.LATEST, 1, 10));

    assertThat(replica.counters.expiredKeys.sum()).isEqualTo(20);
  }

  @Test
  void writesOfVersion3RemoveNoExpiredKeys() {
    replica.lead(sessions(3, 0, 100));

    replica.lead(sessions(3, 1, 100));

    assertThat(replica.counters.expiredKeys.sum()).isZero();
  }

  @Test
  void aRestoreToTheLastCommandOfAnEntryRemovesNoExpiredKeys() {
    replica.lead(sessions(ClusterVersion.LATEST, 0, 100));
    byte[] payload = sessions(ClusterVersion.LATEST, 1, 10).payload();

    replica.state.applyUpTo(
        new LogEntry(2, 1, EntryKind.COMMANDS, payload), replica.state.revision() + 10);

    assertThat(replica.counters.expiredKeys.sum()).isZero();
  }

  @Test
  void removalOfDeletedValuesKeepsUpWithWrites() {
    replica.write(NOON, "a TIMELINE SET history-retention 0");

    for (int round = 0; round < 5; round++) {
      replica.lead(entryOf(ClusterVersion.LATEST, NOON + round, "a DEL h", hashOf(1000)));
      replica.store.checkpoint();
    }

    assertThat(rowCount(replica)).isBetween(1000, 2100);
  }

  /** Stores new keys, which expire before the next round. */
  private EntryProposal sessions(int version, int round, int count) {
    String[] writes = new String[count];
    Arrays.setAll(
        writes, i -> " SET " + round + ":" + i + " 1 PX 100"); // Version 3 logged no names.
    return entryOf(version, NOON + 100L * round, writes);
  }

  private EntryProposal entryOf(int version, long stampMillis, String... writes) {
    return new EntryProposal(
        List.of(replica.batch(writes)), 0, version, stampMillis, 42, outcome -> {});
  }

  private static String hashOf(int fieldCount) {
    StringBuilder command = new StringBuilder("a HSET h");
    for (int field = 0; field < fieldCount; field++) {
      command.append(" f").append(field).append(" v");
    }
    return command.toString();
  }

  /** One that held a single field once. */
  private static Replica emptied() {
    Replica replica = new Replica();
    replica.write(NOON, hashOf(600), "a DEL h"); // Too large to be packed.
    replica.lead(sweep(NOON + DAY));
    return replica;
  }

  private static int rowCount(Replica replica) {
    int rows = 0;
    try (Cursor cursor = replica.store.read().scan(new byte[0], new byte[0])) {
      while (cursor.next()) {
        rows++;
      }
    }
    return rows;
  }
}
