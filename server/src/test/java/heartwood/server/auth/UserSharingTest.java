package heartwood.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.acl.Logins;
import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.raft.message.NodeId;
import heartwood.server.command.ConnectionFamilies;
import heartwood.server.dispatch.DispatchRig;
import heartwood.server.dispatch.ScriptedClient;
import heartwood.server.report.UserProgress;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A change of users is answered without a tick of its client's event loop. */
class UserSharingTest {
  private final DispatchRig rig = new DispatchRig();
  private final ScriptedClient admin = rig.proxiedClient();

  private UserSharing leadWith(Set<NodeId> peers, Path directory) {
    UserSharing sharing =
        new UserSharing(
            rig.state,
            Runnable::run,
            rig.engine.leadership(),
            rig.engine.logins(),
            () -> peers,
            List.of(),
            () -> {},
            isCurrent -> {},
            new LastConfiguration(directory),
            rig.config);
    PasswordChange password =
        new PasswordChange(0, 0, 0, PasswordHash.hashed(ConnectionFamilies.PASSWORD));
    rig.engine.logins().attachTo(new Logins.Sources(() -> password, () -> "", sharing));
    rig.lead();
    return sharing;
  }

  @Test
  void ownCheckpointWakesTheClient(@TempDir Path directory) {
    UserSharing sharing = leadWith(Set.of(), directory);
    admin.run("ACL SETUSER alice on");
    assertThat(sharing.needsTicks()).isTrue();
    sharing.tick();
    rig.settle();
    assertThat(sharing.needsTicks()).isTrue();
    assertThat(admin.heard).isEmpty();

    rig.state.store().checkpoint();
    sharing.tick();
    rig.settle();

    assertThat(admin.heard).containsExactly("+OK");
    assertThat(sharing.needsTicks()).isFalse();
  }

  @Test
  void lastPeersReportWakesTheClient(@TempDir Path directory) {
    UserSharing sharing = leadWith(Set.of(DispatchRig.PEER), directory);
    admin.run("ACL SETUSER alice on");
    long revision = sharing.progress().revision();
    sharing.heard(DispatchRig.PEER, new UserProgress(revision, 0, Set.of()));
    rig.state.store().checkpoint();
    sharing.tick();
    rig.settle();
    assertThat(admin.heard).isEmpty();

    sharing.heard(DispatchRig.PEER, new UserProgress(revision, revision, Set.of()));
    rig.settle();

    assertThat(admin.heard).containsExactly("+OK");
  }
}
