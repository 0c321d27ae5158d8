package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.ServerNode;
import heartwood.server.StartException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A node whose files are not valid LMDB files reports what is lost and what to do, and changes
 * nothing.
 */
class UnreadableDataTest {
  private final Path directory;
  private final ServerConfig config;

  UnreadableDataTest(@TempDir Path directory) throws Exception {
    this.directory = directory;
    this.config = ConfigReader.read(SingleNode.flags(directory));
    ServerNode.start(config, null).close();
  }

  /** Overwrites both of LMDB's meta pages. */
  private static byte[] ruin(Path file) throws IOException {
    byte[] bytes = Files.readAllBytes(file);
    Arrays.fill(bytes, 0, 2 * 4096, (byte) 0x55);
    Files.write(file, bytes);
    return bytes;
  }

  @Test
  void aNodeThatHasLostItsLogRefusesToStartAndSaysWhy() throws IOException {
    Path file = directory.resolve("log/data.mdb");
    byte[] ruined = ruin(file);

    assertThatThrownBy(() -> ServerNode.start(config, null))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("the log cannot be read")
        .hasMessageEndingWith("heartwood recover --salvage --dir " + directory);

    assertThat(Files.readAllBytes(file)).isEqualTo(ruined);
  }

  @Test
  void aNodeThatHasLostItsStateRefusesToStartAndSaysWhy() throws IOException {
    try (LmdbLogStore log = NodeData.openLog(config)) {
      log.compact(log.lastIndex()); // Otherwise the log would rebuild the state.
    }
    Path state = directory.resolve("state");
    Path file =
        state.resolve(Files.readString(state.resolve("CURRENT")).strip()).resolve("data.mdb");
    byte[] ruined = ruin(file);

    assertThatThrownBy(() -> ServerNode.start(config, null))
        .isInstanceOf(StartException.class)
        .hasMessageContaining("the state cannot be used")
        .hasMessageEndingWith("heartwood recover --salvage --dir " + directory);

    assertThat(Files.readAllBytes(file)).isEqualTo(ruined);
  }
}
