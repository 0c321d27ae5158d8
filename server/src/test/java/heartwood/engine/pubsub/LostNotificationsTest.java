package heartwood.engine.pubsub;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.DataServer;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.NotificationFlags;
import heartwood.engine.keyspace.event.NotificationClass;
import heartwood.engine.keyspace.limit.KeptMemory;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.api.Test;

/** One command can cause more keyspace notifications than fit into memory. */
class LostNotificationsTest {
  private final MessageExchange exchange =
      new MessageExchange(() -> 1, new KeptMemory(Long.MAX_VALUE), () -> false, () -> 0);
  private final List<String> disconnected = new ArrayList<>();

  @Test
  void onlyTheClientsThatMayHaveMissedNotificationsAreDisconnected() {
    subscribe(ChannelKind.CHANNEL, "__keyevent@0__:set", "news", "__k", "*");
    subscribe(ChannelKind.PATTERN, "__keyspace@*", "?*", "news.*");
    DataServer server = new DataServer();
    Keyspace keyspace = server.keyspace;
    keyspace
        .events()
        .listener(new NotificationPublisher(exchange, () -> 1, NotificationFlags.NONE));
    keyspace.events().want(EnumSet.allOf(NotificationClass.class));
    byte[] key = new byte[1 << 20];

    server.lifecycle.begin(server.store.write(++server.revision), server.context());
    for (long bytes = 0; bytes < Runtime.getRuntime().maxMemory(); bytes += key.length) {
      keyspace.events().ofKey(NotificationClass.STRING, "set", key);
    }
    server.lifecycle.commit();

    assertThat(disconnected).containsExactlyInAnyOrder("__keyevent@0__:set", "__keyspace@*", "?*");
  }

  private void subscribe(ChannelKind kind, String... names) {
    for (String name : names) {
      Subscriptions client = new Subscriptions();
      client.lossListener(() -> disconnected.add(name));
      exchange.registry().subscribe(client, kind, name.getBytes(UTF_8));
    }
  }
}
