package heartwood.tools.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.Test;

class RedisClientTest {
  private static final String AUTH = "*2\r\n$4\r\nAUTH\r\n$2\r\npw\r\n";

  @Test
  void loginIsRepeatedUntilTheNodeHasItsUsers() throws IOException {
    try (ServerSocket server = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      new Thread(new FutureTask<>(() -> reply(server, "-LOADING", "-CLUSTERDOWN", "-WRONGPASS")))
          .start();
      ClientOptions options = ClientOptions.of("127.0.0.1", server.getLocalPort());

      assertThatThrownBy(() -> RedisClient.logIn(options.withLogin("", "pw")))
          .hasMessageEndingWith("WRONGPASS");
    }
  }

  private static Void reply(ServerSocket server, String... replies) throws IOException {
    try (Socket client = server.accept()) {
      for (String reply : List.of(replies)) {
        client.getInputStream().readNBytes(AUTH.length());
        client.getOutputStream().write((reply + "\r\n").getBytes(UTF_8));
      }
    }
    return null;
  }
}
