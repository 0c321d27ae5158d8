package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.keyspace.settings.SharedLimit;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.reconcile.SharedSettingCheck;
import heartwood.server.replication.apply.AppliedView;
import heartwood.testsupport.Await;
import heartwood.testsupport.LogLines;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("slow")
@Tag("long")
class FirstValuesTest {
  private static final String VALUES =
      "--history-retention 7d --history-max-bytes 3gb --history-max-versions-per-key 9"
          + " --history-exclude-pattern session:* --max-data-bytes 8gb --once-retention 1h"
          + " --once-max-tokens 77 --search-default-dialect 2 --stream-node-max-entries 50"
          + " --script-max-steps 3000000000";

  private final Path directory;

  FirstValuesTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void newClusterHasTheValuesBeforeItsFirstWrite() throws Exception {
    try (ServerNode node = start(VALUES)) {
      assertThat(send(node, "SET session:1 a", "SET session:1 b", "HISTORY session:1"))
          .doesNotContain(" a ");
      assertThat(
              send(
                  node,
                  "CONFIG GET history-* once-* max-data-bytes sc* search-d* stream-node-max-e*"))
          .contains(
              "history-retention 168h",
              "history-max-bytes 3221225472",
              "history-max-versions-per-key 9",
              "history-exclude-pattern session:*",
              "max-data-bytes 8589934592",
              "once-retention 1h",
              "once-max-tokens 77",
              "script-max-steps 3000000000",
              "search-default-dialect 2",
              "stream-node-max-entries 50");
    }
  }

  @Test
  void newNodeRollsBackItsFirstScript() throws Exception {
    try (LogLines warnings = new LogLines(SharedSettingCheck.class);
        ServerNode node = start("--rollback-on-error scripts --once-max-tokens 77")) {
      assertThat(send(node, "EVAL \"redis.call('SET','k',1) error('x')\" 0", "EXISTS k"))
          .startsWith("-ERR user_script")
          .endsWith(":0 +OK ");
      assertThat(warnings.all()).isEmpty();
    }

    try (LogLines warnings = new LogLines(SharedSettingCheck.class);
        ServerNode node = start("--rollback-on-error yes")) {
      Await.until("the warning", () -> !warnings.all().isEmpty());
      assertThat(warnings.all().get(0)).endsWith("configured=\"yes\" cluster=\"scripts\"");
      assertThat(send(node, "CONFIG GET rollback-on-error")).contains("scripts");
    }
  }

  @Test
  void existingClusterKeepsItsValuesAndTheNodeWarns() throws Exception {
    try (ServerNode node = start("--history-retention 7d")) {
      send(node, "CONFIG SET history-retention 2h");
    }

    try (LogLines warnings = new LogLines(SharedSettingCheck.class);
        ServerNode node =
            start("--history-retention 7d --history-max-bytes 10gb --max-data-bytes 1kb")) {
      assertThat(send(node, "SET k v", "CONFIG GET history-retention max-data-bytes"))
          .isEqualTo("+OK *4 history-retention 2h max-data-bytes 0 +OK ");
      Await.until("two warnings", () -> warnings.all().size() >= 2);
      assertThat(warnings.all().get(0))
          .endsWith("history-retention configured=\"168h\" cluster=\"2h\"");
      assertThat(warnings.all().get(1))
          .endsWith("max-data-bytes configured=\"1024\" cluster=\"0\"");
    }
  }

  @Test
  void existingClusterGetsNoCacheFromALineAndPrintsTheCommands() throws Exception {
    try (ServerNode node = start("--history-retention 7d")) {
      send(node, "SET c:1 v");
    }

    try (ServerNode node = start("--cache-keys c:* --cache-keys d:* --cache-max-bytes 1mb")) {
      String[] commands = {
        "CONFIG SET cache-keys \"c:* d:*\"", "CONFIG SET cache-max-bytes 1048576"
      };
      Await.until("the warning", () -> !warningsOf(node).isEmpty());
      assertThat(warningsOf(node)).contains("Run " + String.join(", then ", commands));
      assertThat(send(node, "CONFIG GET cache-max-bytes")).contains("cache-max-bytes 0");

      send(node, commands);

      Await.until("no warning", () -> warningsOf(node).isEmpty());
    }
  }

  @Test
  void lineAgainstAddressesHoldsInAClusterThatHasNeverSetIt() throws Exception {
    try (ServerNode node = start("--history-retention 7d")) {
      send(node, "SET other 1");
    }

    try (ServerNode node = start("--history-addresses no")) {
      AppliedView applied = node.core().engine.state().applied();

      send(node, "INCR k");
      Await.until(
          "the setting", () -> applied.sharedLimits().get(SharedLimit.HISTORY_ADDRESSES) == 0);
      assertThat(send(node, "INCR k", "HISTORY k COUNT 1000 WITHCONNECTION"))
          .containsPattern("[0-9a-f]{9}-\\d")
          .doesNotContain("127.0.0.1");
      send(node, "CONFIG SET history-addresses yes");
    }

    try (ServerNode node = start("--history-addresses no")) {
      assertThat(send(node, "INCR k", "HISTORY k COUNT 1 WITHCONNECTION")).contains("127.0.0.1");
    }
  }

  @Test
  void newClusterHasItsCacheAndEscapedPatternsAtOnce() throws Exception {
    try (ServerNode node =
        start("--cache-keys my\\ page:* --cache-max-bytes 1mb --history-exclude-pattern \\xac:*")) {
      assertThat(send(node, "CONFIG GET cache-* history-exclude-pattern"))
          .contains(
              "cache-keys my\\ page:*",
              "cache-max-bytes 1048576",
              "history-exclude-pattern \\xac:*");
      assertThat(warningsOf(node)).isEmpty();
    }
  }

  @Test
  void nodeStartsWithoutAListThatHasALoneStarAndWarns() throws Exception {
    try (ServerNode node = start("--history-exclude-pattern secret: *")) {
      assertThat(send(node, "SET k old", "SET k new", "HISTORY k")).contains("old");
      assertThat(warningsOf(node)).contains("without its configured history-exclude-pattern");
    }
  }

  private static String warningsOf(ServerNode node) {
    return node.core().data.warnings().stream()
        .map(each -> each.text() + " " + each.remedy())
        .collect(Collectors.joining());
  }

  private ServerNode start(String flags) throws ConfigException {
    return ServerNode.start(
        ConfigReader.read(SingleNode.flags(directory, flags.split(" ", -1))), null);
  }

  /** The replies in one line, without the lengths of strings. */
  static String send(ServerNode node, String... commands) throws IOException {
    String replies =
        EveryPort.sendLines(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()), commands);
    return replies.replaceAll("\\$\\d+\r\n", "").replace("\r\n", " ");
  }
}
