package heartwood.raft.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.raft.log.LogStore;
import heartwood.raft.message.Message.Heartbeat;
import heartwood.raft.message.Message.TermWanted;
import heartwood.testsupport.Proxies;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A heartbeat shows that the log lacks entries which the node has acknowledged. */
class RevealedLossTest {
  @ParameterizedTest
  @CsvSource({"2, 4, true", "5, 4, true", "5, 3, false", "9000000000000000000, 4, false"})
  void lossIsNoticedEvenIfTheTermWasLostToo(long term, long commitIndex, boolean isLoss) {
    NodeRig rig = new NodeRig(3).withLogTerms(1, 2, 2);
    rig.store = Proxies.answering(LogStore.class, rig.log, "tryMarkSuspect", () -> true);
    rig.start();

    rig.receive(2, new Heartbeat(term, commitIndex, 1));
    NodeRig.runAll(rig.logWork);

    assertThat(rig.node().core().isSuspect()).isEqualTo(isLoss);
    assertThat(rig.sent.contains(new TermWanted(term))).isEqualTo(isLoss);
  }
}
