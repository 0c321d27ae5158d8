package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.ClockOffset;
import heartwood.raft.message.NodeId;
import heartwood.raft.node.NodeClock;
import java.util.Set;
import org.junit.jupiter.api.Test;

class LogClockTest {
  private static final long NOON = 1_700_000_000_000L;
  private static final long SECOND = 1000;
  private static final long DAY = 24 * 3600 * SECOND;
  private static final long YEAR = 365 * DAY;
  private static final NodeId SELF = new NodeId(1);
  private static final NodeId SECOND_NODE = new NodeId(2);
  private static final NodeId THIRD_NODE = new NodeId(3);

  private long nanos = -5_000_000_000L;
  private long wallMillis = NOON;
  private long suspendedMillis = 2 * YEAR; // Suspends before the start explain no jump.
  private final LogClock clock = new LogClock(SELF, new Machine());

  @Test
  void localClockIsUsedWhenClocksAgree() {
    followThree();
    hear(NOON - 300, NOON + 800);

    assertThat(clock.millis()).isEqualTo(NOON);
    pass(SECOND);
    assertThat(clock.millis()).isEqualTo(NOON + SECOND);
    wallMillis += 400;
    assertThat(clock.millis()).isEqualTo(NOON + SECOND + 400);
  }

  @Test
  void logTimeKeepsItsSpeedOnceTheStateHasALargeOffset() {
    clock.follow(Set.of(SELF));
    clock.reached(NOON + YEAR);
    clock.follow(new ClockOffset(YEAR, NOON + YEAR, NOON, NOON + YEAR));

    pass(DAY);

    assertThat(clock.millis()).isEqualTo(NOON + YEAR + DAY);
    assertThat(clock.aheadMillis()).isEqualTo(YEAR);
  }

  @Test
  void clockThatHasLostItsDateGivesNoOffset() {
    clock.follow(Set.of(SELF));
    clock.reached(NOON);
    wallMillis = DAY;

    assertThat(clock.millis()).isEqualTo(NOON);
    assertThat(clock.aheadMillis()).isNegative();
  }

  @Test
  void logTimeSlowsDownAfterASmallBackwardClockStep() {
    clock.follow(Set.of(SELF));
    assertThat(clock.millis()).isEqualTo(NOON);
    wallMillis -= 100;

    pass(SECOND);
    assertThat(clock.millis()).isBetween(NOON + 950, NOON + 955);
    pass(2 * SECOND);

    assertThat(clock.millis()).isEqualTo(wallMillis);
  }

  @Test
  void logTimeAdvancesHoweverOftenItIsRead() {
    clock.follow(Set.of(SELF));
    clock.reached(NOON + DAY);

    for (int micros = 0; micros < 1_000_000; micros += 10) {
      nanos += 10_000;
      clock.millis();
    }

    assertThat(clock.millis()).isBetween(NOON + DAY + 950, NOON + DAY + 955);
  }

  @Test
  void singleNodeTrustsItsClockAndKeepsAdvancingAfterACorrection() {
    clock.follow(Set.of(SELF));
    wallMillis += DAY;
    assertThat(clock.millis()).isEqualTo(NOON + DAY);
    wallMillis -= DAY;

    long before = clock.millis();
    pass(20 * SECOND);

    assertThat(clock.millis() - before).isBetween(19 * SECOND, 20 * SECOND);
    assertThat(clock.offsetMillis()).isLessThan(-DAY + 2 * SECOND);
  }

  @Test
  void nodeWithAClockADayAheadUsesItsPeersTime() {
    followThree();
    hear(NOON, NOON);
    assertThat(clock.millis()).isEqualTo(NOON);
    wallMillis += DAY;

    assertThat(clock.millis()).isEqualTo(NOON);
    pass(10 * SECOND);
    assertThat(clock.millis()).isEqualTo(NOON + 10 * SECOND);
    assertThat(clock.offsetMillis()).isEqualTo(DAY);
    assertThat(clock.offsets())
        .containsEntry(SELF, DAY)
        .containsEntry(SECOND_NODE, 0L)
        .containsEntry(THIRD_NODE, 0L);
  }

