package heartwood.tests.process.users;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import heartwood.tests.cluster.Replied;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Users whose lines are removed from the ACL files of a cluster. Each node has its own file. */
@Tag("slow")
@Tag("long")
class RemovedUsersTest {
  private static final String ADMIN = "admin on >pw ~* &* +@all";
  private static final String GONE = "gone on >pw ~* +get";
  private static final String OTHER = "other on >pw ~* +get";
  private static final String WAITING = "warning_UserNotDeleted";
  private static final String KEPT = "warning_ChangedUserKept";
  private static final List<Integer> NODES = List.of(1, 2, 3);

  private final Path directory;
  private LocalCluster cluster;

  RemovedUsersTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void userIsDeletedOnceNoMemberHasItsLine() throws IOException {
    found(ADMIN, GONE, OTHER);
    call(1, "ACL SETUSER made on >pw");

    restart(1, ADMIN);
    restart(2, ADMIN);
    awaitWarning(2, WAITING, "gone, other");
    assertThat(users(1)).contains("gone", "other");
    restart(3, ADMIN, OTHER);

    awaitUsers("admin", "default", "made", "other");
    awaitWarning(1, WAITING, "access: other.");
    restart(1, ADMIN, OTHER);
    assertThat(info(1)).doesNotContainKey(WAITING);
  }

  @Test
  void userThatOnlyAFollowersFileHadIsDeleted() throws IOException {
    found(ADMIN);
    int follower = cluster.follower();
    restart(follower, ADMIN);
    write(follower, ADMIN, GONE);
    call(follower, "ACL LOAD");
    awaitUsers("admin", "default", "gone");

    restart(follower, ADMIN);

    awaitUsers("admin", "default");
  }

  @Test
  void stoppedMemberMayStillHaveTheLine() throws IOException {
    found(ADMIN, GONE);
    cluster.stop(3);
    restart(1, ADMIN);
    restart(2, ADMIN);
    awaitWarning(2, WAITING, "gone");
    cluster.awaitTicks(cluster.awaitLeader(), 20);
    assertThat(users(1)).contains("gone");

    cluster.start(3, "--aclfile", write(3, ADMIN));

    awaitUsers("admin", "default");
  }

  @Test
  void userThatACommandHasChangedStaysWithAWarning() throws IOException {
    found(ADMIN, GONE, OTHER, "again on >pw");
    call(1, "ACL SETUSER other +set");
    call(1, "ACL DELUSER again");
    restartAll(ADMIN, GONE, OTHER, "again on >pw");

    restartAll(ADMIN);
    call(1, "ACL SETUSER again on >pw");

    awaitUsers("admin", "again", "default", "other");
    awaitWarning(1, KEPT, "other");
    call(1, "ACL DELUSER other");
    Await.until("the end of the warning", () -> !info(1).containsKey(KEPT));
  }

  @Test
  void editThatWasNeverLoadedDoesNotSaveAUser() throws IOException {
    found(ADMIN, GONE);
    restartAll(ADMIN, GONE + " +set");

    restartAll(ADMIN);

    awaitUsers("admin", "default");
  }

  @Test
  void defaultAndTheLastAdministratorStay() throws IOException {
    found("default on >pw ~* +info +ping +raft", ADMIN, GONE);

    restartAll();

    awaitUsers("admin", "default");
    awaitWarning(1, WAITING, "access: admin.");
  }

  @Test
  void startWithoutTheDirectiveIsNoEditOfTheFile() throws IOException {
    found(ADMIN, GONE);
    for (int node : NODES) {
      cluster.restart(node, "--aclfile", "");
      awaitLogin(node);
    }
    cluster.awaitTicks(cluster.awaitLeader(), 20);
    assertThat(users(1)).contains("gone");

    restartAll(ADMIN);

    awaitUsers("admin", "default");
  }

  private void found(String... lines) throws IOException {
    cluster = LocalCluster.of(3, "--aclfile", write(0, lines));
    cluster.allowElections();
    NODES.forEach(this::awaitLogin);
    NODES.forEach(node -> cluster.awaitTicks(node, 1));
  }

  private String write(int node, String... lines) throws IOException {
    List<String> users = Stream.of(lines).map(line -> "user " + line).toList();
    return Files.write(directory.resolve(node + ".acl"), users).toString();
  }

  private void restart(int node, String... lines) throws IOException {
    cluster.restart(node, "--aclfile", write(node, lines));
    awaitLogin(node);
  }

  private void restartAll(String... lines) throws IOException {
    for (int node : NODES) {
      restart(node, lines);
    }
  }

  private void awaitLogin(int node) {
    Await.until("a read at node " + node, () -> RawConnection.errorOf(ask(node, "GET k")) == null);
  }

  private void awaitUsers(String... names) {
    for (int node : NODES) {
      Await.until(() -> "users: " + users(node), () -> users(node).equals(List.of(names)));
    }
  }

  private void awaitWarning(int node, String name, String text) {
    Await.until(
        () -> name + " in " + info(node), () -> info(node).getOrDefault(name, "").contains(text));
  }

  private Map<String, String> info(int node) {
    return Replied.fields(ask(node, "INFO server"));
  }

  private List<String> users(int node) {
    return Replied.texts(ask(node, "ACL USERS"));
  }

  private void call(int node, String command) {
    assertThat(RawConnection.errorOf(ask(node, command))).isNull();
  }

  private Reply ask(int node, String command) {
    try (RawConnection client = RawConnection.open(cluster.address(node).proxyPort())) {
      client.call("AUTH", "admin", "pw");
      return client.call(command.split(" ", -1));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
