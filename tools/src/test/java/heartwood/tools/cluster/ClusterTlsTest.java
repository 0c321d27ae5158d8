package heartwood.tools.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.resp.Reply;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TlsDirectives;
import heartwood.tools.Main;
import heartwood.tools.client.RedisClient;
import heartwood.tools.console.ExitCode;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class ClusterTlsTest {
  private final Path directory;

  ClusterTlsTest(@TempDir Path parent) {
    directory = parent.resolve("a cluster");
  }

  @Test
  @Tag("long")
  void subcommandsReachAClusterThatWasStartedWithTls() throws IOException {
    int base = FreeBasePort.find(1);
    String authority = " --cacert DIR/tls/ca.crt";
    String user = " --user ops --pass sesame -p " + (base + 1);
    try {
      assertThat(run("cluster start --dir DIR --tls --nodes 1 --base-port " + base)).isZero();
      try (RedisClient client = new RedisClient(ClusterFiles.open(directory).clients().get(0))) {
        client.call("ACL", "SETUSER", "ops", "on", ">sesame", "~*", "&*", "+@all");
        assertThat(client.call("CONFIG", "SET", "requirepass", "other"))
            .isEqualTo(new Reply.SimpleString("OK"));
      }

      assertThat(run("cli -e" + authority + user + " SET a 1")).isZero();
      assertThat(run("backup --to DIR/one.backup" + authority + user)).isZero();
      assertThat(run("cli -e" + user + " PING")).isEqualTo(ExitCode.FAILED);
      assertThat(run("cli -e --tls" + user + " PING")).isEqualTo(ExitCode.FAILED);
      assertThat(run("cli -e --sni other" + authority + user + " PING")).isEqualTo(ExitCode.FAILED);
      assertThat(run("cli -e --insecure" + user + " PING")).isZero();
    } finally {
      ClusterFiles.open(directory)
          .nodes()
          .forEach(node -> NodeProcess.of(node).ifPresent(ClusterTlsTest::kill));
    }
  }

  private static void kill(ProcessHandle process) {
    process.destroyForcibly();
    process.onExit().join();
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

  private int run(String line) {
    return Main.commandLine(List.of())
        .execute(
            List.of(line.split(" ", -1)).stream()
                .map(word -> word.replace("DIR", directory.toString()))
                .toArray(String[]::new));
  }
}
