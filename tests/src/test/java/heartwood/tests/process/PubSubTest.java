package heartwood.tests.process;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.ClusterLayout;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import heartwood.testsupport.Unchecked;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Messages between clients of different nodes. */
@Tag("slow")
@Tag("long")
class PubSubTest {
  private static final int NODES = 3;

  @AutoClose
  private final LocalCluster cluster = ClusterLayout.of(NODES).withOwnElections().start();

  /**
   * A new cluster has pub/sub as soon as its nodes have told each other that they know it. A node
   * that has just started gets messages once the leader has connected to it.
   */
  @BeforeEach
  void awaitPubSub() throws IOException {
    cluster.awaitVersion();
    List<RawConnection> clients = new ArrayList<>();
    try {
      for (int node = 1; node <= NODES; node++) {
        clients.add(proxy(node));
        clients.get(node - 1).call("SUBSCRIBE", "ready");
      }
      Await.until("all nodes get messages", () -> publishReady().equals("" + NODES));
    } finally {
      clients.forEach(RawConnection::close);
    }
  }

  private String publishReady() {
    return say(RawConnection.askAt(cluster.address(1).proxyPort(), "PUBLISH", "ready", "?"));
  }

  private RawConnection proxy(int node) throws IOException {
    return cluster.connect(node);
  }

  private static String say(Reply reply) {
    if (reply instanceof Reply.Array array) {
      return array.elements().stream().map(PubSubTest::say).collect(Collectors.joining(" "));
    } else if (reply instanceof Reply.Push push) {
      return ">" + push.elements().stream().map(PubSubTest::say).collect(Collectors.joining(" "));
    } else if (reply instanceof Reply.BulkString bulk) {
      return bulk.value().utf8();
    } else if (reply instanceof Reply.IntegerReply integer) {
      return String.valueOf(integer.value());
    }
    return String.valueOf(reply);
  }

