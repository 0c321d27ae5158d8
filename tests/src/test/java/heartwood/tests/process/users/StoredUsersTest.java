package heartwood.tests.process.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.resp.Reply;
import heartwood.server.StartException;
import heartwood.tests.cluster.FreePorts;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import heartwood.testsupport.HttpCall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users across restarts, and users from the configuration. */
@Tag("slow")
class StoredUsersTest {

  /** The first error of some commands on a new connection, or null. Semicolons separate them. */
  private static @Nullable String errorOf(int port, String commands) {
    try (RawConnection connection = RawConnection.open(port)) {
      for (String command : commands.split("; ", -1)) {
        String error = RawConnection.errorOf(connection.call(command.split(" ", -1)));
        if (error != null) {
          return error;
        }
      }
      return null;
    } catch (IOException e) {
      return e.toString();
    }
  }

  private static void await(int port, String commands) {
    Await.until(
        () -> commands + ": " + errorOf(port, commands), () -> errorOf(port, commands) == null);
  }

  @Test
  @Tag("long")
  void configuredUsersInitializeAClusterAndALoneNodeKeepsLaterChanges() {
    String[] users = "--user default off --user admin on >first ~* &* +@all".split(" ", -1);
    try (LocalCluster cluster = LocalCluster.of(3, users)) {
      int node = cluster.follower();
      int port = cluster.address(node).proxyPort();
      assertThat(errorOf(port, "SET k v")).matches("(NOAUTH|LOADING|CLUSTERDOWN).*");
      await(port, "AUTH admin first; SET k v");
      assertThat(errorOf(port, "GET k")).startsWith("NOAUTH");
      await(port, "AUTH admin first; TIMELINE PIN p now");
      assertThat(errorOf(port, "AUTH admin~#p first; GET k; SET k w"))
          .as("the leader resolves a pin for a client that has not logged in yet")
          .startsWith("ASOF connection is frozen");

      assertThat(errorOf(port, "AUTH admin first; ACL SETUSER admin resetpass >second")).isNull();
      for (int each = 1; each <= 3; each++) {
        cluster.stop(each);
      }
      cluster.start(node);

      assertThat(errorOf(port, "AUTH admin first")).startsWith("WRONGPASS");
      assertThat(errorOf(port, "AUTH admin second; ACL WHOAMI")).isNull();
    }
  }

  @Test
  @Tag("long")
  void aclFileIsSavedAndLoadedAsAWhole(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(directory.resolve("users.acl"), "user old on >pw ~größe:* +get\n");
    try (LocalCluster cluster = LocalCluster.of(1, "--aclfile", file.toString())) {
      int port = cluster.address(1).proxyPort();
      cluster.call(1, "ACL", "SETUSER", "new", "on", ">hunter2", "(~a +get)");
      Reply saved = cluster.call(1, "ACL", "LIST");
      cluster.call(1, "ACL", "SAVE");
      assertThat(Files.readAllLines(file)).isEqualTo(Replied.texts(saved));
      cluster.call(1, "ACL", "DELUSER", "new");
      cluster.call(1, "ACL", "SETUSER", "extra");

      cluster.call(1, "ACL", "LOAD");
      assertThat(cluster.call(1, "ACL", "LIST")).isEqualTo(saved);
      assertThat(errorOf(port, "AUTH old pw; GET größe:1")).isNull();

      Files.writeString(file, "user fine on\nuser broken +nosuch\n");
      assertThat(errorOf(port, "ACL LOAD")).contains("users.acl:2:", "+nosuch");
      assertThat(cluster.call(1, "ACL", "LIST")).isEqualTo(saved);
      cluster.stop(1);
      assertThatThrownBy(() -> cluster.start(1))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("users.acl:2:");
    }
  }

