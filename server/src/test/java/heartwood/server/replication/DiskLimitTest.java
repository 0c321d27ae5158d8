package heartwood.server.replication;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.InternalCommand;
import heartwood.engine.command.SlicedRewind;
import heartwood.engine.history.DiskLimit;
import heartwood.engine.history.Pins;
import heartwood.engine.keyspace.GarbageSize;
import heartwood.engine.keyspace.job.JobLimits;
import heartwood.engine.version.ClusterVersion;
import heartwood.engine.version.Feature;
import heartwood.raft.message.NodeId;
import heartwood.server.replication.apply.SpaceLimiter;
import heartwood.server.space.Offer;
import heartwood.server.space.SpaceStatus.Shortage;
import heartwood.server.space.SpaceStatus.Step;
import heartwood.server.space.StateSpace;
import heartwood.server.space.StateSpace.Dumps;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How history gives way to writes. The replica acts as a leader does, and the disk is a number. */
class DiskLimitTest {
  private static final String VALUE = "v".repeat(20_000);
  private static final long DISK = 100L * VALUE.length();
  private static final NodeId PEER = new NodeId(2);

  private final Replica replica = new Replica();
  private final SpaceLimiter limiter = replica.state.spaceLimiter();
  private int version = ClusterVersion.LATEST;
  private long nowMillis = 1_700_000_000_000L;
  private long maxBytes = DISK;
  private long marginBytes = DISK / 8;
  private long liveBytes;
  private double garbageExpansion = 1;
  private Dumps dumps = Dumps.NONE;
  private long maxCopyBytes = -1;
  private boolean hasReserve = true;
  private boolean hasRefused;
  private long quotaBytes;
  private boolean isConfigured;
  private List<NodeId> otherVoters = List.of();

  @Test
  void historyFitsTheDiskAndGrowsWithIt() {
    overwrite(150);
    assertThat(historyBytes()).isBetween(DISK * 3 / 4, DISK);
    assertThat(limiter.status().limitedBy()).isEqualTo("disk");
    assertThat(write("REWIND k TO @2")).contains("COMPACTED", "the free disk space");

    maxBytes = 2 * DISK;
    overwrite(120);
    assertThat(historyBytes()).isBetween(DISK * 3 / 2, 2 * DISK);
  }

  @Test
  void currentDataDisplacesHistory() {
    overwrite(100);

    for (int i = 0; i < 70; i++) {
      liveBytes += VALUE.length();
      write("SET k" + i + " " + VALUE);
      assertThat(liveBytes + historyBytes()).isLessThan(DISK);
    }
    assertThat(historyBytes()).isGreaterThan(DISK / 20);
  }

  @Test
  void anotherProgramCostsOnlyAboutWhatNewWritesAdd() {
    overwrite(100);
    long before = historyBytes();

    maxBytes = -DISK;
    pass(600);
    assertThat(historyBytes()).isEqualTo(before);
    assertThat(limiter.status().reclaimableBytes()).as("must not hide a warning").isZero();

    overwrite(10);
    assertThat(historyBytes()).isBetween(before - 10L * VALUE.length(), before);
  }

