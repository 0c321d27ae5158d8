package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import heartwood.tools.RewritingProxy;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.Words;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The data and the load of the demo. */
class DemoSamplesTest {
  @Test
  void suggestedCommandListsAllUsersAmongManyOtherKeys(@TempDir Path directory) throws Exception {
    try (ServerNode node = start(directory.resolve("data"));
        RedisClient client = connect(node)) {
      SampleData.write(client.options(), ago -> {});
      client.call("EVAL", "for i = 1, 200 do redis.call('SET', 'stock:' .. i, i) end", "0");
      String command =
          SampleData.SUGGESTIONS.stream().filter(each -> each.endsWith("user:*")).findFirst().get();

      assertThat(Words.list(client.call(command.split(" ", -1)))).hasSize(5);
    }
  }

  /** A node closes connections after a standstill, and a slow machine has those. */
  @ParameterizedTest
  @ValueSource(strings = {"+QUEUED", ":48"})
  @Tag("long")
  void samplesAreWrittenAlthoughAReplyIsLost(String reply, @TempDir Path directory)
      throws Exception {
    AtomicBoolean isLost = new AtomicBoolean();
    try (ServerNode node = start(directory);
        RedisClient client = connect(node);
        RewritingProxy proxy =
            new RewritingProxy(
                "" + node.port(),
                text -> text.contains(reply) && !isLost.getAndSet(true) ? "" : text)) {
      SampleData.write(ClientOptions.of("127.0.0.1", proxy.port()), ago -> {});

      assertThat(isLost).isTrue();
      assertThat(Words.text(client.call("GET", "greeting"))).isEqualTo("good evening");
      assertThat(Words.text(client.call("HGET", "product:200", "price"))).isEqualTo("0");
      assertThat(Words.number(client.call("DBSIZE"))).isEqualTo(209);
    }
  }

  @Test
  @Tag("long")
  void loadLeavesNodesThatAreSilentOrReplyWithErrors(@TempDir Path directory) throws Exception {
    try (ServerSocket silent = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
        ServerNode refusing =
            start(directory.resolve("refusing"), "--requirepass", "unknown-to-the-load");
        ServerNode working = start(directory.resolve("working"));
        RedisClient client = connect(working)) {
      List<Integer> ports = List.of(silent.getLocalPort(), refusing.port(), working.port());
      Thread load = new Thread(new SampleLoad(ports), "load");
      load.start();
      try {
        long deadline = System.nanoTime() + Duration.ofMinutes(2).toNanos();
        while (client.call("DBSIZE").equals(new Reply.IntegerReply(0))) {
          assertThat(deadline - System.nanoTime()).as("time for the first write").isPositive();
          load.join(20);
        }
        assertThat(Words.number(client.call("DBSIZE"))).isPositive();
      } finally {
        load.interrupt();
      }
      load.join();
    }
  }

  private static ServerNode start(Path directory, String... more) throws Exception {
    return ServerNode.start(ConfigReader.read(SingleNode.flags(directory, more)), null);
  }

  private static RedisClient connect(ServerNode node) {
    return new RedisClient(ClientOptions.of("127.0.0.1", node.port()));
  }
}
