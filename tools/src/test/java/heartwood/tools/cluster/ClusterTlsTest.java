package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClusterTlsTest {
  private final Path directory;

  ClusterTlsTest(@TempDir Path parent) {
    directory = parent.resolve("a cluster");
  }

  @Test
  void addedNodeInheritsTheTlsSettings() {
    ClusterFiles files = ClusterFiles.create(directory, 1, FreeBasePort.find(2));
    ClusterTls.turnOn(files);

    ServerConfig added = files.config(files.createJoining());

    assertThat(added.get(TlsDirectives.PEERS)).isEqualTo("require");
    assertThat(added.get(TlsDirectives.CA_CERT_FILE))
        .isEqualTo(directory.resolve("tls/ca.crt").toString());
  }
}
