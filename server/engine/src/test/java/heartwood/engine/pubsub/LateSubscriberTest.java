package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.KeptMemory;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A follower delivers a message some time after it has counted the subscribers. */
class LateSubscriberTest {
  private static final byte[] NAME = "news".getBytes(UTF_8);

  private final MessageExchange follower =
      new MessageExchange(() -> 0, new KeptMemory(Long.MAX_VALUE), () -> false, () -> 0);

  @ParameterizedTest
  @EnumSource(ChannelKind.class)
  void subscriberGetsNoMessageFromBeforeItsSubscription(ChannelKind kind) {
    List<String> early = subscribe(kind);
    publish(kind, 1, "before");
    List<String> late = subscribe(kind);
    publish(kind, 2, "after");

    follower.advanceTo(1);

    assertThat(early).containsExactly("before", "after");
    assertThat(late).containsExactly("after");
  }

  /** Returns the messages that the new subscriber gets. */
  private List<String> subscribe(ChannelKind kind) {
    List<String> messages = new ArrayList<>();
    Subscriptions client = new Subscriptions();
    client.receiver(push -> messages.add(new String(push.message().payload(), UTF_8)));
    follower.registry().subscribe(client, kind, NAME);
    return messages;
  }

  private void publish(ChannelKind kind, long number, String payload) {
    follower.answer(
        new PubSubRequest(
            kind == ChannelKind.SHARD ? PubSubRequest.Kind.SPUBLISH : PubSubRequest.Kind.PUBLISH,
            new PubSubRequest.Place(1, number, 1),
            List.of(NAME, payload.getBytes(UTF_8))));
  }
}
