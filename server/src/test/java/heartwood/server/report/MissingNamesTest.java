package heartwood.server.report;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.command.Arguments;
import heartwood.engine.command.CommandTable;
import heartwood.engine.command.RealRedis;
import heartwood.server.command.FakeNode;
import heartwood.testsupport.RealServer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class MissingNamesTest {
  private final CommandTable table = new FakeNode().table;

  MissingNamesTest() throws Exception {}

  @Test
  void everyNameIsUnknownHereAndIsFound() {
    assertThat(MissingNames.ALL)
        .isNotEmpty()
        .allSatisfy(
            name -> {
              Arguments call = Arguments.of((name + " key").split(" ", -1));
              assertThat(table.lookup(call)).isNull();
              assertThat(MissingNames.of(call)).isEqualTo(name);
            });
  }

  /** No package has this release yet, so the names are from its announcement. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "ACL SETROLE",
        "ACL DELROLE",
        "ACL GETROLE",
        "ACL ROLES",
        "ACL DIGEST",
        "CONFIG INFO",
        "PHSET",
        "PHPREFIXES",
        "PHPATHSCAN",
        "PHPATHDEL",
        "PHPATHCOUNT"
      })
  void newCommandsOfValkey92AreListed(String name) {
    assertThat(MissingNames.of(Arguments.of((name + " key").split(" ", -1)))).isEqualTo(name);
  }

  @ParameterizedTest
  @EnumSource(names = {"REDIS_7_0", "REDIS_8_8", "VALKEY_9_1"})
  void everyCommandOfARealServerExistsOrIsListed(RealServer server) throws Exception {
    List<String> names;
    try (RealRedis redis = RealRedis.start(server)) {
      names =
          redis.send("COMMAND", "LIST").lines().filter(line -> !line.matches("[*$]\\d+")).toList();
    }

    assertThat(names).hasSizeGreaterThan(300);
    assertThat(names)
        .filteredOn(
            name -> {
              Arguments call = Arguments.of(name.split("\\|", -1));
              return table.lookup(call) == null && MissingNames.of(call) == null;
            })
        .filteredOn(name -> !name.startsWith("commandlog"))
        .isEmpty();
  }
}