  @Test
  void whatAnAclFileLacksGrantsNothing(@TempDir Path directory) throws IOException {
    Path file =
        Files.writeString(
            directory.resolve("users.acl"),
            "user default on nopass ~* alldbs +@all\nuser gone on >pw ~a +get +publish\n");
    try (LocalCluster cluster = LocalCluster.of(1, "--aclfile", "" + file, "--requirepass", "pw")) {
      int port = cluster.address(1).proxyPort();
      assertThat(errorOf(port, "GET k")).startsWith("NOAUTH");
      assertThat(errorOf(port, "AUTH pw; ACL SETUSER default resetpass >own")).isNull();
      Files.writeString(file, "");

      cluster.stop(1);
      cluster.start(1, "--requirepass", "");
      assertThat(errorOf(port, "AUTH gone pw")).startsWith("WRONGPASS");
      assertThat(errorOf(port, "AUTH own; ACL LOAD")).isNull();

      assertThat(errorOf(port, "GET k")).startsWith("NOAUTH");
    }
  }

  @Test
  void emptyNodeCannotSetTheClustersPassword() {
    try (LocalCluster cluster = LocalCluster.firstOf(3)) {
      assertThat(errorOf(cluster.address(1).proxyPort(), "CONFIG SET requirepass mine"))
          .startsWith("LOADING");
    }
  }

  @Test
  void removingTheOnlyLineOpensANodeWithAnEvent() throws IOException {
    try (LocalCluster cluster = LocalCluster.withAdminPorts(1, "--requirepass", "pw")) {
      cluster.stop(1);
      cluster.start(1, "--requirepass", "");

      cluster.call(1, "SET", "k", "v");
      assertThat(HttpCall.to(cluster.address(1).adminPort(), "/v1/status").get().body())
          .contains("n1 needs NO PASSWORD now");
    }
  }

  @Test
  void passwordIsBytesAndDenialsAreCounted() throws IOException {
    try (LocalCluster cluster = LocalCluster.of(1);
        RawConnection client = cluster.connect(1)) {
      int port = cluster.address(1).proxyPort();
      await(port, "ACL SETUSER app on >pw ~a +get +publish");
      for (String denied : List.of("DEL a", "GET b", "GET c", "PUBLISH d e")) {
        errorOf(port, "AUTH app pw; " + denied);
      }
      assertThat(cluster.info(1, "stats"))
          .containsEntry("acl_access_denied_cmd", "1")
          .containsEntry("acl_access_denied_key", "2")
          .containsEntry("acl_access_denied_channel", "1");
      client.call("CONFIG", "RESETSTAT");
      assertThat(cluster.info(1, "stats")).containsEntry("acl_access_denied_key", "0");

      client.sendBytes("CONFIG SET requirepass ab\u00e9\u00ff\r\nAUTH ab\u00e9\u00ff\r\n");
      client.flush();
      client.receive();

      assertThat(RawConnection.errorOf(client.receive())).isNull();
      assertThat(errorOf(port, "AUTH ab\ufffd\ufffd")).startsWith("WRONGPASS");
    }
  }

  @Test
  void requirepassReplacesPasswordsFromSetUser() {
    try (LocalCluster cluster = LocalCluster.of(1)) {
      int port = cluster.address(1).proxyPort();
      await(port, "ACL SETUSER default >own");
      assertThat(errorOf(port, "PING")).startsWith("NOAUTH");

      cluster.stop(1);
      cluster.start(1, "--requirepass", "edited");
      assertThat(errorOf(port, "AUTH own")).startsWith("WRONGPASS");
      await(port, "AUTH edited; ACL SETUSER default resetpass >own");

      errorOf(port, "AUTH own; CONFIG SET requirepass edited"); // A slow disk may delay the OK.
      assertThat(errorOf(port, "AUTH own")).startsWith("WRONGPASS");
      assertThat(errorOf(port, "AUTH edited")).isNull();
    }
  }

  @Test
  void sentinelPortServesEveryEnabledUser() {
    int sentinel = FreePorts.find(1).get(0);
    try (LocalCluster cluster =
        LocalCluster.of(1, "--sentinel-port", "" + sentinel, "--requirepass", "pw")) {
      await(
          cluster.address(1).proxyPort(),
          "AUTH pw; ACL SETUSER app on >pw; ACL SETUSER former off >pw");

      assertThat(errorOf(sentinel, "SENTINEL MASTERS")).startsWith("NOAUTH");
      assertThat(errorOf(sentinel, "AUTH former pw")).startsWith("WRONGPASS");
      await(sentinel, "AUTH app pw; SENTINEL MASTERS; SUBSCRIBE +switch-master");
    }
  }
}
