package heartwood.engine.command.acl;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandSpec;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RealRedis;
import heartwood.engine.command.spec.CommandFlag;
import heartwood.engine.version.ClusterVersion;
import heartwood.server.command.AclFile;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigException;
import heartwood.testsupport.RealServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Users come over from Redis 8.8 and Valkey 9.1. */
class ForeignUsersTest {
  private final CommandTable table = new FakeNode().table;

  ForeignUsersTest() throws ConfigException {}

  @ParameterizedTest
  @EnumSource(names = {"REDIS_8_8", "VALKEY_9_1"})
  void savedFileLoadsAndEachDenialDeniesNoLess(RealServer server, @TempDir Path directory)
      throws IOException {
    Path file = Files.createFile(directory.resolve("users.acl"));
    try (RealRedis source = RealRedis.start(server, "--aclfile", file.toString())) {
      List<String> names = new ArrayList<>(list(source, "COMMAND", "LIST"));
      list(source, "ACL", "CAT").forEach(category -> names.add("@" + category));
      for (String name : names) {
        source.send("ACL", "SETUSER", "no-" + name, "on", ">pw", "~*", "+@all", "-" + name);
        source.send("ACL", "SETUSER", "only-" + name, "+" + name, "(~a +" + name + ")");
      }
      source.send("ACL", "SAVE");

      Map<String, List<String>> users = AclFile.read(file, table);

      assertThat(users).hasSize(2 * names.size() + 1);
      for (String name : names) {
        User user = User.empty(1, "u").with(requireNonNull(users.get("no-" + name)));
        List<String> denied =
            name.startsWith("@") ? list(source, "ACL", "CAT", name.substring(1)) : List.of(name);
        assertThat(denied).as("-" + name).noneMatch(command -> mayRun(user, command));
      }
    }
  }

  @Test
  void rulesThatNodesOfVersion3CannotParseAreNotLogged() {
    assertThat(Rules.prepare(List.of("alldbs", "-@array", "(~a", "ALLDBS", "+get)"), table))
        .containsExactly("-@array", "(~a +get)");
  }

  @Test
  void restrictionToDatabasesIsRefused() {
    for (String rule : List.of("db=0,1", "resetdbs", "(DB=2 +get)")) {
      assertThatThrownBy(() -> UserLines.parse("f", List.of("user app on " + rule), table))
          .hasMessageContainingAll("f:1:", rule, "cannot be restricted to some databases");
    }
  }

  @Test
  void noBreakSpaceIsNamedAsTheCauseOfAnInvalidLine() {
    for (String line : List.of("user_app_on", "user app on_~*", "user app_on_~*")) {
      String raw = line.replace("_", "\u00c2\u00a0");

      assertThatThrownBy(() -> UserLines.parse("f", List.of(raw), table))
          .hasMessageContainingAll("f:1:", "U+00A0");
    }
  }

  private boolean mayRun(User user, String name) {
    CommandSpec command = table.named(name);
    return command != null
        && !command.has(CommandFlag.NO_AUTH)
        && user.selectors()
                .get(0)
                .checkCommand(command, Arguments.of(name.split("[|]", -1)), ClusterVersion.LATEST)
            == null;
  }

  private static List<String> list(RealRedis source, String... command) {
    return source
        .send(command)
        .lines()
        .filter(line -> !line.matches("[*$]\\d+"))
        .map(name -> name.toLowerCase(Locale.ROOT))
        .toList();
  }
}
