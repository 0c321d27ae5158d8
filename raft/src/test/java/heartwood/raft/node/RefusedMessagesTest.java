package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.message.Message;
import heartwood.raft.message.NodeId;
import heartwood.testsupport.LogLines;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

class RefusedMessagesTest {
  @AutoClose private final LogLines lines = new LogLines(RefusedMessages.class);
  private final NodeRig rig = new NodeRig(3).withLogTerms(1).start();
  private final RefusedMessages refused = new RefusedMessages(rig.node().core());

  @Test
  void aThousandInvalidMessagesAreLoggedOnce() {
    refuse(1000);

    assertThat(texts())
        .containsExactly(
            "invalid message dropped from=n2"
                + " reason=\"the commit index is beyond the entries of this node\""
                + " received=\"Heartbeat term=1, leaderCommit=9, round=0\""
                + " droppedSinceLastWarning=0");
    assertThat(refused.count()).isEqualTo(1000);
  }

  @Test
  void theNextWarningCountsTheMessagesInBetween() {
    refuse(1000);
    for (int i = 0; i < 1000; i++) {
      refused.tick(1);
    }
    refuse(1);

    assertThat(texts()).hasSize(2);
    assertThat(texts().get(1)).endsWith("droppedSinceLastWarning=999");
  }

  @Test
  void aPlausibleMessageIsNotDropped() {
    Message plausible = new Message.Heartbeat(1, 1, 0);

    assertThat(refused.refuses(new NodeId(2), plausible)).isFalse();
    assertThat(refused.count()).isZero();
    assertThat(texts()).isEmpty();
  }

  private void refuse(int count) {
    for (int i = 0; i < count; i++) {
      assertThat(refused.refuses(new NodeId(2), new Message.Heartbeat(1, 9, 0))).isTrue();
    }
  }

  private List<String> texts() {
    return lines.all();
  }
}
