package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class SubscriptionsTest {
  @ParameterizedTest
  @EnumSource(ChannelKind.class)
  void clientThatNeverSubscribedMayUnsubscribe(ChannelKind kind) {
    Subscriptions client = new Subscriptions();

    boolean wasSubscribed = client.remove(kind, UTF_8.encode("news"));

    assertThat(wasSubscribed).isFalse();
    assertThat(client.toldCount(kind)).isZero();
  }
}
