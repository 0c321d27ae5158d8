package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.ClientPause.Mode;
import heartwood.engine.tracking.TrackingOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** For how long the engine and an event loop let their node sleep. */
class IdleTicksTest {
  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient client = rig.client();

  @ParameterizedTest
  @ValueSource(
      strings = {"BLPOP q 5.555", "WAIT 9 5555", "XREAD BLOCK 5555 STREAMS __changes__:* $"})
  void blockedClientCostsFewTicksAndTimesOutInTheSameTick(String command) {
    client.send(command);
    long beganMillis = rig.clockMillis;

    int tickCount = 0;
    for (; client.heard.isEmpty() && tickCount < 1000; tickCount++) {
      sleepAndTick();
    }

    assertThat(rig.clockMillis - beganMillis).isEqualTo(5560);
    assertThat(tickCount).isLessThan(15);
  }

  @Test
  void readerOfTheFeedPreventsSleepUntilItsTimeoutIsKnown() {
    sleepAndTick();
    rig.isApplyStuck = true;
    client.send("XREAD BLOCK 50 STREAMS __changes__:* $");
    rig.settle();

    assertThat(rig.engine.idleTicks()).isZero();
  }

  @Test
  void leaderLooksForSweepsTenTimesASecondOnlyNearAnExpiry() {
    client.send("SET k v PX 5555");
    long expiryMillis = rig.clockMillis + 5555;
    int longest = 0;
    int last = 0;

    while (rig.clockMillis <= expiryMillis) {
      last = sleepAndTick();
      longest = Math.max(longest, last);
    }

    assertThat(longest).isEqualTo(100);
    assertThat(last).isLessThanOrEqualTo(10);
  }

  @Test
  void pausedClientKeepsItsLoopTicking() {
    rig.engine.pause().begin(Mode.WRITE, 5000);
    client.send("SET k v");
    rig.settle();

    for (int i = 0; i < 50; i++) {
      assertThat(rig.context.needsTicks()).isTrue();
      rig.elapse(100);
    }
    for (int i = 0; i < 20; i++) {
      rig.elapse(100);
    }

    assertThat(client.heard).containsExactly("+OK");
    assertThat(rig.context.needsTicks()).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "GET k, false",
    "BLPOP q 0, true",
    "XREAD BLOCK 0 STREAMS __changes__:* $, true",
    "SUBSCRIBE news, true",
    "SSUBSCRIBE news, true"
  })
  void silentClientMayStillAwaitEntries(String command, boolean awaitsEntries) {
    client.send(command);
    rig.settle();
    for (int i = 0; i < 150; i++) {
      rig.elapse(100);
    }

    assertThat(rig.context.hadUnansweredCommands() || rig.engine.hasListeners())
        .isEqualTo(awaitsEntries);
  }

  @Test
  void trackingClientAwaitsEntries() {
    client.track(TrackingOptions.Mode.READ, false);

    assertThat(rig.engine.hasListeners()).isTrue();
  }

  @Test
  void keyIsSweptHoweverTheSleepsAreInterrupted() {
    tickAfter(100);
    client.send("SET k v PX 3000");
    rig.settle();
    long written = rig.node.core().lastIndex();
    for (int second = 0; second < 6; second++) {
      for (int count : new int[] {49, 50, 1}) {
        tickAfter(count);
      }
    }
    assertThat(rig.node.core().lastIndex()).isGreaterThan(written);
  }

  private int sleepAndTick() {
    rig.settle();
    return tickAfter(rig.engine.idleTicks() + 1);
  }

  private int tickAfter(int count) {
    rig.elapse((long) count * CommandEngine.TICK_MILLIS);
    rig.engine.tick(count);
    rig.settle();
    return count;
  }
}
