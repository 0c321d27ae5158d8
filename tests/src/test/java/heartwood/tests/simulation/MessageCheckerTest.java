package heartwood.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * A PUBLISH that gets the last reply of a run. Each node has one subscriber. There are two nodes,
 * because the end of a run may break one of three.
 */
class MessageCheckerTest {
  private static final String TOKEN = "77";
  private static final String PUBLISH = "PUBLISH " + MessageChecker.CHANNEL + " " + TOKEN;

  private final List<String> replies = new ArrayList<>();

  @Test
  void runWaitsForAMessageThatIsCountedButNotYetDelivered() { // Node seed 1798578090.
    Zones.run(2, 0, zones -> publishLast(zones, 2));

    assertThat(replies).endsWith(":2");
  }

  @Test
  void countedSubscriberThatNeverGetsTheMessageFailsTheRun() {
    assertThatThrownBy(() -> Zones.run(2, 0, zones -> publishLast(zones, 3)))
        .hasMessageStartingWith("lost message: 77 is counted 3 times, and reaches 2");
  }

  /** The follower counts the message at once, but its slow apply thread delivers it later. */
  private void publishLast(Zones zones, long reportedCount) {
    KeyspaceWorkload workload = (KeyspaceWorkload) zones.simulation.workload();
    SharedRequest request =
        new SharedRequest("PUBLISH", List.of(PUBLISH), TOKEN, null, (reply, point) -> true);
    workload.messages().onSent(request, 1);
    zones.follower().threads().apply().holdWhile(waitedMicros -> waitedMicros < 100_000);
    zones
        .connect(zones.leader())
        .send(
            "BLPOP none 3;" + PUBLISH,
            all -> {
              replies.addAll(all);
              workload.messages().onCounted(request, reportedCount, 0);
            });
  }
}