  @Test
  void aMessageReachesTheSubscribersOfAllNodesAndIsCounted() throws IOException {
    List<RawConnection> clients = new ArrayList<>();
    try {
      for (int node = 1; node <= NODES; node++) {
        RawConnection client = proxy(node);
        clients.add(client);
        assertThat(say(client.call("SUBSCRIBE", "news"))).isEqualTo("subscribe news 1");
        assertThat(say(client.call("PSUBSCRIBE", "n*"))).isEqualTo("psubscribe n* 2");
      }
      for (int node = 1; node <= NODES; node++) {
        try (RawConnection publisher = proxy(node)) {
          assertThat(say(publisher.call("PUBLISH", "news", "from " + node))).isEqualTo("6");
          assertThat(say(publisher.call("PUBSUB", "NUMSUB", "news", "x"))).isEqualTo("news 3 x 0");
          assertThat(say(publisher.call("PUBSUB", "NUMPAT"))).isEqualTo("1");
          assertThat(say(publisher.call("PUBSUB", "CHANNELS"))).isEqualTo("news");
        }
        for (RawConnection client : clients) {
          assertThat(say(client.receive())).isEqualTo("message news from " + node);
          assertThat(say(client.receive())).isEqualTo("pmessage n* news from " + node);
        }
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }

  @Test
  void allNodesDeliverInOneOrderAndNeverBeforeTheData() throws IOException {
    List<RawConnection> clients = new ArrayList<>();
    int messages = 300;
    try {
      for (int node = 1; node <= NODES; node++) {
        RawConnection client = proxy(node);
        clients.add(client);
        client.call("SUBSCRIBE", "order");
      }
      List<RawConnection> publishers = new ArrayList<>();
      for (int node = 1; node <= NODES; node++) {
        RawConnection publisher = proxy(node);
        clients.add(publisher);
        publishers.add(publisher);
        for (int i = 0; i < messages; i++) {
          publisher.send("SET", "key" + node, String.valueOf(i));
          publisher.send("PUBLISH", "order", node + " " + i);
        }
      }
      for (RawConnection publisher : publishers) {
        publisher.flush();
      }
      List<List<String>> delivered = new ArrayList<>();
      for (int node = 1; node <= NODES; node++) {
        List<String> here = new ArrayList<>();
        delivered.add(here);
        try (RawConnection reader = cluster.connectRedirect(node)) {
          reader.call("READONLY");
          for (int i = 0; i < NODES * messages; i++) {
            String message = say(clients.get(node - 1).receive());
            here.add(message);
            String[] words = message.split(" ", -1);
            long seen = Long.parseLong(say(reader.call("GET", "key" + words[2])));
            assertThat(seen).isGreaterThanOrEqualTo(Long.parseLong(words[3]));
          }
        }
      }
      assertThat(delivered.get(1)).isEqualTo(delivered.get(0));
      assertThat(delivered.get(2)).isEqualTo(delivered.get(0));
      for (RawConnection publisher : publishers) {
        for (int i = 0; i < messages; i++) {
          assertThat(say(publisher.receive())).contains("OK");
          assertThat(say(publisher.receive())).isEqualTo("3");
        }
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }

  private static void awaitKeyEvents(RawConnection client) {
    Await.until(
        "key events are on",
        () -> {
          return say(client.ask("CONFIG", "GET", "notify-keyspace-events"))
              .equals("notify-keyspace-events AE");
        });
  }

  @Test
  void keyspaceNotificationsReachAllNodesAndAreNotRepeatedAfterARestart() throws IOException {
    awaitAllTelling();
    int follower = cluster.follower();
    List<RawConnection> clients = new ArrayList<>();
    try (RawConnection writer = proxy(follower)) {
      assertThat(say(writer.call("SET", "old", "1"))).contains("OK");
      assertThat(say(writer.call("CONFIG", "SET", "notify-keyspace-events", "EA"))).contains("OK");
      for (int node = 1; node <= NODES; node++) {
        RawConnection client = proxy(node);
        clients.add(client);
        awaitKeyEvents(client); // Then the node has applied all writes before it, too.
        client.call("PSUBSCRIBE", "__key*__:*");
      }
      writer.call("SET", "brief", "1", "PX", "1");
      for (RawConnection client : clients) {
        assertThat(say(client.receive())).endsWith("__keyevent@0__:set brief");
        assertThat(say(client.receive())).endsWith("__keyevent@0__:expire brief");
        assertThat(say(client.receive())).endsWith("__keyevent@0__:expired brief");
      }
    } finally {
      clients.forEach(RawConnection::close);
    }

    cluster.kill(follower);
    cluster.start(follower);

    try (RawConnection client = proxy(follower);
        RawConnection writer = proxy(follower)) {
      client.call("PSUBSCRIBE", "__key*__:*");
      assertThat(firstMessageWhile(client, () -> writer.call("SET", "new", "1")))
          .endsWith("__keyevent@0__:set new");
      assertThat(say(writer.call("CONFIG", "GET", "notify-keyspace-events")))
          .isEqualTo("notify-keyspace-events AE");
      writer.call("CONFIG", "SET", "notify-keyspace-events", "");
    }
  }

  /** The first message that a subscriber gets while something is done again and again. */
  private static String firstMessageWhile(RawConnection subscriber, Unchecked.Task action) {
    List<String> heard = new ArrayList<>();
    Await.until(
        "a message",
        () -> {
          Unchecked.run(action);
          heard.add(say(subscriber.ask("PING")));
          return !heard.get(heard.size() - 1).equals("pong ");
        });
    return heard.get(heard.size() - 1);
  }

  /** Publishes numbers until it is told to stop, and notes what it is told about each. */
  private final class Publisher extends Thread {
    final List<String> acknowledged = new CopyOnWriteArrayList<>();
    final List<String> uncertain = new CopyOnWriteArrayList<>();
    volatile boolean isLast;
    private final RawConnection connection;

    Publisher(int node) throws IOException {
      super("publisher at " + node);
      connection = proxy(node);
    }

    @Override
    public void run() {
      boolean wasLast = false;
      for (int i = 0; !wasLast; i++) {
        wasLast = isLast;
        String message = getName() + " " + (wasLast ? "end" : i);
        String reply = say(connection.ask("PUBLISH", "numbers", message));
        if (reply.equals("0")) { // The channel has subscribers.
          uncertain.add(message);
        } else if (reply.matches("[0-9]+")) {
          acknowledged.add(message);
        }
      }
    }

    void awaitMore(int messages) {
      int wanted = acknowledged.size() + messages;
      Await.until(this + ": " + wanted + " messages", () -> acknowledged.size() >= wanted);
    }
  }

  @Test
  void subscriptionsSurviveALeaderKill() throws Exception {
    int leader = cluster.awaitLeader();
    List<Integer> others =
        IntStream.rangeClosed(1, NODES).filter(n -> n != leader).boxed().toList();
    List<RawConnection> subscribers = new ArrayList<>();
    List<Publisher> publishers = new ArrayList<>();
    try {
      for (int node : others) {
        RawConnection subscriber = proxy(node);
        subscribers.add(subscriber);
        subscriber.call("SUBSCRIBE", "numbers");
        publishers.add(new Publisher(node));
      }
      publishers.forEach(Thread::start);
      publishers.forEach(publisher -> publisher.awaitMore(100));
      cluster.kill(leader);
      publishers.forEach(publisher -> publisher.awaitMore(100));
      for (Publisher publisher : publishers) {
        publisher.isLast = true;
        publisher.join(BOUND.toMillis());
      }

      List<List<String>> delivered = new ArrayList<>();
      for (RawConnection subscriber : subscribers) {
        List<String> here = new ArrayList<>();
        for (int ends = 0; ends < publishers.size(); ) {
          here.add(say(subscriber.receive()).substring("message numbers ".length()));
          ends += here.get(here.size() - 1).endsWith(" end") ? 1 : 0;
        }
        assertThat(here).doesNotHaveDuplicates();
        publishers.forEach(publisher -> here.removeAll(publisher.uncertain));
        delivered.add(here);
      }
      assertThat(delivered.get(0))
          .containsExactlyInAnyOrderElementsOf(
              publishers.stream().flatMap(each -> each.acknowledged.stream()).toList());
      assertThat(delivered.get(1)).isEqualTo(delivered.get(0));
    } finally {
      subscribers.forEach(RawConnection::close);
      publishers.forEach(publisher -> publisher.connection.close());
    }
  }

  /** A node that has just started tells nothing of what it applies until it has caught up. */
  private void awaitAllTelling() throws IOException {
    List<RawConnection> clients = new ArrayList<>();
    try (RawConnection publisher = proxy(1)) {
      for (int node = 1; node <= NODES; node++) {
        clients.add(proxy(node));
        clients.get(node - 1).call("SUBSCRIBE", "ready");
      }
      boolean isReady = false;
      for (int i = 0; !isReady; i++) {
        publisher.call("MULTI");
        publisher.call("PUBLISH", "ready", "inside " + i);
        publisher.call("EXEC");
        publisher.call("PUBLISH", "ready", "end " + i);
        isReady = true;
        for (RawConnection client : clients) {
          boolean isTold = false;
          String message = say(client.receive());
          while (!message.endsWith("end " + i)) {
            isTold |= message.endsWith("inside " + i);
            message = say(client.receive());
          }
          isReady &= isTold;
        }
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }

  @Test
  void aTransactionPublishesOnAllNodes() throws IOException {
    awaitAllTelling();
    List<RawConnection> clients = new ArrayList<>();
    try (RawConnection publisher = proxy(cluster.follower())) {
      for (int node = 1; node <= NODES; node++) {
        RawConnection client = proxy(node);
        clients.add(client);
        client.call("SUBSCRIBE", "done");
      }
      for (String value : List.of("1", "2", "3")) {
        assertThat(say(publisher.call("PUBLISH", "done", value + " before"))).isEqualTo("3");
        publisher.call("MULTI");
        publisher.call("PUBLISH", "done", value + " inside");
        assertThat(say(publisher.call("EXEC"))).matches("\\d+");
        assertThat(say(publisher.call("PUBLISH", "done", value + " after"))).isEqualTo("3");
        for (RawConnection client : clients) {
          assertThat(say(client.receive())).isEqualTo("message done " + value + " before");
          assertThat(say(client.receive())).isEqualTo("message done " + value + " inside");
          assertThat(say(client.receive())).isEqualTo("message done " + value + " after");
        }
      }
    } finally {
      clients.forEach(RawConnection::close);
    }
  }
}
