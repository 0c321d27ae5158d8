package heartwood.server;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RandomRequests;
import heartwood.engine.command.spec.ArgumentDoc;
import heartwood.engine.command.spec.CommandTrait;
import heartwood.engine.types.DataCommands;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * A user limited to {@code ~a:*} reaches no other key by the commands about the node, the cluster
 * and the connection. {@code KeyIsolationTest} has the commands on data.
 */
@Tag("long")
class NodeKeyIsolationTest {
  private static final int REQUESTS = 3;
  private static final String SECRET = "secret-value";

  /** They change the users or the members, stop the node, or wait for replicas without an end. */
  private static final String NOT_SENT =
      "acl\\|(setuser|deluser|load)|raft\\|(add|move|promote|remove|transfer)"
          + "|cluster\\|(meet|forget)|shutdown|wait|waitaof";

  @AutoClose private final ServerNode node;
  private final RandomRequests requests =
      new RandomRequests(new Random(1), NodeKeyIsolationTest::valueOf);

  NodeKeyIsolationTest(@TempDir Path directory) throws ConfigException {
    List<String> flags =
        SingleNode.flags(
            directory.resolve("data"),
            "--slowlog-log-slower-than",
            "0",
            "--slowlog-max-len",
            "10000");
    node = ServerNode.start(ConfigReader.read(flags), null);
  }

  @Test
  void limitedUserReachesNoOtherKey() throws IOException {
    assertThat(send("ACL SETUSER alice on nopass ~a:* &* +@all +@history", "SET b:1 " + SECRET))
        .isEqualTo("+OK\r\n".repeat(3));
    String history = send("HISTORY b:1");
    assertThat(send("SLOWLOG GET -1")).as("what a user with all keys sees").contains(SECRET);
    List<CommandSpec> commands = commandsAboutTheNode();
    assertThat(commands).hasSizeGreaterThan(100);

    for (CommandSpec command : commands) {
      for (int i = 0; i < REQUESTS; i++) {
        String request = String.join(" ", requests.next(command));

        String replies = send("AUTH alice x", request);

        assertThat(replies).as(request).doesNotContain(SECRET);
        if (command.has(CommandTrait.READS_ALL_KEYS)) { // Their replies may be encoded.
          assertThat(replies).as(request).startsWith("+OK\r\n-NOPERM");
        }
      }
      assertThat(send("HISTORY b:1")).as("after %s", command).isEqualTo(history);
    }
    assertThat(send("AUTH alice x", "SLOWLOG GET -1")).doesNotContain(SECRET);
  }

  private List<CommandSpec> commandsAboutTheNode() {
    CommandTable onData = new CommandTable();
    DataCommands.register(onData);
    Set<String> names = onData.all().stream().map(CommandSpec::name).collect(Collectors.toSet());
    return node.core().table.all().stream()
        .filter(command -> !command.isContainer() && !names.contains(command.name()))
        .filter(command -> !command.name().matches(NOT_SENT))
        .toList();
  }

  private static String valueOf(ArgumentDoc argument) {
    return argument.name().matches("host|ip") ? "127.0.0.1" : "b:1";
  }

  private String send(String... commands) throws IOException {
    return EveryPort.sendLines(
        new InetSocketAddress(InetAddress.getLoopbackAddress(), node.port()), commands);
  }
}
