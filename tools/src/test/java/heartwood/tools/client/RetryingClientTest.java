package heartwood.tools.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.Await;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class RetryingClientTest {
  @Test
  void commandMayTakeLongerThanTheTimeoutWhileItsServerIsAlive(@TempDir Path directory)
      throws Exception {
    List<String> flags = SingleNode.flags(directory.resolve("data"));
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null);
        RetryingClient client = connect(node)) {
      client.waitWhileAlive(Duration.ofMillis(250));

      CompletableFuture<Reply> popped =
          CompletableFuture.supplyAsync(
              () -> client.call("BLPOP", "jobs", "0"), task -> new Thread(task, "worker").start());
      try (RetryingClient producer = connect(node)) {
        Await.until("two checks of the server", () -> pings(producer) >= 2);
        producer.call("LPUSH", "jobs", "only");
      }

      assertThat(popped.join())
          .isEqualTo(
              new Reply.Array(
                  List.of(Reply.BulkString.utf8("jobs"), Reply.BulkString.utf8("only"))));
    }
  }

  @Test
  void replyAheadOutlastsOtherCallsButNotItsConnection(@TempDir Path directory) throws Exception {
    List<String> flags = SingleNode.flags(directory.resolve("data"));
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null);
        RetryingClient client = connect(node);
        RetryingClient admin = connect(node)) {
      long id = Words.number(client.call("CLIENT", "ID"));
      client.sendAhead(0, Words.of("ECHO", "ahead"));
      assertThat(client.call("ECHO", "between")).isEqualTo(Reply.BulkString.utf8("between"));
      assertThat(client.takeAhead()).isEqualTo(Reply.BulkString.utf8("ahead"));

      admin.call("CLIENT", "KILL", "ID", id);
      Await.until(
          "the end of the connection",
          () -> Words.textOrEmpty(admin.call("CLIENT", "LIST", "ID", id)).isEmpty());
      client.sendAhead(0, Words.of("ECHO", "lost"));

      assertThat(client.takeAhead()).isNull();
      assertThat(client.call("ECHO", "again")).isEqualTo(Reply.BulkString.utf8("again"));
    }
  }

  @Test
  void heavyReadIsNotRepeatedAfterItsNodeHasDied() throws IOException {
    try (FragileServer first = new FragileServer("SUMMARY");
        FragileServer second = new FragileServer("SUMMARY");
        RetryingClient client =
            RetryingClient.connect(List.of(first.options(), second.options()))) {
      assertThatThrownBy(() -> client.call("TIMELINE", "SUMMARY", "-1h", "now"))
          .hasMessageContainingAll(first.options().address(), "TIMELINE SUMMARY", "not sent again");

      assertThat(client.call("PING")).as("the second node is alive").isEqualTo(FragileServer.OK);
    }
  }

  @Test
  void otherReadOfHistorySurvivesTheDeathOfOneNodeButDoesNotGoOnAfterTwo() throws IOException {
    try (FragileServer first = new FragileServer("@1");
        FragileServer second = new FragileServer("@2");
        FragileServer third = new FragileServer("@2");
        FragileServer fourth = new FragileServer("@2");
        RetryingClient client =
            RetryingClient.connect(
                Stream.of(first, second, third, fourth).map(FragileServer::options).toList())) {
      assertThat(client.call("TIMELINE", "SHOW", "@1")).isEqualTo(FragileServer.OK);

      assertThatThrownBy(() -> client.call("TIMELINE", "SHOW", "@2"))
          .hasMessageContainingAll(second.options().address(), third.options().address());

      assertThat(client.call("PING")).as("the last node is alive").isEqualTo(FragileServer.OK);
    }
  }

  private static long pings(RetryingClient client) {
    String line = client.info("commandstats").getOrDefault("cmdstat_ping", "calls=0,");
    return Long.parseLong(line.substring("calls=".length(), line.indexOf(',')));
  }

  private static RetryingClient connect(ServerNode node) {
    return RetryingClient.connect(List.of(ClientOptions.of("127.0.0.1", node.port())));
  }
}