  @Test
  void nodeWithAClockADayBehindUsesItsPeersTime() {
    followThree();
    hear(NOON, NOON);
    clock.millis();
    wallMillis -= DAY;

    pass(10 * SECOND);

    assertThat(clock.millis()).isEqualTo(NOON + 10 * SECOND);
  }

  @Test
  void twoDisagreeingClocksDoNotMakeLogTimeJump() {
    followThree();
    clock.reached(NOON);
    clock.heard(SECOND_NODE, NOON);
    wallMillis += DAY;
    assertThat(clock.millis()).isEqualTo(NOON);

    pass(10 * SECOND);

    assertThat(clock.millis()).isEqualTo(NOON + 10 * SECOND);
  }

  @Test
  void majorityOfClocksCanMoveLogTimeForward() { // A laptop with three nodes was asleep.
    followThree();
    hear(NOON, NOON);
    clock.millis();
    wallMillis += DAY;

    hear(NOON + DAY, NOON);

    assertThat(clock.millis()).isEqualTo(NOON + DAY);
  }

  @Test
  void logTimeThatIsADayAheadRunsOnAndNeverGoesBack() {
    followThree();
    hear(NOON, NOON);

    clock.reached(NOON + DAY);
    long before = clock.millis();
    pass(20 * SECOND);

    assertThat(before).isEqualTo(NOON + DAY);
    assertThat(clock.millis() - before).isBetween(19 * SECOND, 20 * SECOND);
  }

  @Test
  void wrongLocalTimeIsDiscardedOncePeersReportTheirClocks() {
    followThree();
    clock.reached(NOON - DAY); // The last entry on disk is of yesterday.
    wallMillis = NOON + DAY;
    assertThat(clock.millis()).isEqualTo(NOON + DAY);

    hear(NOON, NOON);

    assertThat(clock.millis()).isEqualTo(NOON);
  }

  @Test
  void localClockIsTrustedIfPeersReportNoClocks() { // Of an older version.
    followThree();
    clock.reached(NOON - DAY);

    assertThat(clock.millis()).isEqualTo(NOON);
    wallMillis += DAY;
    assertThat(clock.millis()).isEqualTo(NOON + DAY);
    clock.reached(NOON + DAY); // An entry was stamped with it.
    wallMillis -= DAY;
    pass(20 * SECOND);
    assertThat(clock.millis()).isBetween(NOON + DAY + 19 * SECOND, NOON + DAY + 20 * SECOND);
  }

  @Test
  void briefWrongDateOfAllClocksChangesNothing() {
    jumpAllClocks();
    pass(4 * SECOND);
    assertThat(clock.millis()).isEqualTo(NOON + 4 * SECOND);
    assertThat(clock.heldJumpMillis()).isEqualTo(YEAR);
    assertThat(clock.cappedWallTime().toEpochMilli()).isEqualTo(NOON + 4 * SECOND);

    wallMillis -= YEAR;
    passHearing(600);

    assertThat(clock.millis()).isEqualTo(NOON + 604 * SECOND);
    assertThat(clock.tryConfirmJump()).isFalse();
  }

  @Test
  void jumpIsFollowedAfterFiveMinutes() {
    jumpAllClocks();

    passHearing(299);
    assertThat(clock.millis()).isEqualTo(wallMillis - YEAR);
    passHearing(1);

    assertThat(clock.millis()).isEqualTo(wallMillis);
  }

  @Test
  void furtherJumpWaitsItsOwnFiveMinutes() {
    jumpAllClocks();
    passHearing(299);

    wallMillis += YEAR;
    passHearing(299);

    assertThat(clock.heldJumpMillis()).isEqualTo(2 * YEAR);
  }

  @Test
  void suspendedSingleNodeHoldsEachJumpAndThenFollowsIt() {
    clock.follow(Set.of(SELF));
    clock.millis();

    for (int i = 0; i < 2; i++) {
      wallMillis += 3 * DAY;
      assertThat(clock.millis()).isEqualTo(wallMillis - 3 * DAY);
      pass(300 * SECOND);
      assertThat(clock.millis()).isEqualTo(wallMillis);
    }
  }

  @Test
  void confirmedJumpIsFollowedAtOnce() {
    jumpAllClocks();

    assertThat(clock.tryConfirmJump()).isTrue();

    assertThat(clock.establishedMillis()).isEqualTo(NOON + YEAR);
  }

