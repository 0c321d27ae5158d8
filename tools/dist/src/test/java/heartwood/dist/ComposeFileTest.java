package heartwood.dist;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.server.config.ConfigReader;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.net.tls.ProbeTls;
import heartwood.tools.Main;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The Compose files with three nodes: that of the packages, and the first one of the guide. */
class ComposeFileTest {
  @ParameterizedTest
  @CsvSource({
    "tools/dist/src/main/image/compose.yaml, node-1",
    "docs/start/three-nodes.md, redis-1"
  })
  @Tag("long")
  void peerNeedsTheCertificateThatTheFileCreates(String name, String host, @TempDir Path volume)
      throws Exception {
    String text = Files.readString(Checkout.ofThisClass().root().resolve(name));
    String file = text.split("\nvolumes:", 2)[0];
    for (MatchResult command : matches("command: (certs .*)", file).toList()) {
      Stream<String> words = Stream.of(command.group(1).split(" ", -1));
      String[] arguments =
          words.map(word -> word.replace("/data", volume.toString())).toArray(String[]::new);
      assertThat(Main.execute(arguments)).isZero();
    }
    Map<String, String> variables =
        matches("(HEARTWOOD_\\w+): \"?([^\"\n]*)", file)
            .collect(
                toMap(each -> each.group(1), each -> each.group(2).replace("/tls", "" + volume)));
    ServerConfig config =
        ConfigReader.read(List.of("--cluster-self", host), variables, remark -> {});

    assertThat(NetworkRules.reasonsNotToStart(config)).isEmpty();
    assertThat(NodeTls.problem(config)).isNull();
    try (ServerSocket port = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
        Socket stranger = new Socket(port.getInetAddress(), port.getLocalPort());
        Socket accepted = port.accept()) {
      stranger.getOutputStream().write(0);
      assertThatThrownBy(() -> new ProbeTls(config).accept(accepted))
          .isInstanceOf(IOException.class);
    }
  }

  private static Stream<MatchResult> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results();
  }
}
