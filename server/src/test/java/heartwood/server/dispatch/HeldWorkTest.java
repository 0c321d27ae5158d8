package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.acl.Rules;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A held command that is refused when it runs again leaves nothing to the next command. */
@Timeout(60)
class HeldWorkTest {
  private DispatchRig rig;
  private ScriptedClient admin;
  private ScriptedClient operator;

  @BeforeEach
  void lead(@TempDir Path directory) {
    rig = DispatchRig.withFlags("--aclfile", directory.resolve("users.acl").toString());
    rig.lead();
    admin = rig.proxiedClient();
    rig.ask(admin, "ACL SETUSER operator on nopass +@all");
    operator = rig.loggedIn("operator");
    operator.heard.clear();
  }

  @Test
  void aclLoadAfterARefusedAclSaveKeepsTheUsersOfTheFile() {
    operator.send("ACL SAVE");
    rig.ask(admin, "ACL SETUSER operator -acl|save");

    operator.send("ACL LOAD");
    while (operator.isHeld() && !Thread.interrupted()) {
      rig.context.tick();
      rig.settle();
    }

    assertThat(operator.heard).hasSize(2).endsWith("+OK");
    assertThat(rig.ask(admin, "ACL USERS")).contains("operator");
  }

  @Test
  void changeOfUsersThatWasRefusedWhileHeldIsForgotten() {
    DispatchRig node = DispatchRig.withFlags().lead();
    node.ask(node.client(), "ACL SETUSER operator on nopass +@all");
    ScriptedClient client = node.loggedIn("operator");
    node.isPeerUp = false;
    while (node.node.isLeader()) {
      node.tick();
    }
    client.send("ACL SETUSER intruder on nopass +@all");
    client.state().logOut();
    node.lead().tick();
    assertThat(client.heard).last().asString().startsWith("-NOAUTH");

    node.ask(client, "AUTH operator x", "ACL SETUSER guest");

    assertThat(node.ask(client, "ACL USERS")).contains("guest").doesNotContain("intruder");
  }

  @Test
  void aclSaveKeepsAPatternThatIsNotUtf8() {
    String[] words = {"ACL", "SETUSER", "binary", "~\u00ff\u0085*"};
    admin.sendBytes(Stream.of(words).map(Rules::bytes).toArray(byte[][]::new));
    rig.settle();
    String before = rig.ask(admin, "ACL GETUSER binary");

    operator.send("ACL SAVE", "ACL DELUSER binary", "ACL LOAD");
    while (operator.isHeld() && !Thread.interrupted()) {
      rig.context.tick();
      rig.settle();
    }

    assertThat(operator.heard).containsExactly("+OK", ":1", "+OK");
    assertThat(rig.ask(admin, "ACL GETUSER binary")).contains("$4 ~").isEqualTo(before);
  }

  @Test
  void queuedCommandDoesNotWaitForTheWorkOfARefusedOne() {
    register("slowlog|reset", new CompletableFuture<>());
    register("slowlog|len", CompletableFuture.completedFuture("done"));
    operator.send("MULTI", "SLOWLOG RESET", "SLOWLOG LEN", "EXEC");
    rig.ask(admin, "ACL SETUSER operator -slowlog|reset");

    rig.context.tick();
    rig.settle();

    assertThat(operator.heard).hasSize(4).last().asString().contains("NOPERM", "+done");
  }

  private void register(String name, CompletableFuture<String> work) {
    rig.engine
        .table()
        .connection(
            name, (args, client, reply) -> reply.simpleString(client.heldWork().await(() -> work)));
  }
}
