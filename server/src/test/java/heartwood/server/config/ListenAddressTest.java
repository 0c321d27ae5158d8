package heartwood.server.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ListenAddressTest {
  private static final String MEMBERS =
      "cluster-members 1@10.0.0.1:7001:7101:7201:0 2@10.0.0.2:7002:7102:7202:0";

  private final Path directory;

  ListenAddressTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void nodeListensOnItsAnnouncedAddress() throws Exception {
    ServerConfig config = ConfigReader.read(file(MEMBERS, "node-id 2"));

    assertThat(config.get(Directives.PORT)).isEqualTo(7002);
    assertThat(config.get(Directives.PROXY_PORT)).isEqualTo(7102);
    assertThat(config.get(Directives.BIND)).containsExactly("127.0.0.1", "-::1", "-10.0.0.2");
  }

  @Test
  void explicitBindOverridesTheAnnouncedAddress() throws Exception {
    Path file = file("bind 10.0.0.9", "port 6379", "proxy-port 0", MEMBERS);

    ServerConfig config = ConfigReader.read(file);

    assertThat(config.get(Directives.PORT)).isEqualTo(6379);
    assertThat(config.get(Directives.PROXY_PORT)).isZero();
    assertThat(config.get(Directives.BIND)).containsExactly("10.0.0.9");
  }

  private Path file(String... lines) throws Exception {
    return Files.write(directory.resolve("node.conf"), List.of(lines));
  }
}
