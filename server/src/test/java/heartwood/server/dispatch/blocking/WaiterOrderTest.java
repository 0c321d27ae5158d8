package heartwood.server.dispatch.blocking;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.RealRedis;
import heartwood.engine.command.RespChannel;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.Seeds;
import heartwood.testsupport.Sizes;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which blocked client gets which element, compared with Redis 8.8. */
class WaiterOrderTest {
  private static final List<String> KEYS = List.of("a", "b", "c", "d");

  private final DispatchRig rig = new DispatchRig().lead();

  @ParameterizedTest
  @CsvSource({
    "BLMOVE inbox normal LEFT RIGHT 0, RPUSH inbox mail",
    "BLPOP normal 0, RPUSH normal mail",
    "BLPOP normal 0, RPUSH normal mail more;RPOP normal"
  })
  void laterWaiterDoesNotOvertakeThroughItsOtherKey(String first, String pushes) {
    List<String> replies =
        ours(
            List.of(first, "BLPOP urgent 0", "BLPOP urgent normal 0"),
            words("MULTI;" + pushes + ";RPUSH urgent alarm;EXEC", ";"));

    assertThat(replies.get(1)).endsWith("alarm");
  }

  @Test
  void randomWaitersGetWhatTheyGetInRedis() throws IOException {
    Random random = new Random(Seeds.of("order.seed"));
    List<String> differences = new ArrayList<>();
    try (RealRedis redis = RealRedis.start(RealServer.REDIS_8_8);
        Waiters waiters = new Waiters(redis)) {
      for (int round = 0; round < Sizes.of("order.rounds", 150, 1000); round++) {
        List<String> waits = randomWaits(random);
        List<String> writes = randomWrites(random);
        List<String> ours = ours(waits, writes);
        List<String> theirs = waiters.theirs(waits, writes);
        if (!ours.equals(theirs)) {
          differences.add("%s %s%n ours %s%nRedis %s".formatted(waits, writes, ours, theirs));
        }
      }
    }
    assertThat(differences).as("%d rounds differ", differences.size()).isEmpty();
  }

  private static List<String> randomWaits(Random random) {
    List<String> waits = new ArrayList<>();
    for (int left = 2 + random.nextInt(5); left > 0; left--) {
      String keys = key(random) + " " + key(random);
      waits.add(
          switch (random.nextInt(6)) {
            case 0, 1 -> "BLMOVE " + keys + " LEFT RIGHT 0";
            case 2, 3 -> "BLPOP " + keys + " 0";
            case 4 -> "BLMPOP 0 2 " + keys + " LEFT COUNT 2";
            default -> "BRPOP " + key(random) + " 0";
          });
    }
    return waits;
  }

  /** A pipeline, whose last commands show what the waiters have left. */
  private static List<String> randomWrites(Random random) {
    List<String> writes = new ArrayList<>();
    for (int i = 1 + random.nextInt(4); i > 0; i--) {
      String elements = " x" + i + (random.nextBoolean() ? "" : " y" + i);
      writes.add(
          random.nextInt(6) == 0 ? "LPOP " + key(random) : "RPUSH " + key(random) + elements);
    }
    if (random.nextInt(3) > 0) {
      writes.add(0, "MULTI");
      writes.add("EXEC");
    }
    KEYS.forEach(key -> writes.add("LPOP " + key + " 99"));
    return writes;
  }

  private static String key(Random random) {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  /** The replies of the waiters, and then those of the writer. */
  private List<String> ours(List<String> waits, List<String> writes) {
    List<ScriptedClient> clients = new ArrayList<>();
    for (String wait : waits) {
      clients.add(rig.proxiedClient().send(wait));
      rig.settle();
    }
    clients.add(rig.proxiedClient().send(writes.toArray(String[]::new)));
    rig.settle();
    clients.forEach(client -> rig.dispatcher.tryUnblock(client.atNode(), false));
    rig.ask(rig.proxiedClient(), "FLUSHALL", "QUIT");
    clients.forEach(ScriptedClient::disconnect);
    return clients.stream().flatMap(client -> client.heard.stream()).toList();
  }

  /** The connections to Redis on which clients wait. All rounds share them. */
  private static final class Waiters implements AutoCloseable {
    private final RealRedis redis;
    private final List<SocketChannel> sockets = new ArrayList<>();
    private final List<RespChannel> wires = new ArrayList<>();
    private final List<String> ids = new ArrayList<>();

    Waiters(RealRedis redis) {
      this.redis = redis;
    }

    List<String> theirs(List<String> waits, List<String> writes) throws IOException {
      while (wires.size() < waits.size()) {
        connect();
      }
      for (int i = 0; i < waits.size(); i++) {
        wires.get(i).write(words(waits.get(i), " "));
        redis.send("PING"); // Redis reads all ready sockets before it sends a reply.
      }
      List<String> replies = new ArrayList<>();
      writes.forEach(write -> replies.add(redis.send(write.split(" ", -1))));
      for (int i = 0; i < waits.size(); i++) {
        redis.send("CLIENT", "UNBLOCK", ids.get(i));
        replies.add(i, wires.get(i).receive());
      }
      return replies.stream().map(reply -> reply.replace("\r\n", " ").strip()).toList();
    }

    private void connect() throws IOException {
      SocketChannel socket = redis.connect();
      sockets.add(socket);
      RespChannel wire = new RespChannel(socket);
      wires.add(wire);
      wire.write(List.of("CLIENT", "ID"));
      ids.add(wire.receive().substring(1).strip());
    }

    @Override
    public void close() throws IOException {
      for (SocketChannel socket : sockets) {
        socket.close();
      }
    }
  }

  private static List<String> words(String text, String separator) {
    return List.of(text.split(separator, -1));
  }
}
