package heartwood.tools.init;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.net.tls.Authorities;
import heartwood.storage.Directories;
import heartwood.testsupport.Await;
import heartwood.testsupport.Installed;
import heartwood.tools.backup.ToolRun;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.client.RedisClient;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.client.ToolRights;
import heartwood.tools.client.Words;
import heartwood.tools.cluster.FreeBasePort;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts nodes from the folders of {@code heartwood init}. */
@Tag("slow")
@Tag("long")
class InitClusterTest {
  private final int port = FreeBasePort.find(6) + 1;

  @Test
  @SuppressWarnings("try") // The nodes are reached through their ports.
  void movedFolderServesOnlyItsUsersAndALaterNodeJoins(@TempDir Path parent) throws Exception {
    Installed.requireLoopback("127.0.0.2");
    Path out = parent.resolve("out");
    ToolRun.succeeding("init", "--out", out, "--port", port, "127.0.0.1");
    ToolRun.succeeding("init", "--out", out, "--add", "127.0.0.2");
    String oldKey = Files.readString(out.resolve("127.0.0.2/node.key"));
    ToolRun.succeeding("certs", "--ca", out, "--out", out.resolve("127.0.0.2"), "127.0.0.2");
    assertThat(out.resolve("127.0.0.2/node.key")).content().isNotEqualTo(oldKey);
    assertThat(out.resolve("127.0.0.2/ca.key")).doesNotExist();
    Path moved = Files.move(out.resolve("127.0.0.1"), parent.resolve("a \"new\" place"));
    String settings = Files.readString(moved.resolve("heartwood.conf"));
    ClientTls tls = new ClientTls(Authorities.read("" + out.resolve("ca.crt"), ""), null, "");
    ClientOptions stranger = ClientOptions.of("127.0.0.1", port).withTls(tls);
    ClientOptions admin = stranger.withLogin("admin", secret(out, "admin-password"));

    try (ServerNode first = start(moved);
        RedisClient anyone = new RedisClient(stranger)) {
      assertThat(Words.error(anyone.call("GET", "k"))).startsWith("NOAUTH");
      assertThat(call(admin, "SET", "k", "v")).isEqualTo("OK");
      assertThat(call(admin, "CONFIG", "REWRITE")).isEqualTo("OK");
      assertThatThrownBy(() -> RedisClient.logIn(admin.withTls(null)))
          .isInstanceOf(IOException.class);
      assertThat(statusCode(tls, "wrong")).isEqualTo(401);
      assertThat(statusCode(tls, secret(out, "admin-token"))).isEqualTo(200);
      try (ServerNode second = start(out.resolve("127.0.0.2"))) {
        assertThat(call(admin.at("127.0.0.2", port), "GET", "k")).isEqualTo("v");
      }
    }
    assertThat(moved.resolve("data")).isNotEmptyDirectory();
    assertThat(moved.resolve("heartwood.conf")).hasContent(settings);
  }

