package heartwood.server.net.forward;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.resp.RespVersion;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigException;
import org.junit.jupiter.api.Test;

class UnloggedEffectsTest {
  /**
   * A follower can neither repeat these nor find them in its log. docs/reference/client-rules.md
   * lists them.
   */
  @Test
  void onlyTheDocumentedCommandsAreUncertainAtAHealthyFollower() throws ConfigException {
    assertThat(new FakeNode().table.all())
        .filteredOn(spec -> !spec.isWrite() && forwarded(spec).hasEffects())
        .map(CommandSpec::name)
        .containsExactlyInAnyOrder(
            "publish",
            "spublish",
            "ft.cursor|read",
            "raft|add",
            "raft|move",
            "raft|promote",
            "raft|remove",
            "raft|transfer",
            "failover");
  }

  private static ForwardedCommand forwarded(CommandSpec spec) {
    return new ForwardedCommand(spec, 0, 0, Arguments.of(spec.name()), RespVersion.RESP2, false);
  }
}
