package heartwood.engine.pubsub;

import static heartwood.server.dispatch.Listener.encode;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.Listener;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.net.connection.TrafficCounters;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A push is stored once for all its clients, and only a client that does not read loses any. */
class BroadcastTest {
  private static final String MEGABYTE = "x".repeat(1 << 20);
  private static final long SLOW_WRITE_NANOS = 1_000_000_000L / 40;

  private final DispatchRig rig = Listener.leader();
  private final ScriptedClient publisher = rig.proxiedClient();
  private final TrafficCounters counters = rig.connections.statistics();

  @AfterEach
  void allMemoryIsFreedWithItsClients() {
    rig.connections.forEach(client -> client.close());
    rig.drainLoop();

    assertThat(rig.pushMemory.bytes()).isZero();
  }

  @ParameterizedTest
  @CsvSource({
    "SUBSCRIBE, PUBLISH, false",
    "SUBSCRIBE, PUBLISH, true",
    "PSUBSCRIBE, PUBLISH, false",
    "SSUBSCRIBE, SPUBLISH, false"
  })
  @Tag("long")
  void aLargeMessageReachesManySubscribers(String subscribe, String publish, boolean isInMulti) {
    List<Listener> subscribers = listeners(50, subscribe, "news");

    if (isInMulti) {
      publisher.send("MULTI").sendWords(publish, "news", MEGABYTE).send("EXEC");
    } else {
      publisher.sendWords(publish, "news", MEGABYTE);
    }
    rig.drainLoop();

    for (Listener each : subscribers) {
      assertThat(each.heard.toString().endsWith("news\r\n$1048576\r\n" + MEGABYTE + "\r\n"))
          .as("the message has arrived")
          .isTrue();
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aLargeInvalidationReachesManyClients(boolean isRedirected) {
    List<Listener> clients = Stream.generate(() -> tracker(isRedirected)).limit(120).toList();
    List<String> keys = IntStream.range(0, 5000).mapToObj(i -> "key:" + i).sorted().toList();

    publisher.run("MSET " + String.join(" 1 ", keys) + " 1");
    rig.drainLoop();

    String head =
        isRedirected
            ? "*3\r\n$7\r\nmessage\r\n$20\r\n__redis__:invalidate\r\n"
            : ">2\r\n$10\r\ninvalidate\r\n";
    String expected = head + encode('*', keys.toArray(String[]::new));
    assertThat(clients).allMatch(each -> expected.contentEquals(each.heard));
  }

  @Test
  @Tag("long")
  void aMessageCountsOnceForAllProtocolsAndPatterns() {
    List<Listener> subscribers =
        IntStream.range(1, 40)
            .mapToObj(
                i ->
                    new Listener(rig)
                        .after("HELLO", Integer.toString(2 + i % 2))
                        .after("PSUBSCRIBE", "n" + "*".repeat(i)))
            .toList();
    subscribers.forEach(each -> each.socket.setWindow(0));

    publisher.runWords("PUBLISH", "news", MEGABYTE.repeat(4));

    // Each full socket keeps one chunk too, and these get smaller.
    assertThat(rig.pushMemory.bytes()).isBetween(4L << 20, 6L << 20);
    subscribers.forEach(each -> each.socket.setWindow(Long.MAX_VALUE));
    rig.drainLoop();
    assertThat(subscribers).allMatch(each -> each.heard.length() > 4 << 20);
    assertThat(rig.pushMemory.bytes()).isZero();
  }

  @Test
  void aSubscriberThatNeverReadsIsDisconnectedAndSlowsNoPublisher() {
    publisher.runWords("CONFIG", "SET", "client-output-buffer-limit", "pubsub 8mb 0 0");
    Listener deaf = listeners(1, "SUBSCRIBE", "news").get(0);
    Listener reader = listeners(1, "SUBSCRIBE", "news").get(0);
    deaf.socket.setWindow(0);

    for (int i = 0; i < 10; i++) {
      assertThat(publisher.runWords("PUBLISH", "news", MEGABYTE).lastHeard())
          .isEqualTo(i < 8 ? ":2" : ":1");
    }

    assertThat(reader.heard.length()).isGreaterThan(10 << 20);
    assertThat(counters.disconnectionsByOutputLimit.sum()).isEqualTo(1);
    assertThat(rig.engine.exchange().pace().delayedCount()).isZero();
  }

  @Test
  void atTheNodesLimitTheSubscriberThatIsFurthestBehindGoesFirst() {
    Listener furthest = listeners(1, "SUBSCRIBE", "old").get(0);
    Listener behind = listeners(1, "SUBSCRIBE", "new").get(0);
    List.of(furthest, behind).forEach(each -> each.socket.setWindow(0));

    for (int i = 0; i < 18; i++) {
      publisher.runWords("PUBLISH", i < 12 ? "old" : "new", MEGABYTE);
    }

    assertThat(furthest.socket.isOpen()).isFalse();
    assertThat(behind.socket.isOpen()).isTrue();
    assertThat(counters.disconnectionsByPushLimit.sum()).isEqualTo(1);
  }

  @Test
  void aWriteThatPublishesMoreThanTheLimitRunsAndItsSubscribersLearnOfTheLoss() {
    Listener subscriber = listeners(1, "SUBSCRIBE", "news").get(0);
    String script = "for i = 1, 30 do redis.call('PUBLISH', 'news', ARGV[1]) end return 1";

    publisher.runWords("EVAL", script, "0", MEGABYTE);

    assertThat(publisher.heard).containsExactly(":1");
    assertThat(subscriber.socket.isOpen()).isFalse();
    assertThat(counters.disconnectionsByPushLimit.sum()).isEqualTo(1);
  }

  @Test
  void aLongRoundPausesAndLaterMessagesShareOneWrite() {
    List<Listener> subscribers = listeners(10, "SUBSCRIBE", "news");
    subscribers.forEach(each -> each.writeNanos = SLOW_WRITE_NANOS);
    Listener last = subscribers.get(9);

    for (int i = 0; i < 5; i++) {
      assertThat(publisher.ask("PUBLISH news hello")).isEqualTo(":10");
    }
    assertThat(last.heard).isEmpty();
    rig.drainLoop();

    assertThat(last.heard).hasToString(encode('*', "message", "news", "hello").repeat(5));
    assertThat(last.writeCount).isEqualTo(1);
  }

  @Test
  void aCachingClientSeesItsOwnWriteWhileTheLoopIsBehind() {
    List<Listener> clients = Stream.generate(() -> tracker(false)).limit(10).toList();
    clients.forEach(each -> each.writeNanos = SLOW_WRITE_NANOS);
    Listener writer = clients.get(9);

    writer.send("SET", "key:1", "new");
    rig.settle();

    assertThat(clients.get(8).heard).isEmpty();
    assertThat(writer.heard).contains("+OK", "key:1");
    assertThat(writer.writeCount).isEqualTo(1);
  }

  @Test
  void repliesBehindUnreadMessagesStopTheClientsCommandsUntilItReads() {
    Listener client = listeners(1, "SUBSCRIBE", "news").get(0);
    client.socket.setWindow(0);
    publisher.runWords("PUBLISH", "news", MEGABYTE);

    for (int i = 0; i < 3; i++) {
      client.send("PING", MEGABYTE);
    }
    client.send("UNSUBSCRIBE");
    assertThat(publisher.run("PUBSUB NUMSUB news").lastHeard()).endsWith(":1");
    client.socket.setWindow(Long.MAX_VALUE);
    rig.drainLoop();

    assertThat(client.heard.toString().replace(MEGABYTE, "-").replace("1048576", "1"))
        .isEqualTo(
            encode('*', "message", "news", "-")
                + encode('*', "pong", "-").repeat(3)
                + "*3\r\n$11\r\nunsubscribe\r\n$4\r\nnews\r\n:0\r\n");
  }

  private List<Listener> listeners(int count, String... command) {
    return Stream.generate(() -> new Listener(rig).after(command)).limit(count).toList();
  }

  /** Returns the client that gets the invalidations of all keys. */
  private Listener tracker(boolean isRedirected) {
    Listener target = new Listener(rig);
    if (!isRedirected) {
      return target.after("HELLO", "3").track(0);
    }
    new Listener(rig).track(target.id());
    return target.after("SUBSCRIBE", "__redis__:invalidate");
  }
}
