package heartwood.server.replication;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.pubsub.SubscriberReport;
import heartwood.engine.pubsub.SubscriberTable;
import heartwood.engine.version.Feature;
import java.util.List;
import org.junit.jupiter.api.Test;

class RestoredSubscribersTest {
  @Test
  void newIncarnationBeginsWithoutSubscribers() {
    Replica replica = new Replica();
    int version = Feature.SCRIPTS_SEE_SUBSCRIBERS.since();
    SubscriberReport report =
        new SubscriberReport(
            2, true, 0, List.of(new SubscriberReport.Count(1, 1, new byte[] {'c'})));
    replica.follow(
        new EntryProposal(EntryFormat.subscribers(report.encode(), version, 1000, 1), entry -> {}));
    assertThat(SubscriberTable.nodes(replica.store.read())).containsExactly(2);

    replica.apply(EntryFormat.newIncarnation(2000, 1), null);

    assertThat(SubscriberTable.nodes(replica.store.read())).isEmpty();
  }
}
