package heartwood.tests.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.rig.Certificates;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users at the admin port of a node that has a token, and a default user without a password. */
@Tag("long")
@Tag("slow")
class AdminLoginTest {
  private static final Duration BOUND = Duration.ofMinutes(1);

  @AutoClose
  private static final LocalCluster NODE = LocalCluster.withAdminPorts(1, "--admin-token", "t");

  @Test
  void loginIsCheckedAndUsedWithoutAToken() {
    try (LocalCluster open = LocalCluster.withAdminPorts(1)) {
      open.call(1, "ACL", "SETUSER", "reader", "on", ">right", "~*", "+get");

      for (String wrong : List.of(basic("reader:wrong"), "Basic !")) {
        assertThat(post(open, "/v1/command", wrong, "word=DEL&word=k")).startsWith("401");
        assertThat(post(open, "/v1/fault", wrong, "fault=elect")).startsWith("401");
        assertThat(get(open, "/metrics", wrong)).startsWith("401");
      }
      assertThat(post(open, "/v1/command", basic("reader:right"), "word=DEL&word=k"))
          .contains("NOPERM");
      assertThat(get(open, "/metrics", basic("reader:right"))).startsWith("200");
    }
  }

  @Test
  void nameOfAUserIsUtf8() {
    assertThat(post(NODE, "/v1/command", user("büro", "+acl|whoami"), "word=ACL&word=WHOAMI"))
        .startsWith("200 {\"reply\":\"b");
  }

  @Test
  void unknownOrContradictoryFieldIsRefused() {
    for (String fields : List.of("db=3", "Database=3", "database=0&database=3")) {
      assertThat(post(NODE, "/v1/command", "Bearer t", "word=PING&" + fields)).startsWith("400");
    }
  }

  @Test
  void statusNeedsAPasswordAndTheRightToInfo() {
    user("anyone", "nopass");
    user("gone", "off");

    assertThat(get(NODE, "/v1/status", user("ada", "on"))).startsWith("200 {");
    assertThat(get(NODE, "/v1/status", basic("whoever:t"))).startsWith("200 {");
    assertThat(get(NODE, "/v1/status", user("app", "-info"))).startsWith("401").contains("+info");
    for (String pair :
        List.of("ada:wrong", "default:", "default:x", ":", "", "anyone:x", "gone:pä:ss")) {
      assertThat(get(NODE, "/v1/status", basic(pair))).as(pair).startsWith("401");
      assertThat(post(NODE, "/v1/command", basic(pair), "word=PING")).as(pair).startsWith("401");
    }
    assertThat(get(NODE, "/v1/status", "Basic !")).startsWith("401");
    assertThat(post(NODE, "/v1/command", "Bearer t", "word=ACL&word=LOG&word=99"))
        .contains("\"gone\"");
  }

  @Test
  void userGainsNoOtherPowerOfTheToken() {
    String bob = user("bob", "+acl|whoami");

    assertThat(post(NODE, "/v1/command", bob, "word=ACL&word=WHOAMI")).contains("\"bob\"");
    assertThat(post(NODE, "/v1/command", bob, "word=GET&word=k")).contains("NOPERM");
    for (String form :
        List.of(
            "word=PING&user=default",
            "word=PING&word=reset&length=1&length=1",
            "word=Auth&word=default&word=x",
            "word=HELLO&word=2&word=AUTH&word=default&word=x")) {
      assertThat(post(NODE, "/v1/commands", bob, form)).as(form).startsWith("403");
    }
    assertThat(get(NODE, "/metrics", bob)).startsWith("401");
    assertThat(post(NODE, "/v1/fault", bob, "fault=elect")).startsWith("401");
  }

  @Test
  void infoNamesOnlyKeysThatTheUserMayRead() {
    String mailer = user("mailer", "~mail=+%");
    String info = "word=INFO&word=history";
    Await.until(
        "a busy key",
        BOUND,
        () -> {
          NODE.call(1, "SET", "mail=+%", "x".repeat(100_000));
          return post(NODE, "/v1/command", mailer, info).contains("key=mail");
        });

    assertThat(post(NODE, "/v1/command", user("shop", "~cart:*"), info))
        .contains("history_authors")
        .doesNotContain("key=mail");
  }

  @Test
  void streamEndsWithItsUserOrToken() {
    NODE.call(1, "CONFIG", "SET", "admin-token-extra", "old");
    CompletableFuture<?> ofToken = stream("Bearer old");
    for (String rule : List.of("off", "-info", "resetpass")) {
      CompletableFuture<?> ofUser = stream(user("eve", "on"));
      NODE.call(1, "ACL", "SETUSER", "eve", rule);
      Await.until("the end after " + rule, BOUND, ofUser::isDone);
    }
    assertThat(ofToken).isNotDone();

    NODE.call(1, "CONFIG", "SET", "admin-token-extra", "");

    Await.until("the end of the token's stream", BOUND, ofToken::isDone);
  }

  @Test
  void statusNeedsNoQuorum() {
    try (LocalCluster pair = LocalCluster.withAdminPorts(2, "--admin-token", "t")) {
      pair.awaitVersion();
      pair.call(1, "ACL", "SETUSER", "ada", "on", ">pw", "+info");

      pair.kill(2);

      Await.until(
          "a status without a leader",
          BOUND,
          () -> get(pair, "/v1/status", basic("ada:pw")).contains("\"leader\":null"));
    }
  }

  @Test
  void configuredUserSeesTheStatusAtOnceButCannotSkipClientCertificates(@TempDir Path directory)
      throws Exception {
    Path users = Files.writeString(directory.resolve("users.acl"), "user ada on >pw ~* +@all\n");
    String[] flags =
        new Certificates(directory)
            .flags("--admin-token", "t", "--tls-clients", "require", "--aclfile", users.toString());
    try (LocalCluster node = LocalCluster.withAdminPorts(1, flags)) {
      assertThat(get(node, "/v1/status", basic("ada:pw"))).startsWith("200");
      assertThat(post(node, "/v1/command", basic("ada:pw"), "word=PING"))
          .startsWith("403")
          .contains("certificate");
    }
  }

  /** Creates a user that may run INFO unless the rule says otherwise, and returns its header. */
  private static String user(String name, String rule) {
    NODE.call(1, "ACL", "SETUSER", name, "on", ">pä:ss", "+info", rule);
    return basic(name + ":pä:ss");
  }

  private static String basic(String pair) {
    return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
  }

  /** Opens an event stream. The result completes when the stream ends. */
  private static CompletableFuture<?> stream(String authorization) {
    CompletableFuture<Integer> status = new CompletableFuture<>();
    CompletableFuture<?> end =
        request(NODE, "/v1/events", authorization).stream(
            head -> {
              status.complete(head.statusCode());
              return HttpResponse.BodySubscribers.discarding();
            });
    assertThat(status).succeedsWithin(BOUND).isEqualTo(200);
    return end;
  }

  private static String get(LocalCluster cluster, String path, String authorization) {
    return textOf(request(cluster, path, authorization).get());
  }

  private static String post(LocalCluster cluster, String path, String authorization, String form) {
    return textOf(request(cluster, path, authorization).post(form));
  }

  private static HttpCall request(LocalCluster cluster, String path, String authorization) {
    return HttpCall.to(cluster.address(1).adminPort(), path)
        .headers("Authorization", authorization);
  }

  private static String textOf(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body();
  }
}
