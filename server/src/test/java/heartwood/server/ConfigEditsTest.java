package heartwood.server;

import static heartwood.server.FirstValuesTest.send;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.history.DiskLimit;
import heartwood.server.config.ConfigReader;
import heartwood.testsupport.SingleNode;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class ConfigEditsTest {
  private static final String ALL = " ~* &* +@all";

  private final Path data;
  private final Path aclFile;
  private final List<String> warnings = new ArrayList<>();

  ConfigEditsTest(@TempDir Path directory) {
    data = directory.resolve("data");
    aclFile = directory.resolve("users.acl");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void revokedAccessFailsFromTheFirstConnection(boolean isInFile) throws Exception {
    String kept = "kept on >file" + ALL;
    run(
        users(isInFile, "app on >old" + ALL, "gone on >pw" + ALL, kept),
        "ACL SETUSER kept resetpass >command",
        "ACL SETUSER added on >pw");

    String edited = users(isInFile, "default off", "app on >new" + ALL, kept);
    assertThat(
            run(
                edited,
                "AUTH app old",
                "SET k v",
                "AUTH gone pw",
                "AUTH kept file",
                "AUTH kept command",
                "AUTH added pw",
                "AUTH app new"))
        .matches("-WRONGPASS[^+]*-NOAUTH[^+]*(-WRONGPASS[^+]*){2}(\\+OK ){4}");

    assertThat(run(users(isInFile, kept), "AUTH app new", "GET k"))
        .matches("-WRONGPASS.*-NOAUTH.*");
    assertThat(warnings).singleElement().asString().endsWith("values stay: user default.");
  }

  @ParameterizedTest
  @ValueSource(strings = {"ACL SAVE", "ACL LOAD"})
  @Tag("long")
  void userThatWasInTheFileOnlyBetweenTwoStartsGoes(String command) throws Exception {
    try (ServerNode node = start(users(true))) {
      users(true, "brief on >pw");
      assertThat(send(node, "ACL SETUSER brief on >pw", command)).doesNotContain("-");
    }

    assertThat(run(users(true), "AUTH brief pw")).startsWith("-WRONGPASS");
  }

  @Test
  @Tag("long")
  void savedFileDoesNotUndoLaterCommands() throws Exception {
    String flags = users(true);
    assertThat(run(flags, "ACL SETUSER app on >pw", "ACL SAVE", "ACL DELUSER app"))
        .startsWith("+OK +OK :1");

    assertThat(run(flags, "AUTH app pw")).startsWith("-WRONGPASS");
  }

  @Test
  @Tag("long")
  void defaultUserIsOpenedOnlyByItsLineAndNeverBesideRequirepass() throws Exception {
    String open = users(false, "default on nopass" + ALL);
    run(users(false, "default off"));
    assertThat(run(open, "PING")).startsWith("+PONG");

    run(users(false, "default on >own" + ALL) + " --requirepass pw");
    assertThat(run(open + " --requirepass pw", "PING", "AUTH own", "AUTH pw"))
        .matches("-NOAUTH.*-WRONGPASS.*(\\+OK ){2}");
  }

  @ParameterizedTest
  @ValueSource(strings = {"PING", "ACL SETUSER app"})
  @Tag("long")
  void lineThatRedisHasWrittenDoesNotReviveAPassword(String command) throws Exception {
    String line = users(false, "default on >old" + ALL);
    run(line + " --requirepass old", "AUTH old", command, "CONFIG SET requirepass new");

    assertThat(run(line + " --requirepass new", "AUTH old", "AUTH new"))
        .matches("-WRONGPASS.*(\\+OK ){2}");
  }

  @Test
  @Tag("long")
  void newLineDoesNotReopenTheDefaultUser() throws Exception {
    String open = "default on nopass" + ALL;
    run(users(false, open), "ACL SETUSER default >pw");

    assertThat(run(users(false, open, "app on >pw"), "PING")).startsWith("-NOAUTH");
  }

  @Test
  @Tag("long")
  void historyMaxBytesIsSetAndTakenBackByItsLine() throws Exception {
    for (String value : List.of("auto", "10gb", "AUTO")) {
      try (ServerNode node = start("--history-max-bytes " + value)) {
        NodeCore.await(
            node.core().threads.apply(),
            () ->
                assertThat(DiskLimit.read(node.core().engine.state().store().read()).isForbidden())
                    .isEqualTo(value.equals("10gb")));
      }
    }
  }

  @Test
  void onlyEditedSettingsChange() throws Exception {
    run(
        "--history-retention 7d --once-max-tokens 5 --max-data-bytes 9gb",
        "CONFIG SET once-max-tokens 6");

    assertThat(
            run(
                "--history-retention 24h --once-max-tokens 5 --history-exclude-pattern a*",
                "CONFIG GET *"))
        .contains(
            "history-retention 24h",
            "once-max-tokens 6",
            "history-exclude-pattern a*",
            "max-data-bytes 9663676416");
    assertThat(warnings).singleElement().asString().endsWith("values stay: max-data-bytes.");
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void withoutARecordDifferencesAreOnlyWarnedOf(boolean isDamaged) throws Exception {
    run(users(true, "app on >pw") + " --history-retention 1h");
    assertThat(warnings).isEmpty();
    Path record = data.resolve("CONFIGURED");
    Files.writeString(record, "0" + Files.readString(record));
    Files.delete(data.resolve("LISTED"));
    if (!isDamaged) {
      Files.delete(record); // As after an upgrade.
    }

    assertThat(
            run(
                users(true) + " --history-retention 2h",
                "CONFIG GET history-retention",
                "AUTH app pw"))
        .endsWith("1h +OK +OK ");
    assertThat(warnings).singleElement().asString().endsWith("history-retention, user app.");

    run(users(true) + " --history-retention 3h", "ACL DELUSER app");
    assertThat(warnings).singleElement().asString().endsWith(": user app.");
    run(users(true) + " --history-retention 3h", "PING");
    assertThat(warnings).isEmpty();
  }

  @Test
  @Tag("long")
  void cacheLinesBeginWithTheirEditAndEndWithTheirRemoval() throws Exception {
    String lines = "--cache-keys c:* --cache-max-bytes 1mb";
    run("--history-retention 1h", "SET c:1 v");

    assertThat(run(lines, "CONFIG GET cache-*"))
        .contains("cache-keys c:*", "cache-max-bytes 1048576");
    assertThat(run("--cache-keys c:*", "CONFIG GET cache-*"))
        .contains("cache-keys c:*", "cache-max-bytes 0");
    assertThat(warnings).isEmpty();
  }

  @Test
  @Tag("long")
  void editedLineMayHaveEscapesAndALoneStarEndsTheCache() throws Exception {
    run("--cache-keys c:*", "SET c:1 v");

    assertThat(run("--cache-keys my\\ c:* --history-exclude-pattern \\xac*", "CONFIG GET *"))
        .contains("cache-keys my\\ c:*", "history-exclude-pattern \\xac*");
    assertThat(run("--cache-keys c: *", "CONFIG GET cache-keys")).contains("cache-keys  +OK");
  }

  @Test
  @Tag("long")
  void cacheLinesApplyWithoutARecord() throws Exception {
    run("--history-retention 1h", "SET c:1 v");
    Files.delete(data.resolve("CONFIGURED"));

    assertThat(run("--cache-databases 1 --cache-databases 2", "CONFIG GET cache-databases"))
        .contains("cache-databases 1 2");
  }

  @Test
  @Tag("long")
  void rollbackLineFollowsEdits() throws Exception {
    String get = "CONFIG GET rollback-on-error";
    assertThat(run("--history-retention 1h", get)).contains("error no");

    assertThat(run("--rollback-on-error yes", get)).contains("error yes");
    assertThat(run("--rollback-on-error scripts", get)).contains("error scripts");
    assertThat(warnings).isEmpty();
  }

  @Test
  @Tag("long")
  void rollbackLineAppliesWithoutARecord() throws Exception {
    run("--history-retention 1h", "SET k v");
    Files.delete(data.resolve("CONFIGURED"));

    assertThat(run("--rollback-on-error yes", "CONFIG GET rollback-on-error")).contains("yes");
  }

  /** The flags for these users. */
  private String users(boolean isInFile, String... lines) throws Exception {
    Files.write(aclFile, List.of(lines).stream().map(line -> "user " + line).toList());
    return isInFile ? "--aclfile FILE" : "--user " + String.join(" --user ", lines);
  }

  private String run(String flags, String... commands) throws Exception {
    try (ServerNode node = start(flags)) {
      warnings.clear();
      node.core().data.warnings().stream().forEach(warning -> warnings.add(warning.text()));
      return send(node, commands);
    }
  }

  private ServerNode start(String flags) throws Exception {
    List<String> words = SingleNode.flags(data, flags.split(" ", -1));
    words.replaceAll(word -> word.equals("FILE") ? aclFile.toString() : word);
    return ServerNode.start(ConfigReader.read(words).withDropIn(true), null);
  }
}
