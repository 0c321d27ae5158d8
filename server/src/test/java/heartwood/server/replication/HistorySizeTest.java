package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.KeyLayout;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.replication.apply.HistoryFactor;
import heartwood.server.replication.apply.HorizonPoint;
import heartwood.storage.Cursor;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The size of history, and the factor for its limit. The replica acts as a leader does. */
@Tag("long")
class HistorySizeTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final long DAY = 86_400_000;
  private static final int LIMIT = 4 << 20;

  /** This many edits write as many bytes as the limit. */
  private static final int EDITS_A_LIMIT = LIMIT / 4100;

  private final Random random = new Random(1);
  private final List<EntryProposal> log = new ArrayList<>();
  private Replica replica = new Replica();
  private int version = ClusterVersion.LATEST;
  private long nowMillis = NOON;
  private boolean hasSpace = true;

  @Test
  void smallEditsOfALargeRowKeepFarMoreHistory() {
    limit();
    long first = replica.state.revision();

    edit(6 * EDITS_A_LIMIT);

    assertThat(size().revision()).isLessThan(first);
    assertThat(size().storedBytes()).isLessThan(LIMIT);
  }

  @Test
  void version6CountsOnlyWrittenBytes() {
    version = 6;
    limit();

    edit(2 * EDITS_A_LIMIT);
    write("DEL bits");

    assertThat(size().writtenBytesSince()).isLessThan(LIMIT + LIMIT / 32);
    assertThat(rowBytes(new byte[] {0x42, 0x30})).isZero();
    assertThat(reply("REWIND k TO @3")).contains("see history-retention");
  }

  @Test
  void theFactorDoesNotRunAheadOfTheWrites() {
    limit();
    edit(2 * EDITS_A_LIMIT);
    int entryCount = log.size();

    for (int hour = 0; hour < 10; hour++) {
      nowMillis += DAY / 24;
      replica.store.checkpoint();
      sweep();
    }

    assertThat(size().factor().percent()).isBetween(200, 260);
    assertThat(log).as("entries of an idle cluster").hasSize(entryCount);
  }

  @Test
  void theFactorDoesNotRiseOnAFullDisk() {
    hasSpace = false;
    limit();

    edit(2 * EDITS_A_LIMIT);

    assertThat(size().factor()).isEqualTo(HistoryFactor.ONE);
  }

  @Test
  void largeRandomValuesLowerTheFactorInTime() {
    limit();
    edit(6 * EDITS_A_LIMIT);

    for (int i = 0; i < 140; i++) {
      long horizon = size().revision();
      write("SET large " + text(LIMIT / 64));
      sweep();
      assertThat(size().storedBytes()).isLessThan(LIMIT * 3 / 2);
      assertThat(size().revision()).isGreaterThanOrEqualTo(horizon);
    }

    assertThat(size().factor()).isEqualTo(HistoryFactor.ONE);
    assertThat(size().writtenBytesSince()).isCloseTo(LIMIT, withinPercentage(5));
  }

  @Test
  void rowsThatDoNotCompressStayNearTheLimit() {
    limit();

    for (int i = 0; i < 200; i++) {
      write("SETRANGE dense 0 " + text(16 * 4032));
      sweep();
      assertThat(size().storedBytes()).isLessThan(LIMIT * 3 / 2);
    }
  }

  @Test
  void aFlushLargerThanTheLimitCanStillBeUndone() {
    limit();
    for (int i = 0; i < 96; i++) {
      write("SET k" + i + " " + text(LIMIT / 32));
      sweep();
    }
    assertThat(size().factor().percent()).isGreaterThan(200);
    long before = replica.state.revision();

    write("FLUSHALL");
    sweep();

    assertThat(size().factor()).isEqualTo(HistoryFactor.ONE);
    assertThat(size().revision()).isLessThan(before);
  }

  @Test
  void aLowerLimitTakesEffectWithTheNextSweep() {
    limit();
    edit(2 * EDITS_A_LIMIT);

    write("TIMELINE SET history-max-bytes 40kb");
    sweep();
    replica.store.checkpoint();

    assertThat(size().storedBytes()).isLessThan(60_000);
  }

  @Test
  void whatAPinKeepsDoesNotLowerTheFactor() {
    limit();
    write("TIMELINE PIN p now");
    long pinned = replica.state.revision();

    for (int i = 0; i < 100; i++) {
      write("SET large " + text(LIMIT / 48));
      edit(64);
    }

    assertThat(size().revision()).isLessThan(pinned);
    assertThat(size().storedBytes()).isGreaterThan(2L * LIMIT);
    assertThat(size().factor().percent())
        .as("a quarter of the writes is dense")
        .isBetween(250, 400);
  }

  @Test
  void aNodeWithOtherCheckpointsAgreesAndCanTakeOver() {
    limit();
    edit(2 * EDITS_A_LIMIT);
    for (int i = 0; i < 70; i++) {
      write("SET large " + text(LIMIT / 64));
      sweep();
    }
    write("SET large " + text(2 << 20));
    write("DEL large"); // It is half measured at the restart.
    Replica follower = new Replica();
    for (int i = 0; i < log.size(); i++) {
      follow(follower, log.get(i));
      if (i % 50 == 0 || i == log.size() - 1) {
        follower.store.checkpoint();
        follower = follower.restarted();
      }
    }
    HorizonPoint point = size();
    assertThat(point.revision()).isPositive();
    assertThat(follower.state.statistics().horizon().revision()).isEqualTo(point.revision());
    assertThat(follower.state.statistics().horizon().factor()).isEqualTo(point.factor());

    Replica former = replica;
    replica = follower;
    log.clear();
    edit(2 * EDITS_A_LIMIT);
    log.forEach(entry -> follow(former, entry));

    assertThat(size().factor().percent()).isGreaterThan(150);
    assertThat(former.state.digest()).isEqualTo(replica.state.digest());
    assertThat(former.store.horizon()).isEqualTo(replica.store.horizon());
  }

  @Test
  void replacedDeletedAndFlushedValuesCountUntilTheyAreSwept() {
    fill();
    long before = rowBytes(new byte[] {3});
    write("SET string short", "DEL hash", "PEXPIRE list 1");
    write("FLUSHALL");
    sweep();

    assertThat(garbageBytes()).isCloseTo(before, withinPercentage(10));
    assertThat(size().storedBytes()).isGreaterThanOrEqualTo(garbageBytes());

    nowMillis += 2 * DAY;
    sweep();

    assertThat(garbageBytes()).isZero();
    assertThat(rowBytes(new byte[] {0x42, 0x32})).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void trimmedEntriesAndDestroyedGroupsCountUntilTheyAreSwept(boolean isPurged) {
    write("EVAL for\ti=1,3000\tdo\tredis.call('XADD','s',i,'f',i)end 0");
    write("XGROUP CREATE s g 0", "XREADGROUP GROUP g c STREAMS s >");
    long before = rowBytes(new byte[] {3}) + 3 * 3000 * 22; // With the overhead of each row.
    sweep();
    long footprints = garbageBytes();

    write("XTRIM s MAXLEN 1500", "XGROUP DESTROY s g", "XTRIM s MAXLEN 0");
    sweep();

    assertThat(garbageBytes() - footprints).isCloseTo(before, withinPercentage(5));

    if (isPurged) {
      write("TIMELINE PURGE s");
      sweep();
      assertThat(garbageBytes()).isLessThan(footprints + before / 20);
    }
    nowMillis += 2 * DAY;
    sweep();

    assertThat(garbageBytes()).isZero();
  }

  @Test
  void aDeleteLeavesALargeValueToTheSweeps() {
    fill();
    long before = rowBytes(new byte[] {3});

    write("FLUSHALL");
    long measured = garbageBytes();
    write("SET k " + text(2000), "DEL k");

    assertThat(measured).isLessThan(before / 4);
    assertThat(garbageBytes()).isEqualTo(measured);
  }

  @Test
  void valuesThatVersion6DeletedCountAfterTheUpgrade() {
    version = 6;
    write("SET k " + text(500_000));
    write("DEL k");

    version = ClusterVersion.LATEST;
    write("SET other 1");
    sweep();

    assertThat(garbageBytes()).isCloseTo(500_000, withinPercentage(5));
  }

  @Test
  void aSparseBitmapCountsOnlyItsRows() {
    write("SETBIT sparse 4000000000 1");
    write("DEL sparse");

    assertThat(garbageBytes()).isBetween(1L, 5000L);
  }

  @Test
  void purgedAndTrimmedValuesNoLongerCount() {
    write("TIMELINE SET history-max-versions-per-key 3");
    for (int i = 0; i < 10; i++) {
      write("SET k " + text(100_000));
    }
    assertThat(garbageBytes()).isCloseTo(200_000, withinPercentage(5));

    write("TIMELINE PURGE k");

    assertThat(garbageBytes()).isLessThan(5000);
  }

  @Test
  void compactedNamesTheSettingThatMovedTheHorizon() {
    write("TIMELINE SET history-max-bytes 10kb");
    write("SET k " + text(20_000));
    write("SET k short");
    sweep();
    assertThat(reply("REWIND k TO @2")).containsPattern("see history-max-bytes(?! and)");

    nowMillis += 2 * DAY;
    sweep();
    assertThat(reply("REWIND k TO @2")).contains("see history-retention");

    write("TIMELINE SET history-retention 30d");
    assertThat(reply("REWIND k TO @2")).contains("see history-max-bytes and history-retention");
  }

  private void limit() {
    write("TIMELINE SET history-max-bytes " + LIMIT);
    write("SETBIT bits 32255 1");
  }

  /** Flips a bit in one row of 4 KB. */
  private void edit(int count) {
    for (int done = 0; done < count; done += 32) {
      write(IntStream.range(0, 32).mapToObj(i -> "SETBIT bits 7 " + i % 2).toArray(String[]::new));
      sweep();
    }
  }

  /** Values of several types, with more rows than a sweep measures. */
  private void fill() {
    write("SET string " + text(300_000));
    for (int i = 0; i < 2100; i++) {
      write("HSET hash f" + i + " " + text(700), "HSET h" + i % 3 + " f" + i + " " + text(700));
      if (i % 10 == 0) {
        write("RPUSH list " + text(700), "HSET other f" + i + " " + text(700));
      }
    }
  }

  private String text(int length) {
    byte[] bytes = new byte[length];
    random.nextBytes(bytes);
    return Base64.getEncoder().encodeToString(bytes).substring(0, length);
  }

  private String reply(String command) {
    write(command);
    return replica.answers.get(replica.answers.size() - 1);
  }

  private void write(String... commands) {
    CommandBatch batch =
        replica.batch(List.of(commands).stream().map(each -> "a " + each).toArray(String[]::new));
    lead(new EntryProposal(List.of(batch), 0, version, ++nowMillis, 42, outcome -> {}));
  }

  /** Logs what a leader would, until it wants nothing more. */
  private void sweep() {
    for (int count = 0; count < 100; count++) {
      replica.clockMillis = ++nowMillis;
      HistoryFactor factor = replica.state.sweeper().wantedFactor(hasSpace);
      if (factor != null) {
        lead(
            new EntryProposal(
                EntryFormat.historyFactor(factor.percent(), version, nowMillis, 42), fate -> {}));
      } else if (replica.state.sweeper().wantsSweep()) {
        lead(new EntryProposal(List.of(), EntryFormat.SWEEP, version, nowMillis, 42, fate -> {}));
      } else {
        return;
      }
    }
    throw new AssertionError("the leader never stops logging");
  }

  private void lead(EntryProposal entry) {
    log.add(entry);
    replica.lead(entry);
    writeToDisk(replica);
  }

  private static void follow(Replica follower, EntryProposal entry) {
    follower.follow(entry);
    writeToDisk(follower);
  }

  private static void writeToDisk(Replica node) {
    while (node.store.maybeCheckpoint() || node.store.maybeMerge()) {
      node.store.refresh();
    }
  }

  private HorizonPoint size() {
    replica.state.statistics().sample();
    return replica.state.statistics().horizon();
  }

  private long garbageBytes() {
    return GarbageSize.bytes(replica.store.read());
  }

  /** The keys and values of the rows from a prefix to the end of its table. */
  private long rowBytes(byte[] prefix) {
    long bytes = 0;
    try (Cursor rows = replica.store.read().scan(prefix, KeyLayout.after(new byte[] {prefix[0]}))) {
      while (rows.next()) {
        bytes += rows.key().remaining() + rows.value().remaining();
      }
    }
    return bytes;
  }
}
