package heartwood.tools.backup;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.Await;
import heartwood.tools.cluster.FreeBasePort;
import heartwood.tools.status.StatusSource;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
class WrongPortTest {
  @Test
  void toolsNameThePortsProtocol(@TempDir Path directory) throws Exception {
    ToolRun.succeeding("certs", "--out", directory, "--name", "node", "127.0.0.1");
    int admin = FreeBasePort.find(1) + 1;
    String flags =
        "--port 0 --dir DIR/data --disk-min-free 0 --tls-clients require --tls-admin off"
            + " --tls-cert-file DIR/node.crt --tls-key-file DIR/node.key --tls-ca-cert-file DIR/ca.crt"
            + " --admin-token sesame --admin-token-extra sésame --admin-port "
            + admin;
    try (ServerNode node = ServerNode.start(ConfigReader.read(words(flags, directory)), null)) {
      for (String tool :
          List.of(
              "backup --to DIR/out -p PORT",
              "archive --to DIR/out -p PORT",
              "export --to DIR/out -p PORT",
              "rewind --all --to -1m -p PORT",
              "defrag -p PORT")) {
        for (String port : List.of("PORT", "PORT -a secret")) {
          String line = tool.replace("PORT", port);
          assertThat(failing(line, directory, node.port())).contains("requires TLS: use --tls");
          assertThat(failing(line, directory, admin)).contains("this is an HTTP port");
        }
      }
      assertThat(failing("export --to DIR/out --tls -p PORT", directory, admin))
          .contains("Is TLS on");
      assertThat(watchProblem(admin, "sésame")).isEmpty();
      assertThat(watchProblem(admin, "wrong")).isEqualTo("Wrong admin-token.");
      assertThat(watchProblem(admin, "")).isEqualTo("An admin-token is required.");
      assertThat(watchProblem(node.port(), "")).contains("Is this an admin port?");
    }
  }

  private static String failing(String line, Path directory, int port) {
    return ToolRun.failing(words(line.replace("PORT", "" + port), directory).toArray());
  }

  private static List<String> words(String line, Path directory) {
    return List.of(line.split(" ", -1)).stream()
        .map(word -> word.replace("DIR", directory.toString()))
        .toList();
  }

  /** On a busy machine the node may answer later than the tool waits, so this asks again. */
  private static String watchProblem(int port, String token) {
    StatusSource source = new StatusSource(List.of("127.0.0.1:" + port), token);
    String[] problem = {""};
    Await.until(
        "an answer",
        () -> {
          problem[0] = source.look().nodes().get(0).problem();
          return !problem[0].equals("no answer");
        });
    return problem[0];
  }
}
