package heartwood.engine.command.acl;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.version.Feature;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.OldCluster;
import heartwood.server.dispatch.ScriptedClient;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A change of one user reads no others, and still keeps the limits and the node's table right. */
class ManyUsersTest {
  private static final String FULL = "-ERR there can be at most 10000 users";

  private final OldCluster old = new OldCluster(Feature.USER_TOTALS.since() - 1);
  private final DispatchRig rig = old.rig;
  private final ScriptedClient admin = rig.proxiedClient();

  private void create(int from, int to) {
    for (int i = from; i < to; i++) {
      assertThat(admin.ask("ACL SETUSER user" + i)).isEqualTo("+OK");
    }
  }

  private long rowsScannedByChanges() {
    long before = rig.state.store().scanSteps();
    assertThat(admin.ask("ACL SETUSER alice on")).isEqualTo("+OK");
    assertThat(admin.ask("ACL SETUSER alice off")).isEqualTo("+OK");
    assertThat(admin.ask("ACL DELUSER alice " + "x".repeat(1000))).isEqualTo(":1");
    return rig.state.store().scanSteps() - before;
  }

  @Test
  void changeScansNoMoreRowsAmongManyUsersThanAmongFew() {
    old.upgrade();
    create(0, 10);
    long amongFew = rowsScannedByChanges();

    create(10, 200);

    assertThat(rowsScannedByChanges()).isLessThanOrEqualTo(amongFew);
  }

  @Test
  @Tag("long")
  void usersFromBeforeTheUpgradeCountForTheLimit() {
    for (int i = 0; i < 10; i++) {
      assertThat(old.ask("ACL SETUSER user" + i)).endsWith("+OK");
    }
    assertThat(UserRows.head(rig.state.store().read()).totals()).isNull();
    old.upgrade();
    create(10, 10_000);

    assertThat(admin.ask("ACL SETUSER alice")).startsWith(FULL);
    assertThat(admin.ask("ACL SETUSER user3 on")).isEqualTo("+OK");
    assertThat(admin.ask("ACL DELUSER user3 user3 bob")).isEqualTo(":1");
    assertThat(admin.ask("ACL SETUSER alice")).isEqualTo("+OK");
    assertThat(admin.ask("ACL SETUSER bob")).startsWith(FULL);
  }

  @Test
  void tableAndTotalsAgreeWithTheRowsAfterEachChange() {
    old.upgrade();
    create(0, 1);
    Random random = new Random(1);
    for (int i = 0; i < 300; i++) {
      String name = "user" + random.nextInt(12);
      List<String> changes =
          List.of(
              "SETUSER " + name + " ~key" + i,
              "SETUSER " + name + " resetkeys",
              "SETUSER default resetchannels &channel" + i,
              "DELUSER " + name + " user" + random.nextInt(12));
      admin.ask("ACL " + changes.get(random.nextInt(changes.size())));

      UserTable kept = rig.engine.logins().users().table();
      UserTable read = UserTable.of(rig.state.store().read());
      assertThat(kept.all().stream().map(UserLines::of))
          .containsExactlyElementsOf(read.all().stream().map(UserLines::of).toList());
      for (int number = -1; number <= i + 2; number++) {
        assertThat(nameOf(kept, number)).isEqualTo(nameOf(read, number));
      }
      assertThat(UserRows.head(rig.state.store().read()).totals())
          .isEqualTo(UserRows.Totals.of(UserRows.all(rig.state.store().read())));
    }
  }

  @Test
  void tableNamesOnlyTheUsersThatHaveChangedSinceAnEarlierOne() {
    old.upgrade();
    create(0, 10);
    UserTable before = rig.engine.logins().users().table();

    admin.ask("ACL SETUSER alice");
    admin.ask("ACL SETUSER user4 on");
    admin.ask("ACL DELUSER user2 user9");

    UserTable after = rig.engine.logins().users().table();
    assertThat(after.namesChangedSince(before)).containsExactly("alice", "user2", "user4", "user9");
    assertThat(before.namesChangedSince(after)).containsExactly("alice", "user2", "user4", "user9");
    assertThat(after.namesChangedSince(after)).isEmpty();
  }

  private static String nameOf(UserTable table, int number) {
    User user = table.numbered(number);
    return user == null ? "" : user.name();
  }
}
