package heartwood.engine.pubsub;

import static heartwood.server.dispatch.Listener.encode;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Each client must get the bytes that a server with one thread and no queues would send it, while
 * the event loop falls behind and sockets fill up.
 */
class BroadcastModelTest {
  private static final int STEPS = 500;
  private static final int CLIENT_COUNT = 12;
  private static final List<String> CHANNELS = List.of("a1", "a2", "b1", "__keyspace@0__:k");

  /** No two match one channel, because the order of patterns is undefined. */
  private static final List<String> PATTERNS = List.of("a*", "b*", "__key*");

  private final DispatchRig rig = Listener.leader();
  private final ScriptedClient publisher = rig.proxiedClient();
  private final List<Subscriber> subscribers = new ArrayList<>();

  private final class Subscriber {
    final Listener connection = new Listener(rig);
    final Set<String> names = new HashSet<>();
    final StringBuilder expected = new StringBuilder();
    final char pushType;

    Subscriber(Random random) {
      pushType = random.nextBoolean() ? '>' : '*';
      connection.after("HELLO", pushType == '>' ? "3" : "2");
      connection.writeNanos = random.nextInt(2_000_000);
    }

    void toggle(String name) {
      boolean isAdded = names.add(name) || !names.remove(name);
      String command = (name.endsWith("*") ? "p" : "") + (isAdded ? "subscribe" : "unsubscribe");
      connection.send(command, name);
      expected.append(pushType).append(3).append(encode('*', command, name).substring(2));
      expected.append(':').append(names.size()).append("\r\n");
    }

    void ping() {
      connection.send("PING");
      expected.append(pushType == '*' && !names.isEmpty() ? encode('*', "pong", "") : "+PONG\r\n");
    }

    void expect(String channel, String payload) {
      if (names.contains(channel)) {
        expected.append(encode(pushType, "message", channel, payload));
      }
      for (String pattern : PATTERNS) {
        if (names.contains(pattern) && channel.startsWith(pattern.replace("*", ""))) {
          expected.append(encode(pushType, "pmessage", pattern, channel, payload));
        }
      }
    }
  }

  static LongStream seeds() {
    return LongStream.range(0, Sizes.of("broadcast.seeds", 4, 20))
        .map(offset -> Seeds.of("broadcast.seed") + offset);
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void clientsGetAllPushesAndRepliesInOrder(long seed) {
    Random random = new Random(seed);
    rig.engine.exchange().pace().limitTo(seed % 2 == 0 ? 20_000 : 8 << 20);
    for (int i = 0; i < CLIENT_COUNT; i++) {
      subscribers.add(new Subscriber(random));
    }

    for (int i = 0; i < STEPS; i++) {
      step(random);
    }
    subscribers.forEach(each -> each.connection.socket.setWindow(Long.MAX_VALUE));
    rig.drainLoop();

    for (Subscriber each : subscribers) {
      assertThat(each.connection.heard.compareTo(each.expected)).as("all bytes arrive").isZero();
    }
    assertThat(rig.pushMemory.bytes()).isZero();
    rig.engine.exchange().pace().limitTo(1);
    assertThat(rig.engine.exchange().pace().isOpen()).as("no message still counts").isTrue();
  }

  private void step(Random random) {
    int position = random.nextInt(CLIENT_COUNT);
    Subscriber subscriber = subscribers.get(position);
    switch (random.nextInt(12)) {
      case 0, 1 -> subscriber.toggle(pick(CHANNELS, random));
      case 2 -> subscriber.toggle(pick(PATTERNS, random));
      case 3 -> subscriber.ping();
      case 4, 5 -> subscriber.connection.socket.setWindow(random.nextInt(1 << random.nextInt(20)));
      case 6 -> rig.endPause();
      case 7 -> maybeReconnect(position, random);
      default -> publish(random);
    }
    rig.settle();
  }

  private void maybeReconnect(int position, Random random) {
    if (random.nextInt(4) == 0) {
      Subscriber leaving = subscribers.set(position, new Subscriber(random));
      leaving.connection.socket.close();
      assertThat(leaving.expected.indexOf(leaving.connection.heard.toString())).isZero();
    }
  }

  /** Sends a pipeline or a transaction, and waits for its replies. */
  private void publish(Random random) {
    boolean isInMulti = random.nextBoolean();
    List<String> commands = new ArrayList<>(isInMulti ? List.of("MULTI") : List.of());
    for (int i = random.nextInt(6); i >= 0; i--) {
      String channel = pick(CHANNELS, random);
      boolean isWrite = channel.startsWith("__key");
      int length = random.nextInt(1 << random.nextInt(random.nextInt(20) == 0 ? 19 : 12));
      String payload = isWrite ? "set" : random.nextInt() + "x".repeat(length);
      commands.add(isWrite ? "SET k v" : "PUBLISH " + channel + " " + payload);
      subscribers.forEach(each -> each.expect(channel, payload));
    }
    commands.addAll(isInMulti ? List.of("EXEC") : List.of());
    publisher.heard.clear();
    publisher.run(commands.toArray(String[]::new));
    for (int i = 0; i < 10_000 && publisher.heard.size() < commands.size(); i++) {
      rig.endPause();
    }
    assertThat(publisher.heard).hasSameSizeAs(commands).noneMatch(each -> each.startsWith("-"));
  }

  private static String pick(List<String> names, Random random) {
    return names.get(random.nextInt(names.size()));
  }
}
