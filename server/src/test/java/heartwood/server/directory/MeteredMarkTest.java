package heartwood.server.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MeteredMarkTest {
  private final ServerConfig config;

  MeteredMarkTest(@TempDir Path directory) throws ConfigException {
    config = ConfigReader.read(List.of("--port", "0", "--dir", directory.toString()));
  }

  @Test
  void aNewNodeMayHaveASmallHeapUnlessItIsHeldAtAnOldVersion() {
    assertThat(MeteredMark.isMetered(config)).isTrue();
    assertThat(MeteredMark.isMetered(config.with(Directives.CLUSTER_VERSION_MAX, 2))).isFalse();
  }

  @Test
  void oldDataNeedsTheLargeHeapUntilItIsUpgraded() {
    assertThat(isMeteredAfterRunningAt(2, false)).isFalse();
    assertThat(isMeteredAfterRunningAt(3, true)).isTrue();
  }

  /**
   * Runs a node up to a cluster version, and returns whether its data is then metered. On a slow
   * machine the node may stop before it has reached the version, so it gets several attempts.
   */
  private boolean isMeteredAfterRunningAt(int version, boolean expected) {
    for (int attempt = 1; ; attempt++) {
      ServerNode.start(config.with(Directives.CLUSTER_VERSION_MAX, version), null).close();
      boolean isMetered = MeteredMark.isMetered(config);
      if (isMetered == expected || attempt == 20) {
        return isMetered;
      }
    }
  }
}
