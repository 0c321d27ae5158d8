package heartwood.tools.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class QuickCliTest {
  @Test
  @Tag("slow")
  void answersTheUsualProbeAnswerAsRedisCliDoes(@TempDir Path directory) throws ConfigException {
    String socket = "-s " + directory + "/s ";
    List<String> flags =
        SingleNode.flags(directory, "--requirepass", "a+b", "--unixsocket", directory + "/s");
    try (ServerNode node = ServerNode.start(ConfigReader.read(flags), null)) {
      String port = "-h 127.0.0.1 -p " + node.port();

      assertThat(run(port + " -a a+b --no-auth-warning ping")).isEqualTo("0 PONG");
      assertThat(run(socket + "--user default --pass a+b --raw incr ping")).isEqualTo("0 1");
      assertThat(run("-u redis://:a+b@127.0.0.1:" + node.port() + "/1 incr ping")).isEqualTo("0 1");
      assertThat(run(port + " -a a+b -n 99 incr ping")).startsWith("1 SELECT failed");
      assertThat(run(port + " -a a+b --no-raw get ping")).isEqualTo("0 \"1\"");
      assertThat(run(port + " -a a+b set text \nü\r\n")).isEqualTo("0 OK");
      assertThat(run(port + " -a a+b mget ping none text ping")).isEqualTo("0 1\n\n\nü\r\n\n1");
      assertThat(run(port + " -a wrong ping")).startsWith("0 AUTH failed").contains("NOAUTH");
      assertThat(run(port + " -a wrong -e ping")).startsWith("1 AUTH failed");
    }
    assertThat(run(socket + "ping")).startsWith("1 Could not reach");
  }

  @Test
  void leavesEverythingElseToTheFullClient() {
    assertThat(List.of("--raw", "-a", "-r 2 ping", "-p x ping", "--tls ping", "subscribe news"))
        .allSatisfy(line -> assertThat(run(line)).isEqualTo(QuickCli.NEEDS_FULL_CLI + " "));
  }

  /** Returns the exit code and both outputs. */
  private static String run(String line) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    PrintStream out = new PrintStream(bytes, true, UTF_8);
    int exitCode = new QuickCli(out, out).run(List.of(line.split(" ", -1)));
    return exitCode + " " + bytes.toString(UTF_8).strip();
  }
}
