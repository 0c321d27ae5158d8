package heartwood.engine.command.acl;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which rules allow the administrative commands that Redis does not have. */
class AdminCommandsTest {
  private static final String TENANT = "~app:* +@read +@write +@history";
  private static final String ERASE = "TIMELINE SET history-retention 0";

  private final DispatchRig rig = new DispatchRig().lead();

  private ScriptedClient alice(String rules) {
    rig.ask(rig.proxiedClient(), "ACL SETUSER alice on nopass " + rules);
    return rig.loggedIn("alice");
  }

  @ParameterizedTest
  @CsvSource({
    TENANT + ", -NOPERM",
    "+@slow +@dangerous +@history, -NOPERM",
    "+@all -@admin +@write, -NOPERM",
    "+@all -@write, -NOPERM",
    "+@all -@dangerous, -NOPERM",
    "+@admin +@history, +OK",
    "+timeline|set, +OK",
    "~app:* +@all, +OK"
  })
  void onlyAdminAllOrItsNameAllowsErasingHistory(String rules, String reply) {
    assertThat(rig.ask(alice(rules), ERASE)).startsWith(reply);
  }

  @Test
  void leaderRefusesAnAdministrativeCommandThatAFollowerForwards() {
    ScriptedClient alice = alice(TENANT);
    alice.viaFollower();

    assertThat(rig.ask(alice, ERASE)).startsWith("-NOPERM");
  }

  @ParameterizedTest
  @CsvSource({"3, 1", "4, 0"})
  void loggedCommandHasTheRightsOfItsClusterVersion(int version, int allowed) {
    OldCluster old = new OldCluster(version);
    old.ask("ACL SETUSER alice on nopass " + TENANT + " +eval");
    String asks = "return(redis.acl_check_cmd('timeline','set','a','b')and(1)or(0))";

    assertThat(old.ask("AUTH alice x", "EVAL " + asks + " 0")).isEqualTo(":" + allowed);
  }
}
