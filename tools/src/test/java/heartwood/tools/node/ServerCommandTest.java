package heartwood.tools.node;

import static heartwood.testsupport.Await.BOUND;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RespConnection;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

@Isolated("changes the log level of the process")
class ServerCommandTest {
  private static final Logger ofTheServer = LoggerFactory.getLogger(ServerNode.class);

  @Test
  void configSetChangesWhatIsLoggedWhileTheNodeRuns(@TempDir Path directory) throws Exception {
    List<String> flags =
        List.of("--port", "0", "--loglevel", "warning", "--dir", directory.toString());
    try (ServerNode node = ServerCommand.start(ConfigReader.read(flags), null);
        RespConnection client =
            RespConnection.open(ClientOptions.of("127.0.0.1", node.port()).withTimeout(BOUND))) {
      assertThat(ofTheServer.isInfoEnabled()).isFalse();

      assertThat(call(client, "CONFIG", "SET", "loglevel", "debug"))
          .isEqualTo(new Reply.SimpleString("OK"));

      assertThat(ofTheServer.isDebugEnabled()).isTrue();
      assertThat(call(client, "CONFIG", "GET", "loglevel").toString()).contains("debug");

      call(client, "CONFIG", "SET", "loglevel", "warning");
      assertThat(ofTheServer.isInfoEnabled()).isFalse();
    }
  }

  @Test
  void auditLinesAppearAtEveryLevel(@TempDir Path directory) throws Exception {
    List<String> flags =
        List.of("--port", "0", "--loglevel", "warning", "--dir", directory.toString());
    ListAppender<ILoggingEvent> lines = new ListAppender<>();
    lines.list = new CopyOnWriteArrayList<>();
    lines.start();
    try (ServerNode node = ServerCommand.start(ConfigReader.read(flags), null);
        RespConnection client =
            RespConnection.open(ClientOptions.of("127.0.0.1", node.port()).withTimeout(BOUND))) {
      LogSettings.root().addAppender(lines);
      call(client, "FLUSHALL");
      for (String level : List.of("debug", "verbose", "notice", "warning")) {
        call(client, "CONFIG", "SET", "loglevel", level);
        call(client, "FLUSHALL");
      }
    } finally {
      LogSettings.root().detachAppender(lines);
    }

    assertThat(lines.list)
        .filteredOn(line -> line.getFormattedMessage().startsWith("audit command=\"FLUSHALL"))
        .hasSize(5);
  }

  private static Reply call(RespConnection client, String... words) throws Exception {
    List<byte[]> request = new ArrayList<>();
    for (String word : words) {
      request.add(word.getBytes(StandardCharsets.UTF_8));
    }
    client.send(request);
    return client.read();
  }
}
