package heartwood.server.admin.http;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.server.net.socket.LoopbackPorts;
import heartwood.server.report.NodeReport.Member;
import heartwood.server.report.NodeReport.Warning.Severity;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import heartwood.testsupport.SingleNode;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with {@code dashboard yes}, and no token. */
class DashboardSettingTest {
  private static final Duration BOUND = Duration.ofMinutes(1);
  private static final Set<Route> PUBLIC = Set.of(Route.SIMULATOR, Route.LIVE, Route.READY);
  private static final String READ = "word=GET&word=secret-key";

  private final int port = LoopbackPorts.reserve();

  @Test
  @Tag("long")
  void strangerLearnsNothingOnAnyRouteEvenWhenThePasswordIsGone(@TempDir Path directory)
      throws Exception {
    List<String> flags =
        SingleNode.flags(
            directory,
            "--dashboard",
            "yes",
            "--admin-port",
            "" + port,
            "--requirepass",
            "pw",
            "--cluster-id",
            "secret-cluster");
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null);
        RawConnection client = RawConnection.open(node.port(), BOUND)) {
      client.ask("AUTH", "pw");
      client.ask("SET", "secret-key", "secret-value");
      client.ask("ACL", "SETUSER", "secret-app", "on", ">pw", "~*", "+@all", "-info");
      client.ask("ACL", "SETUSER", "blank", "on", ">", "~*", "+@all");
      String owner = basic("default:pw");
      assertThat(call(Route.COMMAND, owner).post(READ).body()).contains("secret-value");
      assertThat(call(Route.STATUS, owner).get().body()).contains("secret-cluster");
      assertThat(call(Route.METRICS, owner).get().statusCode()).isEqualTo(401);
      assertThat(call(Route.FAULT, owner).post("fault=elect").statusCode()).isEqualTo(401);
      List<String> strangers =
          List.of(
              "",
              "Bearer",
              "Bearer pw",
              "Basic !",
              basic(":"),
              basic("default:wrong"),
              basic("blank:"),
              basic("secret-app:pw"));
      strangers.forEach(this::assertLearnsNothing);

      client.ask("CONFIG", "SET", "requirepass", "");
      strangers.forEach(this::assertLearnsNothing);
      assertLearnsNothing(owner);

      client.ask("CONFIG", "SET", "admin-token", "real");
      assertThat(call(Route.METRICS, "Bearer real").get().body()).contains("heartwood_");
    }
  }

  @Test
  @Tag("long")
  void onlyAUserWithClientListLearnsWhoTheClientsAre(@TempDir Path directory) throws Exception {
    List<String> flags =
        SingleNode.flags(directory, "--dashboard", "yes", "--admin-port", "" + port);
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null);
        RawConnection app = RawConnection.open(node.port(), BOUND);
        RawConnection viewer = RawConnection.open(node.port(), BOUND)) {
      app.ask("ACL", "SETUSER", "secret-app", "on", ">pw", "~*", "+@all");
      app.ask("HELLO", "2", "AUTH", "secret-app", "pw", "SETNAME", "secret-job");
      app.ask("ACL", "SETUSER", "viewer", "on", ">pw", "+info", "+raft|report");
      app.ask("SET", "k", "v");
      app.ask("FLUSHALL");
      new NodeControl(node)
          .warnings()
          .put("Blocked", Severity.WARNING, "By EVAL (client secret-job at 10.0.0.7:1).", "Wait.");
      viewer.ask("AUTH", "viewer", "pw");
      String login = basic("viewer:pw");
      Await.until("the event", () -> call(Route.DAYS, login).get().body().contains("flushed"));
      Supplier<Stream<String>> views =
          () ->
              Stream.of(
                  call(Route.STATUS, login).get().body(),
                  call(Route.DAYS, login).get().body(),
                  firstFrames(login),
                  Replied.text(viewer.ask("RAFT", "REPORT", "status")),
                  Replied.text(viewer.ask("RAFT", "REPORT", "days")));

      assertThat(views.get())
          .allSatisfy(
              view ->
                  assertThat(view)
                      .doesNotContain("secret", "(user ", "(client ")
                      .contains("n1 ran ACL SETUSER\"", "A user flushed 1 key"));
      assertThat(Replied.text(viewer.ask("INFO"))).contains("By EVAL. Wait.");

      app.ask("ACL", "SETUSER", "viewer", "+client|list");
      assertThat(views.get())
          .allSatisfy(
              view ->
                  assertThat(view)
                      .contains("(user secret-app, client secret-job at ", "User secret-app"));
      assertThat(Replied.text(viewer.ask("INFO"))).contains("10.0.0.7");
    }
  }

  /** The whole status and the past, with which an event stream begins. */
  private String firstFrames(String authorization) {
    try (Stream<String> lines =
        call(Route.EVENTS, authorization).stream(BodyHandlers.ofLines()).join().body()) {
      return lines.filter(line -> line.startsWith("data: ")).limit(2).collect(joining());
    }
  }

  @Test
  void policyOfThePublicPageNamesNoMember() throws Exception {
    ServerConfig config = ConfigReader.read(List.of("--dashboard", "yes"));
    Member member =
        new Member("n2", "voter", "secret-host", 1, 2, 3, 4, true, "online", 0, 1, 0, 0);

    assertThat(new AccessRules(() -> config, () -> List.of(member)).contentPolicy(false))
        .contains("connect-src 'self';");
    assertThat(new AccessRules(() -> config, () -> List.of(member, member)).contentPolicy(false))
        .contains("connect-src 'self' http://*:4;")
        .doesNotContain("secret");
  }

  @Test
  void adminPortFollowsTheClientsAndNeedsNoPasswordToStart() throws Exception {
    ServerConfig without =
        ConfigReader.read(
            List.of("--bind", "0.0.0.0", "--tls-clients", "require", "--admin-hosts", "db"));
    ServerConfig with = without.with(Directives.DASHBOARD, true);

    assertThat(with.get(Directives.ADMIN_PORT)).isEqualTo(7301);
    assertThat(with.get(Directives.ADMIN_BIND)).containsExactly("0.0.0.0");
    assertThat(with.get(TlsDirectives.ADMIN)).isEqualTo("require");
    assertThat(NetworkRules.reasonsNotToStart(with)).isEmpty();
    assertThat(without.get(Directives.ADMIN_PORT)).isZero();
    assertThat(without.get(Directives.ADMIN_BIND)).doesNotContain("0.0.0.0");
  }

  @Test
  void databaseStartsIfThePortIsTaken(@TempDir Path directory) throws Exception {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      List<String> flags =
          SingleNode.flags(
              directory,
              "--dashboard",
              "yes",
              "--bind",
              "127.0.0.1",
              "--admin-port",
              "" + taken.getLocalPort());
      try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null)) {
        assertThat(node.adminPort()).isZero();
      }
    }
  }

  private void assertLearnsNothing(String authorization) {
    for (Route route : Route.values()) {
      HttpCall call = call(route, authorization);
      for (HttpResponse<String> response : List.of(call.get(), call.post(READ))) {
        String what = response.request() + " " + authorization;
        assertThat(response.headers().map() + response.body())
            .as(what)
            .doesNotContain("secret", "heartwood_");
        if (!PUBLIC.contains(route)) {
          assertThat(response.statusCode()).as(what).isIn(401, 405);
        }
      }
    }
  }

  private HttpCall call(Route route, String authorization) {
    HttpCall call = HttpCall.to(port, route.path + (PUBLIC.contains(route) ? "?verbose" : ""));
    return authorization.isEmpty() ? call : call.headers("Authorization", authorization);
  }

  private static String basic(String pair) {
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }
}
