package heartwood.server.dispatch;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** SELECT and AUTH inside a transaction decide where and as whom the later commands run. */
class TransactionLoginTest {
  private final DispatchRig rig = new DispatchRig();
  private final ScriptedClient admin = rig.proxiedClient();
  private final ScriptedClient client = rig.proxiedClient();

  @BeforeEach
  void logIn() {
    rig.lead();
    last(admin, "ACL SETUSER alice on >a ~* +@all", "ACL SETUSER bob on >b ~b:* +@all -select");
    assertThat(last(client, "AUTH alice a")).isEqualTo("+OK");
  }

  private String last(ScriptedClient sender, String... commands) {
    sender.run(commands);
    return sender.lastHeard();
  }

  @Test
  void refusedSelectHasNoEffect() {
    last(client, "MULTI", "SELECT 1", "SET k v");
    last(admin, "ACL SETUSER alice -select");

    assertThat(last(client, "EXEC")).startsWith("*2 -NOPERM").endsWith("+OK");

    assertThat(last(admin, "EXISTS k")).isEqualTo(":1");
    assertThat(client.atNode().database()).isZero();
  }

  @Test
  void selectThatHasMovedAWriteIsNotRefusedAfterwards() {
    rig.isApplyStuck = true;
    last(admin, "ACL SETUSER alice -select");
    last(client, "MULTI", "SELECT 1", "SET k v", "EXEC");

    rig.isApplyStuck = false;

    assertThat(last(client)).isEqualTo("*2 +OK +OK");
    assertThat(last(client, "EXISTS k")).isEqualTo(":1");
  }

  @Test
  void commandsAfterAuthNeedTheRightsOfTheNewUser() {
    last(client, "MULTI", "SET a:1 v", "AUTH bob b", "SET a:2 v", "SELECT 1", "INCR b:1");

    assertThat(last(client, "EXEC")).matches("\\*5 \\+OK \\+OK -NOPERM .* -NOPERM .* :1");

    assertThat(client.atNode().user()).isEqualTo("bob");
    assertThat(last(admin, "EXISTS a:1 a:2 b:1")).isEqualTo(":2");
  }

  @Test
  void wrongPasswordKeepsTheUser() {
    assertThat(last(client, "MULTI", "AUTH bob wrong", "INCR a:1", "EXEC"))
        .matches("\\*2 -WRONGPASS .* :1");

    assertThat(client.atNode().user()).isEqualTo("alice");
  }

  @Test
  void authHasNoEffectIfAWatchedKeyHasChanged() {
    last(client, "WATCH k", "MULTI", "AUTH bob b");
    last(admin, "SET k v");

    assertThat(last(client, "EXEC")).isEqualTo("*-1");

    assertThat(client.atNode().user()).isEqualTo("alice");
  }

  @Test
  void scriptAfterAuthDoesNotGetTheRightsOfTheFormerUser() {
    last(client, "MULTI", "AUTH bob b", "EVAL return(redis.call('incr','a:1')) 0");

    assertThat(last(client, "EXEC")).startsWith("*2 +OK -ERR");

    assertThat(last(admin, "EXISTS a:1")).isEqualTo(":0");
  }

  @Test
  void authWithAMomentFailsInsideATransaction() {
    assertThat(last(client, "MULTI", "AUTH bob~now b", "EXEC")).startsWith("*1 -ERR");

    assertThat(client.atNode().user()).isEqualTo("alice");
  }
}
