package heartwood.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.RedisFiles;
import heartwood.testsupport.LogLines;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class RedisFilesTest {
  @Test
  void nodeWarnsAboutTheFilesOfRedisUntilItHasKeys(@TempDir Path directory) throws Exception {
    Files.writeString(directory.resolve("dump.rdb"), "REDIS0010");
    Files.createDirectory(directory.resolve("appendonlydir"));
    ServerConfig config =
        ConfigReader.read(
            List.of(
                "--port",
                "0",
                "--dir",
                "" + directory,
                "--disk-min-free",
                "0",
                "--leader-wait-ms",
                "60000"));
    LogLines lines = new LogLines(RedisFiles.class);
    try (lines) {
      try (ServerNode node = ServerNode.start(config, null);
          Socket client = new Socket(InetAddress.getLoopbackAddress(), node.port())) {
        client.getOutputStream().write("SET k v\r\n".getBytes(US_ASCII));
        assertThat(client.getInputStream().read()).isEqualTo('+');
        assertThat(node.core().data.warnings().stream())
            .anyMatch(warning -> warning.name().equals("RedisDataNotLoaded"));
      }
      ServerNode.start(config, null).close();
    }

    assertThat(lines.all())
        .satisfiesExactly(
            line -> assertThat(line).contains("heartwood import", "appendonlydir"),
            line -> assertThat(line).contains("heartwood import", "dump.rdb"));
  }
}
