package heartwood.tools.watch;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.status.StatusSource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Against an admin port that this test plays. */
class WatchCommandTest {
  @Test
  @Tag("long")
  void singleFrameWaitsLongerThanALiveOne() throws IOException {
    InetAddress loopback = InetAddress.getLoopbackAddress();
    HttpServer slow = HttpServer.create(new InetSocketAddress(loopback, 0), 0);
    try (ServerSocket silent = new ServerSocket(0, 1, loopback)) {
      StatusSource live = new StatusSource(List.of("127.0.0.1:" + silent.getLocalPort()), "");
      slow.createContext(
          "/v1/status",
          exchange -> {
            live.look(); // It returns when a live frame gives up.
            byte[] body = "A late answer.".getBytes(UTF_8);
            exchange.sendResponseHeaders(503, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
          });
      slow.start();

      assertThat(ToolRun.of("watch", "--once", "-p", slow.getAddress().getPort()).text())
          .contains("A late answer.");
    } finally {
      slow.stop(0);
    }
  }
}
