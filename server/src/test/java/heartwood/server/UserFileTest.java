package heartwood.server;

import static heartwood.server.FirstValuesTest.send;
import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.auth.ConfiguredUsers;
import heartwood.server.config.ConfigReader;
import heartwood.server.report.NodeReport.Warning;
import heartwood.testsupport.Await;
import heartwood.testsupport.LogLines;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The ACL file of a node without peers: that of a server, and Redis' own at a drop-in. */
@Tag("slow")
class UserFileTest {
  private static final String ADMIN = "admin on >pw ~* &* +@all";
  private static final String APP = "app on >pw ~* +@all -@dangerous";

  private final Path data;
  private final Path aclFile;

  private boolean isDropIn;

  UserFileTest(@TempDir Path directory) {
    data = directory.resolve("data");
    aclFile = directory.resolve("users.acl");
  }

  @Test
  void serverAppliesItsEditedFileBeforeTheFirstConnection() throws Exception {
    write(APP, "gone on >pw", "kept on >file");
    run("ACL SETUSER kept resetpass >command", "ACL SETUSER made on >pw", "ACL SETUSER gone +get");

    write("app on >new", "kept on >file");

    assertThat(run("AUTH gone pw", "AUTH app pw", "AUTH kept file"))
        .matches("(-WRONGPASS[^+]*){3}\\+OK ");
    assertThat(run("AUTH app new", "AUTH kept command", "AUTH made pw")).doesNotContain("-");
  }

