package heartwood.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.acl.Rules;
import heartwood.server.command.FakeNode;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ConfiguredUsersTest {
  private static final String HASH = "#" + Rules.hashOf(Rules.bytes("secret"));

  @Test
  void lineThatRedisWritesByItselfChangesNothing() throws ConfigException {
    String line = "--user default on sanitize-payload " + HASH + " ~* &* +@all";

    assertThat(read("--user default on nopass sanitize-payload ~* &* alldbs +@all")).isEmpty();
    assertThat(read(line + " --requirepass secret")).isEmpty();
    assertThat(read(line + " --requirepass other")).hasSize(1);
    assertThat(read(line + " --requirepass secret --user alice on")).hasSize(2);
  }

  @Test
  void restrictiveDefaultLineCounts() throws ConfigException {
    assertThat(read("--user default on nopass ~* resetchannels +@all").get("default"))
        .containsExactly("on", "nopass", "~*", "resetchannels", "+@all");
    assertThat(read("--user default on nopass").get("default")).contains("-@all");
    assertThat(read("--user default on ~* &* +@all").get("default")).doesNotContain("nopass");
    assertThat(read("--user default on ~* +@all --requirepass secret").get("default"))
        .containsExactly("on", HASH, "~*", "resetchannels", "+@all");
  }

  private static Map<String, List<String>> read(String flags) throws ConfigException {
    return ConfiguredUsers.read(
        ConfigReader.read(List.of(flags.split(" ", -1))), new FakeNode().table);
  }
}
