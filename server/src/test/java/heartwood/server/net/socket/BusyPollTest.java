package heartwood.server.net.socket;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class BusyPollTest {
  private static final long POLL_MICROS = 200;

  private long micros;
  private long absentMicros = 10;
  private int looks;
  private BusyPoll poll = pollFor(POLL_MICROS);

  @Test
  void busyLoopPollsForTheConfiguredTimeAndThenSleeps() {
    becomeBusy();

    assertThat(looksOfAWaitAfter(50)).isEqualTo(POLL_MICROS / absentMicros);
  }

  @Test
  void workEndsThePolling() {
    becomeBusy();

    assertThat(poll.poll(() -> ++looks == 3)).isTrue();
    assertThat(looks).isEqualTo(3);
  }

  @Test
  void aLoopThatOnlyTicksNeverPolls() {
    becomeBusy();
    for (int i = 0; i < 100; i++) {
      assertThat(looksOfAWaitAfter(10_000)).isZero();
    }
  }

  @Test
  void aLoopWithManyClientsDoesNotPoll() {
    becomeBusy();
    poll.onEvents(20);

    assertThat(looksOfAWaitAfter(50)).isZero();
  }

  @Test
  void pollingPausesWhenAnotherThreadNeedsTheCpu() {
    becomeBusy();
    absentMicros = 3000;
    assertThat(looksOfAWaitAfter(50)).isOne();
    absentMicros = 10;

    for (int i = 0; i < 100; i++) {
      assertThat(looksOfAWaitAfter(50)).isZero();
    }
    looksOfAWaitAfter(1_000_000);
    becomeBusy();
    assertThat(looksOfAWaitAfter(50)).isPositive();
  }

  @Test
  void zeroTurnsPollingOff() {
    poll = pollFor(0);
    becomeBusy();

    assertThat(looksOfAWaitAfter(0)).isZero();
  }

  private BusyPoll pollFor(long pollMicros) {
    return new BusyPoll(1000 * pollMicros, () -> 1000 * micros, () -> micros += absentMicros);
  }

  private void becomeBusy() {
    for (int i = 1; i < BusyPoll.BUSY_WAITS; i++) {
      assertThat(looksOfAWaitAfter(50)).isZero();
    }
  }

  private int looksOfAWaitAfter(long workMicros) {
    micros += workMicros;
    looks = 0;
    assertThat(poll.poll(() -> ++looks < 0)).isFalse();
    return looks;
  }
}
