package heartwood.tools.status;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import heartwood.testsupport.Await;
import heartwood.tools.status.ClusterReports.NodeSight;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Against admin ports that this test plays. */
class StatusSourceTest {
  private final List<HttpServer> servers = new ArrayList<>();

  @AfterEach
  void stop() {
    servers.forEach(server -> server.stop(0));
  }

  private HttpServer server() throws IOException {
    HttpServer server =
        HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
    servers.add(server);
    return server;
  }

  private static void answer(HttpServer server, int status, String body) {
    server.createContext(
        "/v1/status",
        exchange -> {
          boolean isKnown =
              "Bearer open".equals(exchange.getRequestHeaders().getFirst("Authorization"));
          byte[] bytes = (isKnown ? body : "An admin-token is required.\n").getBytes(UTF_8);
          exchange.sendResponseHeaders(isKnown ? status : 401, bytes.length);
          exchange.getResponseBody().write(bytes);
          exchange.close();
        });
    server.start();
  }

  private static String report(String node, int... ports) {
    StringBuilder members = new StringBuilder();
    for (int i = 0; i < ports.length; i++) {
      members.append(i == 0 ? "" : ",");
      members.append(
          "{\"node\":\"n%d\",\"host\":\"127.0.0.1\",\"adminPort\":%d,\"isConnected\":true}"
              .formatted(i + 1, ports[i]));
    }
    return """
        {"node":"%s","health":{"state":"attention","title":"Working."},"fromLater":[1],
         "raft":{"role":"leader","term":2},"members":[%s]}
        """
        .formatted(node, members);
  }

  private static String address(HttpServer server) {
    return "127.0.0.1:" + server.getAddress().getPort();
  }

  @Test
  void membersNamedInAReportAreQueriedToo() throws IOException {
    HttpServer first = server();
    HttpServer second = server();
    int[] ports = {first.getAddress().getPort(), second.getAddress().getPort()};
    answer(first, 200, report("n1", ports));
    answer(second, 200, report("n2", ports));

    ClusterReports sight = look(address(first), "open");

    assertThat(sight.nodes()).extracting(NodeSight::node).containsExactly("n1", "n2");
    assertThat(sight.nodes()).extracting(NodeSight::problem).containsOnly("");
    assertThat(sight.reports().get(0).members()).allMatch(member -> member.isConnected());
  }

  @Test
  void unreachableMemberIsShownWithTheReason() throws IOException {
    HttpServer locked = server();
    answer(locked, 200, report("n1"));
    HttpServer other = server();
    answer(other, 200, "<html>");

    assertThat(problem(address(locked), "wrong")).isEqualTo("An admin-token is required.");
    assertThat(problem(address(other), "open")).isEqualTo("does not answer like a Heartwood node");
  }

  /** A socket that is bound and does not listen keeps its port from others. */
  @Test
  void refusedConnectionIsReported() throws IOException {
    try (Socket quiet = new Socket()) {
      quiet.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));

      assertThat(problem("127.0.0.1:" + quiet.getLocalPort(), "open"))
          .isEqualTo("nothing listens there");
    }
  }

  @Test
  void silentPortIsReported() throws IOException {
    try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> addresses = List.of("127.0.0.1:" + silent.getLocalPort());
      StatusSource source = new StatusSource(addresses, "", null, Duration.ofMillis(1));

      assertThat(source.look().nodes().get(0).problem()).isEqualTo("no answer");
    }
  }

  @Test
  void redirectIsNotFollowed() throws IOException {
    HttpServer target = server();
    answer(target, 200, report("n1"));
    HttpServer redirecting = server();
    redirecting.createContext(
        "/",
        exchange -> {
          exchange.getResponseHeaders().add("Location", "http://" + address(target) + "/v1/status");
          exchange.sendResponseHeaders(302, 5);
          exchange.getResponseBody().write("Moved".getBytes(UTF_8));
          exchange.close();
        });
    redirecting.start();

    assertThat(problem(address(redirecting), "open")).isEqualTo("Moved");
  }

  private static String problem(String address, String token) {
    return look(address, token).nodes().get(0).problem();
  }

  /** On a busy machine a port may answer later than the source waits, so this asks again. */
  private static ClusterReports look(String address, String token) {
    return Await.value(
        "an answer from each port",
        Duration.ofMinutes(1),
        () -> new StatusSource(List.of(address), token).look(),
        sight -> sight.nodes().stream().noneMatch(node -> node.problem().equals("no answer")));
  }
}
