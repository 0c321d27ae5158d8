package heartwood.tests.compat;

import static heartwood.testsupport.Await.BOUND;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.testsupport.Await;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The recipes of deploy/proxy, with a real nginx and a real HAProxy in front of three nodes. */
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
class ReverseProxyTest {

  /** Chromium resolves names below localhost to loopback by itself. For a node it is any name. */
  private static final String NAME = "ops.localhost";

  private static final String HOST = "Host: " + NAME;
  private static final String TOKEN = "Authorization: Bearer sesame";

  private final LocalCluster cluster =
      LocalCluster.withAdminPorts(3, "--admin-hosts", NAME, "--admin-token", "sesame");

  @AfterAll
  void stop() {
    cluster.close();
  }

  @Test
  void metricsAndPagesAreServedUnderAPublicNameAndAPath(@TempDir Path dir) throws IOException {
    try (ReverseProxy nginx = ReverseProxy.nginx(cluster, dir)) {
      assertThat(get(nginx, "/heartwood/metrics", HOST, TOKEN)).contains("heartwood_raft_term");
      assertThat(get(nginx, "/heartwood/2/metrics", HOST, TOKEN)).contains("heartwood_raft_term");
      assertThat(get(nginx, "/heartwood/main.js", HOST, "Origin: https://" + NAME))
          .startsWith("HTTP/1.1 200");
      assertThat(get(nginx, "/heartwood/sim", HOST)).contains("/heartwood/sim/\n");
    }
  }

  @Test
  void guardsHoldBehindNginx(@TempDir Path dir) throws IOException {
    try (ReverseProxy nginx = ReverseProxy.nginx(cluster, dir)) {
      for (String path : List.of("/heartwood/metrics", "/heartwood/v1/events?node=n2")) {
        assertThat(get(nginx, path, HOST)).startsWith("HTTP/1.1 401");
        assertThat(get(nginx, path, HOST, TOKEN, "Origin: https://other.example"))
            .startsWith("HTTP/1.1 403");
        assertThat(get(nginx, path, "Host: other.example", TOKEN)).startsWith("HTTP/1.1 421");
      }
      assertThat(get(nginx, "/heartwood/v1/events?node=n9", HOST, TOKEN))
          .startsWith("HTTP/1.1 404");
    }
  }

  @Test
  void eventsOfAnotherMemberAreRelayed(@TempDir Path dir) throws IOException {
    try (ReverseProxy nginx = ReverseProxy.nginx(cluster, dir)) {
      assertThat(get(nginx, "/heartwood/v1/events?node=n3", HOST, TOKEN))
          .containsPattern("event: state\ndata: \\{\"atMillis\":\\d+,\"node\":\"n3\"");
    }
  }

  @Test
  void dashboardBehindNginxShowsAllNodesAndRunsCommands(@TempDir Path dir) throws IOException {
    try (ReverseProxy nginx = ReverseProxy.nginx(cluster, dir);
        Browser browser =
            Browser.open("http://" + NAME + ":" + nginx.port() + "/heartwood/#raft")) {
      browser.await("document.querySelector('#login')?.open");
      browser.enter("#login-token", "sesame");
      browser.awaitText("#who", "Logged in with the token only");
      for (String node : List.of("n1", "n2", "n3")) {
        // Only a node's own events say when it became the leader, or whom it follows.
        String text = "document.querySelector('#ring [data-node=" + node + "]')?.textContent";
        browser.await("/leader.*since|voted for|follows/.test(" + text + ")");
      }

      browser.enter("#line", "ECHO through-nginx");

      browser.awaitText("#reply", "through-nginx");
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void haproxyServesPlainClientsOnEveryNode(@TempDir Path dir) throws IOException {
    for (int node = 1; node <= 3; node++) {
      int port = cluster.address(node).adminPort();
      Await.until("the node is ready", () -> isReady(port));
    }
    try (ReverseProxy haproxy = ReverseProxy.haproxy(cluster, dir);
        RawConnection first = RawConnection.open(haproxy.port());
        RawConnection second = RawConnection.open(haproxy.port());
        RawConnection third = RawConnection.open(haproxy.port())) {
      for (RawConnection client : List.of(first, second, third)) {
        assertThat(client.call("MSET", "a", "1", "b", "2")).isEqualTo(new Reply.SimpleString("OK"));
      }
    }
  }

  private static boolean isReady(int adminPort) {
    try {
      return get(adminPort, "/readyz").startsWith("HTTP/1.1 200");
    } catch (IOException e) {
      return false;
    }
  }

  private static String get(ReverseProxy proxy, String path, String... headers) throws IOException {
    return get(proxy.port(), path, headers);
  }

  /** The response up to its end or its first event. The JDK's client cannot set Host. */
  private static String get(int port, String path, String... headers) throws IOException {
    try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
      socket.setSoTimeout((int) BOUND.toMillis());
      String request =
          "GET " + path + " HTTP/1.0\r\nAccept: */*\r\n" + String.join("\r\n", headers);
      socket.getOutputStream().write((request.strip() + "\r\n\r\n").getBytes(UTF_8));
      BufferedReader in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
      StringBuilder response = new StringBuilder();
      for (String line = in.readLine(); line != null; line = in.readLine()) {
        response.append(line).append('\n');
        if (line.startsWith("data: ")) {
          break;
        }
      }
      return response.toString();
    }
  }
}
