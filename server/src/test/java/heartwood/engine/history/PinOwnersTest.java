package heartwood.engine.history;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.space.StateSpace;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** A pin belongs to its user, and one user cannot take all pins or hold history for ever. */
class PinOwnersTest {
  private static final String PINNED = "*5";

  private final DispatchRig rig = new DispatchRig().lead();
  private final ScriptedClient admin = rig.proxiedClient();

  private ScriptedClient tenant(String name) {
    rig.ask(admin, "ACL SETUSER " + name + " on nopass ~" + name + ":* +@read +@write +@history");
    return rig.loggedIn(name);
  }

  private void passDays(int days) {
    rig.clockMillis += TimeUnit.DAYS.toMillis(days);
    rig.monotonicNanos += TimeUnit.DAYS.toNanos(days);
    rig.ask(admin, "SET time " + rig.clockMillis);
    sweep();
  }

  private void sweep() {
    rig.tick(20);
  }

  @Test
  void onlyOwnerOrAdministratorMovesOrRemovesAPin() {
    ScriptedClient alice = tenant("alice");
    ScriptedClient bob = tenant("bob");
    rig.ask(alice, "TIMELINE PIN p now", "TIMELINE PIN q now");

    assertThat(rig.ask(bob, "TIMELINE PIN p now")).startsWith("-NOPERM");
    assertThat(rig.ask(bob, "TIMELINE UNPIN p")).startsWith("-NOPERM");
    assertThat(rig.ask(alice, "TIMELINE PIN p now")).startsWith(PINNED);
    assertThat(rig.ask(alice, "TIMELINE UNPIN p")).isEqualTo(":1");
    assertThat(rig.ask(admin, "TIMELINE UNPIN q")).isEqualTo(":1");
  }

  @Test
  void tenantListsOnlyItsOwnPinsButReadsAtAny() {
    ScriptedClient alice = tenant("alice");
    rig.ask(admin, "SET alice:1 old", "TIMELINE PIN friday now", "DEL alice:1");
    rig.ask(alice, "TIMELINE PIN mine now");

    assertThat(rig.ask(alice, "TIMELINE PINS")).contains("mine").doesNotContain("friday");
    assertThat(rig.ask(alice, "AT #friday GET alice:1")).isEqualTo("$3 old");
    rig.ask(admin, "ACL SETUSER alice %R~*");
    assertThat(rig.ask(alice, "TIMELINE PINS")).contains("mine", "friday");
  }

  @Test
  void pinOfVersion3IsAnyonesAndThenTheAdministrators() {
    OldCluster old = new OldCluster(3);
    old.ask("ACL SETUSER alice on nopass ~alice:* +@read +@write +@history", "TIMELINE PIN p now");
    assertThat(old.ask("AUTH alice x", "TIMELINE PIN p now EX 99999999")).startsWith(PINNED);

    DispatchRig upgraded = old.upgrade();

    assertThat(upgraded.ask(upgraded.loggedIn("alice"), "TIMELINE UNPIN p")).startsWith("-NOPERM");
    assertThat(upgraded.ask(upgraded.proxiedClient(), "TIMELINE UNPIN p")).isEqualTo(":1");
  }

  @Test
  void pinStaysWithItsUserAndNotWithTheName() {
    rig.ask(admin, "ACL SETUSER alice on nopass ~* &* +@all");
    rig.ask(rig.loggedIn("alice"), "TIMELINE PIN p now");
    rig.ask(admin, "ACL SETUSER alice reset");
    assertThat(rig.ask(tenant("alice"), "TIMELINE PIN p now")).startsWith(PINNED);

    rig.ask(admin, "ACL DELUSER alice");

    assertThat(rig.ask(tenant("alice"), "TIMELINE UNPIN p")).startsWith("-NOPERM");
  }

  @Test
  void oneUserLeavesPinsForOthersAndAllLeaveSomeForAdministrators() {
    for (String name : new String[] {"a", "b", "c", "d"}) {
      ScriptedClient user = tenant(name);
      for (int i = 0; i < 128; i++) {
        rig.ask(user, "TIMELINE PIN " + name + i + " now");
      }
      assertThat(rig.ask(user, "TIMELINE PINS")).startsWith(name.equals("d") ? "*16 " : "*32 ");
      assertThat(rig.ask(user, "TIMELINE PIN " + name + "0 now")).startsWith(PINNED);
    }

    assertThat(rig.ask(admin, "TIMELINE PIN p now")).startsWith(PINNED);
  }

  @Test
  void renewedPinOfATenantKeepsItsMomentOnlyAWeekBeyondTheRetention() {
    ScriptedClient alice = tenant("alice");
    assertThat(rig.ask(alice, "TIMELINE PIN p now EX 1000000")).startsWith("-NOPERM");
    rig.ask(alice, "SET alice:1 old", "TIMELINE PIN p now", "DEL alice:1");
    passDays(1);

    passDays(5);
    assertThat(rig.ask(alice, "TIMELINE PIN p #p", "AT #p GET alice:1")).isEqualTo("$3 old");
    passDays(5);
    assertThat(rig.ask(alice, "AT #p GET alice:1")).startsWith("-COMPACTED");
  }

  @Test
  void onlyAnAdministratorsPinKeepsMoreThanTwiceTheBytesOfHistory() {
    ScriptedClient alice = tenant("alice");
    rig.ask(admin, "TIMELINE SET history-max-bytes 1mb");
    rig.ask(alice, "TIMELINE PIN tenants now");

    writeKilobytes(1500);
    assertThat(rig.ask(admin, "AT #tenants DBSIZE")).isEqualTo(":0");
    rig.ask(admin, "TIMELINE PIN admins now");
    writeKilobytes(3000);
    assertThat(rig.ask(admin, "AT #tenants DBSIZE")).startsWith("-COMPACTED");
    assertThat(rig.ask(admin, "AT #admins DBSIZE")).isEqualTo(":1");
  }

  @Test
  void aTenantsPinGivesWayToASmallDisk() {
    rig.stateSpace = new StateSpace(0, 0, 512 << 10, true);
    rig.ask(tenant("alice"), "TIMELINE PIN p now");

    for (int i = 0; i < 5; i++) {
      writeKilobytes(300);
    }

    assertThat(rig.ask(admin, "AT #p DBSIZE")).startsWith("-COMPACTED");
  }

  private void writeKilobytes(int count) {
    for (int i = 0; i < count / 100; i++) {
      rig.clockMillis += 1000;
      rig.ask(admin, "SET k " + "v".repeat(100_000));
    }
    sweep();
  }
}
