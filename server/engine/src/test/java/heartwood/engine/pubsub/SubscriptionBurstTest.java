package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** More changes than the reporter queues must not make the log rewrite all counts. */
class SubscriptionBurstTest {
  private final SubscriberRegistry registry = new SubscriberRegistry();
  private final SubscriberReporter reporter = new SubscriberReporter(1, registry, () -> {});

  @Test
  void reportAfterABurstHasOnlyTheCountsThatChanged() {
    subscribe("kept", 100);
    Subscriptions leaving = subscribe("left", 1);
    reporter.next(false, false);

    registry.leave(subscribe("burst", 5000));
    registry.leave(leaving);
    subscribe("kept", 1);
    subscribe("new", 1);

    assertThat(requireNonNull(reporter.next(false, false)).counts())
        .extracting(count -> new String(count.name(), US_ASCII) + "=" + count.subscribers())
        .containsExactlyInAnyOrder("left0=0", "kept0=2", "new0=1");
  }

  private Subscriptions subscribe(String prefix, int count) {
    Subscriptions client = new Subscriptions();
    for (int i = 0; i < count; i++) {
      registry.subscribe(client, ChannelKind.CHANNEL, (prefix + i).getBytes(US_ASCII));
    }
    return client;
  }
}
