package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.NodeId;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class CommandEngineTest {
  @Test
  void leaderDoesNotUseAClockThatIsADayAheadOfItsPeers() {
    DispatchRig rig = new DispatchRig().lead();
    long stamp = rig.state.stampMillis();
    rig.engine.logClock().heard(new NodeId(2), rig.clockMillis);
    rig.engine.logClock().heard(new NodeId(3), rig.clockMillis);

    rig.clockMillis += TimeUnit.DAYS.toMillis(1);
    rig.client().run("SET foo 1");

    assertThat(rig.state.stampMillis()).isBetween(stamp, stamp + 1000);
  }

  @Test
  void aNewLeaderSetsLogTimeWithItsFirstEntry() {
    DispatchRig rig = new DispatchRig();
    rig.clockMillis += 5000;
    long before = rig.state.stampMillis();

    rig.lead();

    assertThat(rig.state.stampMillis()).isGreaterThan(before).isEqualTo(rig.clockMillis);
  }
}