  @Test
  void smallWritesDoNotEachCostALargeOldOne() {
    overwrite(30);
    long before = historyBytes();

    maxBytes = -DISK;
    for (int i = 0; i < 50; i++) {
      write("SET small " + "v".repeat(400));
    }

    assertThat(historyBytes()).isGreaterThan(before * 9 / 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLastingRefusalCutsHistoryOnlyIfThatEndsIt(boolean wouldHelp) {
    overwrite(100);
    long before = historyBytes();

    maxBytes = DISK / 2;
    hasRefused = true;
    hasReserve = wouldHelp;
    pass(100);
    assertThat(historyBytes()).isEqualTo(before);

    pass(60);
    assertThat(historyBytes())
        .isBetween(wouldHelp ? DISK / 3 : before, wouldHelp ? maxBytes : before);
  }

  @ParameterizedTest
  @ValueSource(strings = {"10gb", "9gb"})
  void anUpgradeMakesSpaceUnlessTheLimitDiffersFromTheDefault(String limit) {
    version = 7;
    write("TIMELINE SET history-max-bytes " + limit);
    overwrite(110);
    assertThat(historyBytes()).isGreaterThan(DISK);

    version = ClusterVersion.LATEST;
    write("DEL none");
    pass(30);

    assertThat(historyBytes()).isGreaterThan(DISK / 2);
    assertThat(historyBytes() < DISK).isEqualTo(limit.equals("10gb"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"10gb", "0", "configured", "pin"})
  void aSettingOrAPinHoldsWithAnEarlyWarningUntilItEnds(String holder) {
    boolean isPin = holder.equals("pin");
    isConfigured = holder.equals("configured");
    overwrite(1);
    if (!isConfigured) {
      write(isPin ? "TIMELINE PIN p now" : "TIMELINE SET history-max-bytes " + holder);
    }
    overwrite(60);
    assertThat(limiter.status().heldBy()).isEqualTo(isPin ? "pin" : "history-max-bytes");
    overwrite(60);
    assertThat(historyBytes()).isGreaterThan(119L * VALUE.length());

    write(isPin ? "TIMELINE UNPIN p" : "TIMELINE SET history-max-bytes auto");
    pass(30);

    assertThat(historyBytes()).isBetween(DISK * 3 / 4, DISK);
    assertThat(limiter.status().heldBy()).isEmpty();
  }

  @Test
  void aLimitThatWasChosenBeforeASettingDoesNotUndoIt() {
    overwrite(5);
    write("TIMELINE SET history-max-bytes 10gb");

    lead(
        new EntryProposal(
            EntryFormat.diskLimit(new DiskLimit(1), version, ++nowMillis, 42), fate -> {}));

    assertThat(replica.store.horizon()).isZero();
  }

  @Test
  void theLeastOfferHoldsUntilItsVoterIsRemoved() {
    otherVoters = List.of(PEER);
    overwrite(1);
    limiter.heard(PEER, new Offer(DISK / 4, 0));
    overwrite(60);
    assertThat(historyBytes()).isBetween(DISK / 5, DISK / 3);

    otherVoters = List.of();
    overwrite(30);
    assertThat(historyBytes()).isGreaterThan(DISK / 2);
  }

  @Test
  void anUnheardVoterRaisesNothingAndAnEmptyOneCutsNothing() {
    overwrite(100);
    otherVoters = List.of(PEER);
    maxBytes = 2 * DISK;
    overwrite(30);

    limiter.heard(PEER, new Offer(1, 0));
    pass(30);

    assertThat(historyBytes()).isBetween(DISK * 3 / 4, DISK);
  }

  @Test
  void aTenantsPinDoesNotKeepAnUpgradedDiskFull() {
    version = 7;
    write("TIMELINE SET history-retention 1s");
    pinAsATenant();
    overwrite(110);
    pass(10);
    assertThat(historyBytes()).isGreaterThan(DISK);

    version = ClusterVersion.LATEST;
    write("SET small v");
    pass(30);

    assertThat(historyBytes()).isBetween(DISK / 2, DISK);
  }

  @Test
  void aLargeDiskCutsOnlyWhatARefusalNeeds() {
    overwrite(50);
    long before = historyBytes();

    marginBytes = 2L << 30;
    maxBytes = 200 << 20;
    hasRefused = true;
    pass(300);

    assertThat(historyBytes()).isEqualTo(before);
  }

  @Test
  void historyLeavesSpaceForDumpsAndTheirMargin() {
    liveBytes = DISK / 10;
    dumps = new Dumps(2, 0, DISK);

    overwrite(100);

    assertThat(historyBytes() + 4 * liveBytes).isBetween(DISK * 3 / 4, DISK - marginBytes / 2);
  }

  @Test
  void historyThatHasTakenTheSpaceOfDumpsIsNotCut() {
    liveBytes = DISK / 10;
    overwrite(100);
    long before = historyBytes();

    dumps = new Dumps(3, 0, 0);
    pass(600);
    assertThat(historyBytes()).isEqualTo(before);

    overwrite(10);
    assertThat(historyBytes()).isGreaterThan(before * 9 / 10);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aWaitingCopyCutsHistoryOnlyIfItThenFits(boolean wouldHelp) {
    liveBytes = DISK / 10;
    overwrite(80);
    long before = historyBytes();

    maxCopyBytes = wouldHelp ? 3 * liveBytes : liveBytes - 1;
    pass(60);
    assertThat(historyBytes())
        .isBetween(wouldHelp ? liveBytes : before, wouldHelp ? 2 * liveBytes : before);

    maxCopyBytes = -1;
    overwrite(40);
    assertThat(historyBytes()).isGreaterThan(DISK / 2);
  }

  @ParameterizedTest
  @ValueSource(strings = {"24h", "1h", "7d"})
  void historyOfAnyRetentionGivesWayToTheQuotaWithAMargin(String retention) {
    write("TIMELINE SET history-retention " + retention);
    maxBytes = 100 * DISK;
    marginBytes = 10 * DISK;
    setQuota(DISK);
    for (int i = 0; i < 150; i++) {
      overwrite(1);
      assertThat(historyBytes()).isLessThan(DISK * 9 / 10);
      assertThat(limiter.isOverQuota(quotaBytes)).isFalse();
    }

    assertThat(historyBytes()).isGreaterThan(DISK * 3 / 4);
    assertThat(limiter.status().limitedBy()).isEqualTo("max-data-bytes");
    assertThat(write("REWIND k TO @2")).contains("COMPACTED", "max-data-bytes");

    setQuota(0);
    overwrite(50);
    assertThat(historyBytes()).isGreaterThan(DISK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aLowerQuotaCutsHistoryAtOnceUnlessTheCurrentDataExceedsIt(boolean wouldHelp) {
    maxBytes = 100 * DISK;
    overwrite(60);
    long before = historyBytes();
    liveBytes = wouldHelp ? DISK / 4 : DISK / 2 + 1;

    setQuota(DISK / 2);

    assertThat(historyBytes())
        .isBetween(wouldHelp ? DISK / 10 : before, wouldHelp ? DISK / 5 : 2 * before);
  }

  @ParameterizedTest
  @CsvSource({
    "TIMELINE SET history-max-bytes 10gb, history-max-bytes",
    "TIMELINE PIN p now, pin",
    "tenant, pin"
  })
  void aSizeOrAPinKeepsHistoryBeyondTheQuota(String holder, String keptBy) {
    maxBytes = 100 * DISK;
    setQuota(DISK / 2);
    overwrite(10);
    if (holder.equals("tenant")) {
      pinAsATenant();
    } else if (holder.startsWith("TIMELINE")) {
      write(holder);
    }

    overwrite(70);

    assertThat(historyBytes()).isGreaterThan(69L * VALUE.length());
    assertThat(limiter.status().keptInQuotaBy()).isEqualTo(keptBy);
    assertThat(limiter.isOverQuota(quotaBytes)).isTrue();

    // The remedies of the warning and of the on-call page.
    write(keptBy.equals("pin") ? "TIMELINE UNPIN p" : "TIMELINE SET history-max-bytes auto");
    assertThat(limiter.isOverQuota(quotaBytes)).isFalse();
  }

  @Test
  void aNewQuotaDoesNotCutThroughATenantsPin() {
    maxBytes = 100 * DISK;
    overwrite(100);
    pinAsATenant();
    long pinned = replica.store.applied().revision() - 1;
    overwrite(40);

    setQuota(DISK / 5);
    pass(30);

    assertThat(replica.store.horizon()).isBetween(1L, pinned);
    assertThat(limiter.status().keptInQuotaBy()).isEqualTo("pin");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void aFlushNearTheQuotaLosesItsUndoOnlyIfWritesAreRefused(boolean isRefusing) {
    maxBytes = 100 * DISK;
    for (int i = 0; i < 95; i++) {
      write("SET k" + i + " " + VALUE);
    }
    write("FLUSHALL");
    pass(10);

    setQuota(historyBytes() * (isRefusing ? 95 : 105) / 100);
    pass(60);

    assertThat(historyBytes() > DISK / 2).isEqualTo(!isRefusing);
  }

  @Test
  void aCutIntoADeletionFreesWhatIsNeededAndKeepsLaterMoments() {
    maxBytes = 100 * DISK;
    write("SET small v");
    setQuota(DISK);
    for (int i = 0; i < 46; i++) {
      write("SET k" + i + " " + VALUE);
    }
    for (int i = 0; i < 46; i++) {
      write("DEL k" + i);
    }
    write("SET small w");
    long moment = replica.store.applied().revision();

    for (int i = 0; i < 46; i++) { // As an undo does.
      liveBytes += VALUE.length();
      write("SET k" + i + " " + VALUE);
    }
    pass(60);

    assertThat(replica.store.horizon()).isBetween(1L, moment);
    assertThat(liveBytes + historyBytes()).isBetween(DISK * 8 / 10, DISK * 9 / 10);
    assertThat(limiter.status().shortage())
        .isEqualTo(new Shortage(Step.DROP_HISTORY, "max-data-bytes"));
  }

  @Test
  void theQuotaRefusesOnlyWhatCannotGiveWayAndItsChangeCountsAtOnce() {
    maxBytes = 100 * DISK;
    liveBytes = DISK / 2;
    overwrite(30);
    assertThat(limiter.isOverQuota(DISK / 2 + 1)).isFalse();
    assertThat(limiter.isOverQuota(DISK / 2 - 1)).isTrue();

    setQuota(DISK / 4);
    assertThat(limiter.isOverQuota(quotaBytes)).isTrue();
    assertThat(limiter.status().shortage())
        .isEqualTo(new Shortage(Step.REFUSE_WRITES, "max-data-bytes"));
    assertThat(limiter.isOverQuota(DISK)).isFalse();
    assertThat(limiter.isOverQuota(0)).isFalse();
  }

  @Test
  void theOfferOfADeadVoterKeepsNoOldQuota() {
    maxBytes = 100 * DISK;
    setQuota(DISK / 5);
    overwrite(5);
    otherVoters = List.of(PEER);
    limiter.heard(PEER, limiter.offer());

    setQuota(0);
    overwrite(80);

    assertThat(replica.store.horizon()).isZero();
  }

  @Test
  void theHalfEmptyPagesOfFlushedKeysAreNoCurrentData() {
    maxBytes = 100 * DISK;
    for (int i = 0; i < 95; i++) {
      write("SET k" + i + " " + VALUE);
    }
    write("FLUSHALL");
    pass(10);
    garbageExpansion = 1.5;

    setQuota(DISK / 4);
    pass(60);

    assertThat(limiter.isOverQuota(quotaBytes)).isFalse();
  }

  @Test
  void theQuotaStaysTheCauseOfAShortHistoryAfterACutThatLeavesSpace() {
    maxBytes = 100 * DISK;
    for (int i = 0; i < 95; i++) {
      write("SET k" + i + " " + VALUE);
    }
    write("FLUSHALL");
    setQuota(DISK / 2);
    overwrite(2);

    assertThat(limiter.status().limitedBy()).isEqualTo("max-data-bytes");
    assertThat(limiter.status().shortage()).isEqualTo(Shortage.NONE);
    setQuota(0);
    assertThat(limiter.status().limitedBy()).isEqualTo("history-retention");
  }

  @Test
  void aVotersCutStopsAtAHold() {
    otherVoters = List.of(PEER);
    overwrite(5);
    long held = beginUndo();
    overwrite(5);

    limiter.heard(PEER, new Offer(DISK, 0).withCut(1L << 40));
    pass(10);

    assertThat(replica.store.horizon()).isBetween(held - 3, held);
  }

  @Test
  void anUndosHoldNeverGivesWayToTheQuota() {
    maxBytes = 100 * DISK;
    setQuota(DISK / 2);
    overwrite(30);
    long held = beginUndo();

    overwrite(70);
    pass(600);

    assertThat(replica.store.horizon()).as("older history gives way").isBetween(held - 3, held);
    assertThat(limiter.status().holds()).hasSize(1);
  }

  @Test
  void anUndosHoldEndsOnceTheDiskHasBeenFullForTwoMinutes() {
    long held = beginUndo();
    for (int i = 0; i < 100 && historyBytes() < DISK - marginBytes * 2 / 3; i++) {
      overwrite(1);
    }
    pass(600);
    assertThat(replica.store.horizon()).as("the disk is not full yet").isLessThanOrEqualTo(held);

    overwrite(20);
    pass(100);
    assertThat(replica.store.horizon()).isLessThanOrEqualTo(held);
    pass(60);

    assertThat(limiter.status().holds()).isEmpty();
    assertThat(historyBytes()).isBetween(DISK / 2, DISK);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void anotherVoterEndsAHoldOnlyIfItsDiskIsFull(boolean isFull) {
    otherVoters = List.of(PEER);
    long held = beginUndo();
    Offer offer = new Offer(DISK / 10, Long.MAX_VALUE);
    limiter.heard(PEER, offer);
    overwrite(30);

    limiter.heard(PEER, isFull ? offer.blockedByHold() : offer);
    overwrite(1);

    assertThat(replica.store.horizon() > held).isEqualTo(isFull);
  }

  /** Applies the first of two pages, and returns the revision that the undo goes back to. */
  private long beginUndo() {
    write("MSET a 1 b 2");
    long moment = replica.state.revision();
    write("FLUSHALL");
    String rewind =
        "REWIND DB TO @%d UNTIL @%d COUNT 1".formatted(moment, replica.state.revision());
    ConfigEntry entry = new ConfigEntry(0);
    entry.add(
        replica.table.get(InternalCommand.REWIND_BEGIN),
        SlicedRewind.begin(Arguments.of(rewind.split(" ", -1)), JobLimits.DEFAULT));
    replica.apply(entry.seal(version, ++nowMillis, 42, isCommitted -> {}).payload(), null);
    assertThat(Pins.holds(replica.store.read(), nowMillis)).hasSize(1);
    return moment;
  }

  private void setQuota(long bytes) {
    quotaBytes = bytes;
    ConfigEntry entry = new ConfigEntry(0);
    entry.add(
        replica.table.get(InternalCommand.SET_LIMIT),
        Arguments.of("config", "set", "max-data-bytes", Long.toString(bytes)));
    replica.apply(entry.seal(version, ++nowMillis, 42, isCommitted -> {}).payload(), null);
    pass(10);
  }

  private void pinAsATenant() {
    ConfigEntry user = new ConfigEntry(0);
    user.add(
        replica.table.get(InternalCommand.SET_USER),
        Arguments.of("acl", "setuser", "tenant", "", "on", "~*", "+@all", "-@admin"));
    ConfigEntry pin = new ConfigEntry(1);
    pin.add(
        Objects.requireNonNull(replica.table.named("timeline|pin")),
        Arguments.of("TIMELINE", "PIN", "p", "now"));
    for (ConfigEntry entry : List.of(user, pin)) {
      replica.apply(entry.seal(version, ++nowMillis, 42, isCommitted -> {}).payload(), null);
    }
  }

  private void overwrite(int count) {
    for (int i = 0; i < count; i++) {
      write("DEL k", "SET k " + VALUE); // A rewrite would leave almost nothing in history.
    }
  }

  /** Applies commands as one entry, and returns the last reply. */
  private String write(String... commands) {
    List<CommandBatch> batches =
        Stream.of(commands).map(command -> replica.batch("a " + command)).toList();
    lead(new EntryProposal(batches, 0, version, ++nowMillis, 42, fate -> {}));
    sweep();
    return replica.answers.get(replica.answers.size() - 1);
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i += 10) {
      nowMillis += 10_000;
      sweep();
    }
  }

  /** Logs what a leader would, until it wants nothing more. */
  private void sweep() {
    for (int count = 0; count < 100; count++) {
      replica.clockMillis = ++nowMillis;
      long tableBytes =
          liveBytes + (long) (garbageExpansion * GarbageSize.bytes(replica.store.read()));
      long missingBytes =
          maxCopyBytes < 0 ? StateSpace.NO_COPY : liveBytes + historyBytes() - maxCopyBytes;
      StateSpace space =
          new StateSpace(tableBytes, maxBytes, marginBytes, hasReserve, dumps, missingBytes);
      SpaceLimiter.Disk disk = new SpaceLimiter.Disk(() -> space, hasRefused, hasRefused, 0);
      limiter.measure(disk, new NodeId(1), MILLISECONDS.toNanos(nowMillis));
      List<DiskLimit> limits = limiter.wanted(otherVoters, isConfigured);
      if (!limits.isEmpty() && Feature.DISK_LIMIT.isIn(version)) {
        for (DiskLimit limit : limits) {
          lead(new EntryProposal(EntryFormat.diskLimit(limit, version, nowMillis, 42), fate -> {}));
        }
      } else if (replica.state.sweeper().wantsSweep()) {
        lead(new EntryProposal(List.of(), EntryFormat.SWEEP, version, nowMillis, 42, fate -> {}));
      } else {
        return;
      }
    }
    throw new AssertionError("the leader never stops logging");
  }

  private void lead(EntryProposal entry) {
    replica.lead(entry);
    replica.store.checkpoint();
  }

  private long historyBytes() {
    return GarbageSize.bytes(replica.store.read()) + replica.store.historySize().storedBytes();
  }
}