  @Test
  void holdEndsWhenAPeerHasFollowed() {
    jumpAllClocks();

    clock.heardLogTime(NOON + YEAR);

    assertThat(clock.millis()).isEqualTo(NOON + YEAR);
  }

  @Test
  void restartedNodeJoinsTheHoldOfItsPeers() {
    followThree();
    clock.reached(NOON - 30 * DAY);
    wallMillis += YEAR;
    assertThat(clock.establishedMillis()).isZero();

    clock.heardLogTime(NOON);
    assertThat(clock.millis()).as("before it knows a majority").isEqualTo(NOON);
    hear(wallMillis, wallMillis);

    assertThat(clock.millis()).isEqualTo(NOON);
  }

  @Test
  void clusterThatWasOffForAMonthFollowsItsClocksAtOnce() {
    followThree();
    clock.reached(NOON - 30 * DAY);

    clock.heardLogTime(0);
    hear(NOON, NOON);

    assertThat(clock.millis()).isEqualTo(NOON);
  }

  @Test
  void lastClocksOfSilentPeersDoNotMakeAJumpLast() {
    jumpAllClocks();

    wallMillis -= YEAR;
    pass(600 * SECOND);

    assertThat(clock.millis()).isEqualTo(wallMillis);
  }

  @Test
  void wakingMachineFollowsItsClockAtOnce() {
    clock.follow(Set.of(SELF));
    clock.refresh();

    suspend(2 * DAY);

    assertThat(clock.millis()).isEqualTo(NOON + 2 * DAY);
    assertThat(clock.heldJumpMillis()).isZero();
  }

  @Test
  void wakingNodeStillNeedsTheClocksOfAMajority() {
    followThree();
    passHearing(1);

    suspend(2 * DAY);
    clock.refresh();
    assertThat(clock.millis()).isEqualTo(NOON + SECOND);

    clock.heard(SECOND_NODE, wallMillis);
    assertThat(clock.millis()).isEqualTo(wallMillis);
  }

  @Test
  void suspendExplainsNoLaterOrLargerJump() {
    clock.follow(Set.of(SELF));
    clock.refresh();
    suspend(30 * DAY);
    clock.refresh();

    suspend(2 * DAY);
    wallMillis += 2 * DAY;

    assertThat(clock.heldJumpMillis()).isEqualTo(4 * DAY);
  }

  @Test
  void nodeAloneHoldsAJumpOnlyAfterItsFirstTenMinutes() {
    clock.follow(Set.of(SELF));
    clock.setAlone(true);
    clock.refresh();

    pass(599 * SECOND);
    wallMillis += 30 * DAY;
    assertThat(clock.millis()).isEqualTo(wallMillis);

    pass(SECOND);
    wallMillis += 30 * DAY;
    assertThat(clock.heldJumpMillis()).isEqualTo(30 * DAY);
  }

  private void suspend(long millis) {
    suspendedMillis += millis;
    wallMillis += millis;
  }

  private void jumpAllClocks() {
    followThree();
    hear(NOON, NOON);
    clock.millis();
    wallMillis += YEAR;
    hear(wallMillis, wallMillis);
    assertThat(clock.millis()).isEqualTo(NOON);
  }

  private void passHearing(int seconds) {
    for (int i = 0; i < seconds; i++) {
      pass(SECOND);
      hear(wallMillis, wallMillis);
      clock.refresh();
    }
  }

  private void followThree() {
    clock.follow(Set.of(SELF, SECOND_NODE, THIRD_NODE));
  }

  private void hear(long ofSecondMillis, long ofThirdMillis) {
    clock.heard(SECOND_NODE, ofSecondMillis);
    clock.heard(THIRD_NODE, ofThirdMillis);
  }

  private void pass(long millis) {
    nanos += millis * 1_000_000;
    wallMillis += millis;
  }

  private final class Machine implements NodeClock {
    @Override
    public long monotonicNanos() {
      return nanos;
    }

    @Override
    public long wallMillis() {
      return wallMillis;
    }

    @Override
    public long suspendedMillis() {
      return suspendedMillis;
    }
  }
}