  @Test
  @SuppressWarnings("try") // The nodes are reached through their ports.
  void learnerIsAddedAndADeadVoterLeavesNoTrace(@TempDir Path out) throws Exception {
    Installed.requireLoopback("127.0.0.2", "127.0.0.3", "127.0.0.4", "127.0.0.5");
    ToolRun.succeeding("init", "--out", out, "--port", port, "127.0.0.1");
    ToolRun.succeeding("init", "--cluster-dir", out, "--add", "127.0.0.2", "127.0.0.3");
    ClientTls tls = new ClientTls(Authorities.read("" + out.resolve("ca.crt"), ""), null, "");
    ClientOptions admin =
        ClientOptions.of("127.0.0.1", port)
            .withTls(tls)
            .withLogin("admin", secret(out, "admin-password"));

    try (ServerNode first = start(out.resolve("127.0.0.1"));
        ServerNode second = start(out.resolve("127.0.0.2"))) {
      try (ServerNode third = start(out.resolve("127.0.0.3"))) {
        awaitMembers(admin, "127.0.0.1 voter", "127.0.0.2 voter", "127.0.0.3 voter");
        call(admin, "SET", "k", "v");
        assertOnCallToolsReachThreeNodes(out);
      }
      assertThat(
              ToolRun.failing("init", "--cluster-dir", out, "--replace", "127.0.0.1", "127.0.0.4"))
          .contains("127.0.0.1 is online");
      awaitMembers(admin, "127.0.0.1 voter", "127.0.0.2 voter", "127.0.0.3 voter down");
      ToolRun.succeeding("init", "--cluster-dir", out, "--replace", "127.0.0.3", "127.0.0.4");
      ToolRun.succeeding("init", "--cluster-dir", out, "--add", "--learner", "127.0.0.5");
      try (ServerNode fourth = start(out.resolve("127.0.0.4"));
          ServerNode learner = start(out.resolve("127.0.0.5"))) {
        awaitMembers(
            admin, "127.0.0.1 voter", "127.0.0.2 voter", "127.0.0.4 voter", "127.0.0.5 learner");
        assertThat(call(admin.at("127.0.0.5", port), "GET", "k")).isEqualTo("v");
        try (RetryingClient client = RetryingClient.connect(List.of(admin))) {
          int number = NodeFolder.config(out.resolve("127.0.0.5")).get(Directives.NODE_ID);
          assertThat(Words.error(client.call("RAFT", "PROMOTE", number))).contains("cluster-peers");
        }
      }
      ToolRun.succeeding("init", "--cluster-dir", out, "--remove", "127.0.0.5");
      awaitMembers(admin, "127.0.0.1 voter", "127.0.0.2 voter", "127.0.0.4 voter down");
    }

    for (String file :
        List.of(
            "127.0.0.1/heartwood.conf",
            "127.0.0.2/heartwood.conf",
            "127.0.0.4/heartwood.conf",
            "archiver/archive.env")) {
      assertThat(out.resolve(file))
          .content()
          .contains("127.0.0.4")
          .doesNotContain("127.0.0.3", "127.0.0.5");
    }
    assertThat(out.resolve("retired/127.0.0.3-1/data")).isNotEmptyDirectory();
  }

  @Test
  @SuppressWarnings("try") // The node is reached through its port.
  void olderClusterGetsAnArchiveUserThatChangesNothing(@TempDir Path out) throws Exception {
    ToolRun.succeeding("init", "--out", out, "--port", port, "127.0.0.1");
    Files.delete(out.resolve("archive-password"));
    Directories.delete(out.resolve("archiver"));
    NodeFolder.putUser(out.resolve("127.0.0.1"), "archive", "");
    ClientTls tls = new ClientTls(Authorities.read("" + out.resolve("ca.crt"), ""), null, "");

    try (ServerNode node = start(out.resolve("127.0.0.1"))) {
      ToolRun.succeeding("init", "--cluster-dir", out, "--archiver");

      List<ClientOptions> archive =
          List.of(
              ClientOptions.of("127.0.0.1", port)
                  .withTls(tls)
                  .withLogin("archive", secret(out, "archive-password")));
      ToolRights.ARCHIVE.require(archive);
      try (RetryingClient client = RetryingClient.connect(archive)) {
        assertThat(Words.error(client.call("SET", "k", "v"))).startsWith("NOPERM");
        assertThat(Words.error(client.call("RAFT", "REMOVE", 1))).startsWith("NOPERM");
      }
    }
    assertThat(out.resolve("archiver/heartwood-archive.service")).exists();
  }

