package heartwood.engine.command.acl;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;

/** Who may use JSON commands, and from which cluster version on. */
class JsonAccessTest {
  private static final String SCRIPT = "EVAL return(redis.call('json.set','k','$','1')) 0";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient admin = rig.proxiedClient();

  @Test
  void scriptsOfVersion3KnowNoDocuments() {
    OldCluster old = new OldCluster(3);

    assertThat(old.ask(SCRIPT)).contains("Unknown Redis command");
    assertThat(old.ask("EXISTS k")).isEqualTo(":0");
    assertThat(old.upgrade().proxiedClient().ask(SCRIPT)).isEqualTo("+OK");
  }

  @Test
  void theCategoryGrantsJsonCommandsOnTheUsersKeys() {
    rig.ask(admin, "ACL SETUSER alice on nopass ~a:* +@json", "JSON.SET b $ 2");
    ScriptedClient alice = rig.loggedIn("alice");

    assertThat(rig.ask(alice, "JSON.SET a:1 $ 1")).isEqualTo("+OK");
    assertThat(rig.ask(alice, "JSON.MGET a:1 a:2 $")).isEqualTo("*2 $3 [1] $-1");
    assertThat(rig.ask(alice, "JSON.DEBUG MEMORY a:1")).startsWith(":");
    assertThat(rig.ask(alice, "JSON.MGET a:1 b $")).startsWith("-NOPERM");
    assertThat(rig.ask(alice, "JSON.MSET a:1 $ 1 b $ 1")).startsWith("-NOPERM");
    assertThat(rig.ask(alice, "JSON.DEBUG MEMORY b")).startsWith("-NOPERM");
    assertThat(rig.ask(alice, "DEL a:1")).startsWith("-NOPERM");
  }
}
