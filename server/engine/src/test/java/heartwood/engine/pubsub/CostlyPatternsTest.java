package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.limit.KeptMemory;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Matching for subscribers runs on the apply thread, so its steps have a limit. */
class CostlyPatternsTest {
  private static final String CHANNEL = "a".repeat(60_000);
  private static final String SUFFIX = "*" + "a".repeat(30_000) + "b";

  private final MessageExchange exchange =
      new MessageExchange(() -> 1, new KeptMemory(Long.MAX_VALUE), () -> false, () -> 0);
  private final List<String> events = new ArrayList<>();

  @Test
  void onlyTheSubscriberOfACostlyPatternIsDisconnected() {
    subscribe("costly", ChannelKind.PATTERN, SUFFIX + "*");
    subscribe("suffix", ChannelKind.PATTERN, SUFFIX);
    subscribe("infix", ChannelKind.PATTERN, "*aaaaaaaab*");

    SubscriberCounts counts = ask(PubSubRequest.Kind.PUBLISH, CHANNEL + "b", "hello");

    assertThat(counts.of(new byte[0])).isEqualTo(2);
    assertThat(events).containsExactlyInAnyOrder("costly lost", "suffix got", "infix got");
  }

  @Test
  void listingChannelsGivesUpOnACostlyPattern() {
    subscribe("client", ChannelKind.CHANNEL, CHANNEL);

    assertThat(ask(PubSubRequest.Kind.CHANNELS, SUFFIX).counts()).isEmpty();
    assertThat(ask(PubSubRequest.Kind.CHANNELS, SUFFIX + "*").isGivenUp()).isTrue();
  }

  private void subscribe(String who, ChannelKind kind, String name) {
    Subscriptions client = new Subscriptions();
    client.receiver(push -> events.add(who + " got"));
    client.lossListener(() -> events.add(who + " lost"));
    exchange.registry().subscribe(client, kind, name.getBytes(UTF_8));
  }

  private SubscriberCounts ask(PubSubRequest.Kind kind, String... words) {
    SubscriberCounts sum = new SubscriberCounts();
    List<byte[]> bytes = Stream.of(words).map(word -> word.getBytes(UTF_8)).toList();
    exchange.broadcast(new PubSubRequest(kind, null, bytes), 0, sum::addAll);
    return sum;
  }
}
