package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.testsupport.Await;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RedisClient;
import heartwood.tools.cluster.FreeBasePort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EvictionWarningTest {
  @Test
  void aDropInWarnsUntilItsDataHasACache(@TempDir Path directory) throws IOException {
    int port = FreeBasePort.find(2) + 1;
    List<String> flags =
        List.of(
            "--bind=127.0.0.1",
            "--port=" + port,
            "--dir=" + directory,
            "--maxmemory=10mb",
            "--maxmemory-policy=allkeys-lru");
    RedisServerCommand command = new RedisServerCommand(Jvm.SHARED, flags);
    try (ServerNode node = command.startInThisJvm();
        RedisClient client =
            new RedisClient(ClientOptions.of("127.0.0.1", port).withTimeout(Await.BOUND))) {
      assertThat(command.warningsAbout(node))
          .singleElement()
          .asString()
          .contains("cache-max-bytes 10mb");
      client.call("CONFIG", "SET", "cache-keys", "page:*");
      client.call("CONFIG", "SET", "cache-max-bytes", "10mb");
    }

    try (ServerNode node = command.startInThisJvm()) {
      assertThat(command.warningsAbout(node)).isEmpty();
    }
  }
}