  @Test
  @SuppressWarnings("try") // The node is reached through its port.
  void oldSecretsWorkUntilTheyAreDropped(@TempDir Path out) throws Exception {
    ToolRun.succeeding("init", "--out", out, "--port", port, "127.0.0.1");
    ClientTls tls = new ClientTls(Authorities.read("" + out.resolve("ca.crt"), ""), null, "");
    ClientOptions stranger = ClientOptions.of("127.0.0.1", port).withTls(tls);
    String oldPassword = secret(out, "archive-password");
    String oldToken = secret(out, "admin-token");

    try (ServerNode node = start(out.resolve("127.0.0.1"))) {
      ToolRun.succeeding("init", "--cluster-dir", out, "--rotate", "archive-password");
      ToolRun.succeeding("init", "--cluster-dir", out, "--rotate", "admin-token");
      String password = secret(out, "archive-password");
      String token = secret(out, "admin-token");
      ToolRun.succeeding("init", "--cluster-dir", out, "--rotate", "admin-token");
      assertThat(List.of(statusCode(tls, oldToken), statusCode(tls, token))).containsOnly(200);
      assertThat(List.of(oldPassword, password)).allMatch(each -> logsIn(stranger, each));

      ToolRun.succeeding("init", "--cluster-dir", out, "--drop-old", "archive-password");
      ToolRun.succeeding("init", "--cluster-dir", out, "--drop-old", "admin-token");
      Files.writeString(out.resolve("archive-password"), oldPassword);
      Files.writeString(out.resolve("admin-token"), oldToken);
      for (String outdated : List.of("archive-password", "admin-token")) {
        assertThat(ToolRun.failing("init", "--cluster-dir", out, "--drop-old", outdated))
            .contains("does not accept");
      }

      assertThat(List.of(statusCode(tls, oldToken), statusCode(tls, token)))
          .containsExactly(401, 200);
      assertThat(List.of(oldPassword, password))
          .filteredOn(each -> logsIn(stranger, each))
          .containsExactly(password);
      assertThat(ToolRun.failing("init", "--cluster-dir", out, "--rotate", "typo-password"))
          .contains("no user typo");
    }
  }

  private static boolean logsIn(ClientOptions stranger, String password) {
    try (RetryingClient client = RetryingClient.connect(List.of(stranger))) {
      return Words.error(client.call("AUTH", "archive", password)) == null;
    }
  }

  private static void awaitMembers(ClientOptions admin, String... expected) {
    try (RetryingClient client = RetryingClient.connect(List.of(admin))) {
      Supplier<List<String>> members =
          () ->
              Words.list(client.call("RAFT", "MEMBERS")).stream()
                  .map(InitClusterTest::describe)
                  .sorted()
                  .toList();
      List<String> wanted = List.of(expected);
      Await.value("the members " + wanted, members, wanted::equals);
    }
  }

  private static String describe(Reply member) {
    boolean isOnline = Words.text(Words.field(member, "health")).equals("online");
    return Words.text(Words.field(member, "host"))
        + " "
        + Words.text(Words.field(member, "vote"))
        + (isOnline ? "" : " down");
  }

  private static void assertOnCallToolsReachThreeNodes(Path out) throws IOException {
    // A node that has just joined may not have the users yet.
    Await.value(
        "three replies",
        Duration.ofMinutes(1),
        () -> ToolRun.of("cli", "--cluster-dir", out, "--all-nodes", "PING").text(),
        text -> text.lines().filter("PONG"::equals).count() == 3);
    Path report = out.resolve("report");
    ToolRun.succeeding("bug-report", "--cluster-dir", out, "--to", report);
    assertThat(Files.readAllLines(report))
        .filteredOn(line -> line.matches("==== n\\d+ (threads|settings)"))
        .hasSize(6);
    assertThat(report)
        .content()
        .doesNotContain(secret(out, "admin-password"), secret(out, "admin-token"), "PRIVATE KEY");
  }

  private static ServerNode start(Path folder) {
    return ServerNode.start(NodeFolder.config(folder), folder.resolve("heartwood.conf"));
  }

  private static String call(ClientOptions options, Object... words) {
    try (RetryingClient client = RetryingClient.connect(List.of(options))) {
      return Words.text(client.call(words));
    }
  }

  private static String secret(Path out, String name) throws IOException {
    return Files.readString(out.resolve(name)).strip();
  }

  private int statusCode(ClientTls tls, String token) throws Exception {
    URI uri = URI.create("https://127.0.0.1:" + (port + NodeFolder.ADMIN_OFFSET) + "/v1/status");
    HttpRequest request =
        HttpRequest.newBuilder(uri).header("Authorization", "Bearer " + token).build();
    HttpClient client = HttpClient.newBuilder().sslContext(tls.context()).build();
    return client.send(request, BodyHandlers.discarding()).statusCode();
  }
}