  @Test
  @Tag("long")
  void logDoesNotAdviseDeletingAUserThatACommandMade() throws Exception {
    write(APP);
    run("ACL SETUSER made on >pw");

    try (LogLines log = new LogLines(ConfiguredUsers.class);
        ServerNode node = start()) {
      assertThat(log.all()).noneMatch(line -> line.contains("DELUSER"));
      assertThat(warnings(node)).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void serverKeepsItsLastAdministratorUntilTheFileHasAnother() throws Exception {
    write("default off", ADMIN, APP);
    run("AUTH admin pw");

    write("default off");
    try (ServerNode node = start()) {
      assertThat(send(node, "AUTH app pw", "AUTH admin pw")).matches("-WRONGPASS.*(\\+OK ){2}");
      Await.until("the warning", () -> warnings(node).contains("UserNotDeleted"));
    }

    write("default off", "root on >pw +acl");
    try (ServerNode node = start()) {
      Await.until(
          "the deletion",
          () ->
              !node.core().engine.logins().users().table().all().stream()
                  .anyMatch(user -> user.name().equals("admin")));
    }
  }

  @Test
  @Tag("long")
  void startWithoutTheDirectiveChangesNoUserOfAServer() throws Exception {
    write(APP);
    run("ACL SETUSER app resetpass >command");

    for (String file : List.of("", "", aclFile.toString())) {
      try (ServerNode node = start("--aclfile", file)) {
        assertThat(send(node, "AUTH app command")).doesNotContain("-");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void startWithoutTheConfigurationFileChangesNoUser(boolean isOfDropIn) throws Exception {
    isDropIn = isOfDropIn;
    Path file = data.resolveSibling("node.conf");
    Files.write(file, List.of("user " + APP, "user gone on >pw"));
    runWith(file, "ACL SETUSER app resetpass >command", "ACL DELUSER gone");

    for (Path given : Arrays.asList(null, null, file)) {
      assertThat(runWith(given, "AUTH app pw", "AUTH gone pw", "AUTH app command"))
          .matches("(-WRONGPASS[^+]*){2}(\\+OK ){2}");
    }

    Files.writeString(file, "");
    assertThat(runWith(file, "AUTH app command")).startsWith("-WRONGPASS");
  }

  @Test
  @Tag("long")
  void dropInDeletesTheUserOfARemovedFlag() throws Exception {
    isDropIn = true;
    start("--aclfile", "", "--user", "app", "on", ">pw").close();

    assertThat(runWith(null, "AUTH app pw")).startsWith("-WRONGPASS");
  }

  @Test
  @Tag("long")
  void serverAppliesNoEditedSetting() throws Exception {
    write(APP);
    isDropIn = true;
    start("--once-max-tokens", "5", "--cache-keys", "c:*").close();

    isDropIn = false;
    write(ADMIN);
    try (ServerNode node = start("--once-max-tokens", "6")) {
      assertThat(send(node, "CONFIG GET once-max-tokens cache-keys", "AUTH app pw"))
          .contains("once-max-tokens 5", "cache-keys c:*", "-WRONGPASS");
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void usersOfNewDataGetHistoryOnlyIfTheyNameIt(boolean isOfDropIn) throws Exception {
    isDropIn = isOfDropIn;
    write(
        APP,
        "own on >pw ~code +@all",
        "selected on >pw +ping (~code +@all)",
        "named on >pw ~* +@all -@dangerous +@history",
        "command on >pw ~* +@all -@dangerous +history",
        "admin on >pw ~* +@all");

    try (ServerNode node = start()) {
      assertThat(send(node, "AUTH app pw", "SET code 4711", "GETDEL code")).contains("4711");
      assertThat(Stream.of("app", "own", "selected", "named", "command", "admin"))
          .filteredOn(name -> readsHistory(node, name))
          .containsExactly("named", "command", "admin");
    }
  }

  @Test
  @Tag("long")
  void allCommandsIncludeHistoryOnlyIfTheyAreGivenToAnOperator() throws Exception {
    write();
    List<String> changes =
        List.of(
            APP,
            "own on >pw ~code ALLCOMMANDS",
            "selected on >pw +ping (~code +@all)",
            "named on >pw ~* +@all -@dangerous +@history",
            "stepwise on >pw ~*",
            "stepwise +@all",
            "narrowed on >pw ~* +@all",
            "narrowed -flushall",
            "again on >pw ~* +@all",
            "again +@all -flushall");

    try (ServerNode node = start()) {
      send(node, "SET code 4711", "DEL code");
      for (String change : changes) {
        assertThat(send(node, "ACL SETUSER " + change)).doesNotContain("-");
      }

      for (int round = 0; round < 2; round++) {
        assertThat(Stream.of("app", "own", "selected", "named", "stepwise", "narrowed", "again"))
            .filteredOn(name -> readsHistory(node, name))
            .containsExactly("named", "stepwise", "narrowed");
        assertThat(send(node, "ACL DRYRUN narrowed RAFT COPY")).startsWith("+OK");
        assertThat(send(node, "ACL SAVE", "ACL LOAD")).doesNotContain("-");
      }
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void decisionOfTheFirstStartHoldsForEditsAndLoads(boolean beganAsServer) throws Exception {
    isDropIn = !beganAsServer;
    write(APP);
    foundAtVersion12();

    isDropIn = true;
    write(APP + " -keys");
    try (ServerNode node = start()) {
      assertThat(readsHistory(node, "app")).isEqualTo(beganAsServer);
      assertThat(send(node, "ACL LOAD")).doesNotContain("-");
      assertThat(readsHistory(node, "app")).isEqualTo(beganAsServer);
    }
  }

  @Test
  @Tag("long")
  void savedFileStaysReadableForRedisAndUndoesNoCommand() throws Exception {
    isDropIn = true;
    write(APP, "selected on >pw (~code +@all)");
    run("ACL SAVE", "ACL SETUSER app resetpass >command");

    assertThat(Files.readString(aclFile)).contains("-@dangerous").doesNotContain("history");
    try (ServerNode node = start()) {
      assertThat(send(node, "AUTH app command", "HISTORY code")).startsWith("+OK -NOPERM");
      assertThat(warnings(node)).isEmpty();
    }
  }

  @Test
  @Tag("long")
  void olderDataOfAServerKeepsHistoryInAllCommands() throws Exception {
    write(APP);
    foundAtVersion12();

    try (ServerNode node = start()) {
      Await.until("the raise", () -> node.core().engine.state().applied().clusterVersion() > 12);
      assertThat(send(node, "ACL LOAD", "ACL SETUSER later on >pw ~code +@all"))
          .doesNotContain("-");
      assertThat(Stream.of("app", "later")).allMatch(name -> readsHistory(node, name));
    }
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void editedLinesOfAServerGetHistoryOnlyInOlderData(boolean isOlder) throws Exception {
    write(APP);
    if (isOlder) {
      foundAtVersion12();
    } else {
      run("SET code 4711", "DEL code");
    }

    write(APP + " -keys", "added on >pw ~code +@all");

    try (ServerNode node = start()) {
      assertThat(readsHistory(node, "app")).isEqualTo(isOlder);
      assertThat(readsHistory(node, "added")).isEqualTo(isOlder);
    }
  }

  @Test
  @Tag("long")
  void serverOnTheDataOfADropInSavesAFormerOperatorWithItsHistory() throws Exception {
    isDropIn = true;
    write(APP, "narrowed on >pw ~* +@all");
    run("SET code 4711", "DEL code");

    isDropIn = false;
    try (ServerNode node = start()) {
      assertThat(send(node, "ACL SETUSER narrowed -flushall", "ACL SAVE", "ACL LOAD"))
          .doesNotContain("-");
      assertThat(Stream.of("app", "narrowed"))
          .filteredOn(name -> readsHistory(node, name))
          .containsExactly("narrowed");
    }
  }

  private void foundAtVersion12() throws Exception {
    try (ServerNode node = start("--cluster-version-max", "12")) {
      send(node, "SET code 4711", "DEL code");
    }
  }

  private static boolean readsHistory(ServerNode node, String user) {
    try {
      String replies = send(node, "AUTH " + user + " pw", "HISTORY code");
      assertThat(replies).startsWith("+OK").containsAnyOf("-NOPERM", "4711");
      return replies.contains("4711");
    } catch (IOException e) {
      throw new AssertionError(e);
    }
  }

  private static List<String> warnings(ServerNode node) {
    return node.core().data.warnings().stream().map(Warning::name).toList();
  }

  private void write(String... lines) throws IOException {
    Files.write(aclFile, Stream.of(lines).map(line -> "user " + line).toList());
  }

  private String run(String... commands) throws Exception {
    try (ServerNode node = start()) {
      return send(node, commands);
    }
  }

  /** Runs a node that has no ACL file. */
  private String runWith(@Nullable Path configFile, String... commands) throws Exception {
    List<String> words = SingleNode.flags(data);
    if (configFile != null) {
      words.add(0, configFile.toString());
    }
    try (ServerNode node =
        ServerNode.start(ConfigReader.read(words).withDropIn(isDropIn), configFile)) {
      return send(node, commands);
    }
  }

  private ServerNode start(String... more) throws Exception {
    List<String> flags = SingleNode.flags(data, "--aclfile", aclFile.toString());
    flags.addAll(List.of(more));
    return ServerNode.start(ConfigReader.read(flags).withDropIn(isDropIn), null);
  }
}
