package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.StartException;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Tag("slow")
@Isolated("changes the log level of the process")
class WarmUpTest {
  @Test
  void commandsRunWithoutTouchingTheNodesDataOrLeavingFiles(
      @TempDir Path temporary, @TempDir Path data) throws IOException {
    ServerConfig config =
        ServerConfig.defaults()
            .with(Directives.DIR, data.toString())
            .with(Directives.REQUIREPASS, "secret")
            .with(Directives.ELECTION_TIMEOUT_MS, 1500);
    Files.createDirectory(temporary.resolve(WarmUpCluster.prefixOf(config) + "crashed"));

    assertThat(WarmUp.run(config, Duration.ofSeconds(8), temporary)).isPositive();

    assertThat(temporary).isEmptyDirectory();
    assertThat(data).isEmptyDirectory();
  }

  @Test
  void aFailedWarmUpLetsTheNodeStartAndLog(@TempDir Path temporary) {
    WarmUp.before(onPort(0).with(Directives.LOGLEVEL, "warning"), temporary.resolve("missing"));

    assertThat(LoggerFactory.getLogger(WarmUp.class).isWarnEnabled()).isTrue();
  }

  @Test
  void aPortInUseIsReportedBeforeTheWarmUp(@TempDir Path temporary) throws IOException {
    try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
      assertThatThrownBy(() -> WarmUp.before(onPort(taken.getLocalPort()), temporary))
          .isInstanceOf(StartException.class)
          .hasMessageContaining("cannot be bound");
    }
  }

  private static ServerConfig onPort(int port) {
    return ServerConfig.defaults().with(Directives.PORT, port).with(Directives.WARM_UP_SECONDS, 1);
  }
}
