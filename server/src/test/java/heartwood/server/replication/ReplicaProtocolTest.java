package heartwood.server.replication;

import static heartwood.engine.version.ClusterVersion.LATEST;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.RespVersion;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Followers know the protocol of a write's client. */
class ReplicaProtocolTest {
  private final Replica leader = new Replica();
  private final Replica follower = new Replica();

  @Test
  void aWriteThatOnlyResp3AllowsHasTheSameEffectOnAFollower() {
    leader.client("new").version = RespVersion.RESP3;
    EntryProposal entry =
        entry(
            "old JSON.SET k $ [1,2,3]",
            "old JSON.ARRPOP k FORMAT EXPAND $ 0",
            "new JSON.ARRPOP k FORMAT EXPAND $");

    leader.lead(entry);
    follower.follow(entry);

    follower.write(0, "reader JSON.GET k", "reader SET a 1");
    assertThat(follower.takeAnswers().get(0)).endsWith("[1,2]");
  }

  private EntryProposal entry(String... operations) {
    return new EntryProposal(List.of(leader.batch(operations)), 0, LATEST, 0, 42, outcome -> {});
  }
}
