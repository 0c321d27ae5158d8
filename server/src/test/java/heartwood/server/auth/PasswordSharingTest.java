package heartwood.server.auth;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.engine.users.PasswordChange;
import heartwood.engine.users.PasswordHash;
import heartwood.raft.message.NodeId;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.Directives;
import heartwood.server.config.LiveConfig;
import heartwood.server.config.ServerConfig;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PasswordSharingTest {
  private static final NodeId PEER = new NodeId(2);
  private static final long NOW = 1_700_000_000_000L;

  private final Path directory;
  private final List<String> events = new ArrayList<>();
  private long replacedChange = -1;
  private Set<NodeId> members = Set.of(PEER);
  private LiveConfig config = new LiveConfig(ServerConfig.defaults(), null);

  PasswordSharingTest(@TempDir Path directory) {
    this.directory = directory;
  }

  @Test
  void eachNodeKeepsItsOwnLine() throws Exception {
    hear("here", line("there"));

    assertThat(required()).isEqualTo("here");
  }

  @Test
  void nodeWithoutALineTakesThatOfAPeerAndKeepsIt() throws Exception {
    hear("", line("there"));
    hear("", new PasswordChange(0, 0, 0, "")); // The peer was emptied.

    assertThat(required()).isEqualTo(hashed("there"));
  }

  @Test
  void removingTheLastLineOpensTheNodeWithAnEvent() throws Exception {
    start("old").close();
    try (PasswordSharing sharing = start("")) {
      sharing.heard(PEER, null); // A peer of 0.2.0 may have a line.
      assertThat(required()).isEqualTo(hashed("old"));

      sharing.heard(PEER, new PasswordChange(0, 0, 0, hashed("old")));
    }

    assertThat(required()).isEmpty();
    assertThat(events).last().asString().startsWith("n1 needs NO PASSWORD now");
  }

  @Test
  void joiningNodeDoesNotTakeOneRemovedLineForTheLast() throws Exception {
    members = Set.of();

    hear("", new PasswordChange(0, NOW, 0, hashed("old")));

    assertThat(required()).isEqualTo(hashed("old"));
  }

  @Test
  void removedLineKeepsThePasswordOfACommandWithAnEvent() throws Exception {
    set("old", "secret");

    hear("", new PasswordChange(0, NOW, 0, ""));

    assertThat(required()).isEqualTo(hashed("secret"));
    assertThat(events).singleElement().asString().contains("so it stays");
  }

  @Test
  void editWinsOverAnEarlierChangeThatTheNodeHasMissed() throws Exception {
    start("old").close();

    hear("new", new PasswordChange(7, NOW - 1, 2, ""));

    assertThat(required()).isEqualTo("new");
  }

  private static PasswordChange line(String password) {
    return new PasswordChange(0, 0, PEER.number(), hashed(password));
  }

  @Test
  void changedPasswordIsSharedAsAHashAndPersisted() throws Exception {
    set("here", "secret");

    try (PasswordSharing restarted = start("here")) {
      assertThat(restarted.told()).isEqualTo(new PasswordChange(NOW, NOW, 1, hashed("secret")));
    }
    assertThat(required()).isEqualTo(hashed("secret"));
    assertThat(Files.readString(directory.resolve("PASSWORD"))).doesNotContain("secret");
    assertThat(Files.getPosixFilePermissions(directory.resolve("PASSWORD")))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void theLatestChangeWins() throws Exception {
    set("", "secret");
    hear("", new PasswordChange(NOW, NOW - 1, 9, hashed("earlier")));
    assertThat(required()).isEqualTo(hashed("secret"));

    hear("", new PasswordChange(NOW, NOW, 2, hashed("of a greater node")));
    assertThat(required()).isEqualTo(hashed("of a greater node"));

    hear("", new PasswordChange(NOW + 1, 5, 1, ""));
    assertThat(required()).isEmpty();
  }

  @Test
  void laterEditOfTheConfigFileWins() throws Exception {
    set("old", "secret");

    try (PasswordSharing edited = start("new")) {
      assertThat(edited.told()).isEqualTo(new PasswordChange(NOW + 1, NOW, 1, hashed("new")));
    }
    assertThat(required()).isEqualTo("new");
    hear("new", new PasswordChange(NOW + 2, 1, 2, hashed("newest")));
    start("new").close();

    assertThat(required()).isEqualTo(hashed("newest"));
  }

  @Test
  void editOfTheConfigFileWinsOverPasswordsFromSetUser() throws Exception {
    replacedChange = 0;
    try (PasswordSharing sharing = start("old")) {
      sharing.onUsersChanged(true);
    }

    try (PasswordSharing unedited = start("old")) {
      assertThat(unedited.present().number()).isEqualTo(replacedChange);
    }
    try (PasswordSharing edited = start("new")) {
      assertThat(edited.told()).isEqualTo(new PasswordChange(NOW, NOW, 1, hashed("new")));
    }
  }

  /** A restored cluster has the users of the old one, but no file PASSWORD. */
  @Test
  void changeIsLaterThanTheOneThatSetUserHasReplaced() throws Exception {
    replacedChange = NOW + 5;

    set("old", "secret");

    try (PasswordSharing restarted = start("old")) {
      assertThat(restarted.present().number()).isEqualTo(NOW + 6);
    }
  }

  @Test
  void configRewriteDoesNotCountAsAChange() throws Exception {
    Path file = Files.writeString(directory.resolve("node.conf"), "port 0\n");
    config = new LiveConfig(ConfigReader.read(List.of("--port", "0")), file);
    try (PasswordSharing sharing = sharing()) {
      config.set(Map.of("requirepass", "secret"));
      config.rewrite();
      sharing.heard(PEER, new PasswordChange(NOW + 1, 1, 2, hashed("later")));
    }

    start("secret").close();

    assertThat(required()).isEqualTo(hashed("later"));
  }

  /** As in Redis. */
  @Test
  void thePasswordOfTheCommandLineWinsOverARewrittenFile() throws Exception {
    Path file = Files.writeString(directory.resolve("node.conf"), "port 0\n");
    PasswordSharing sharing = start(file, "--requirepass", "of the command line");
    config.set(Map.of("requirepass", "set"));
    config.rewrite();
    sharing.close();
    assertThat(ConfigReader.read(file).get(Directives.REQUIREPASS)).isEqualTo("set");

    start(file, "--requirepass", "of the command line").close();
    assertThat(required()).isEqualTo("of the command line");

    start(file).close();
    assertThat(required()).isEqualTo("set");
  }

  /** A process that starts with a password in its configuration, is given another, and ends. */
  private void set(String configured, String password) throws Exception {
    PasswordSharing sharing = start(configured);
    config.set(Map.of("requirepass", password));
    sharing.close();
  }

  private void hear(String configured, PasswordChange change) throws Exception {
    try (PasswordSharing sharing = start(configured)) {
      sharing.heard(PEER, change);
    }
  }

  private PasswordSharing start(String configured) throws ConfigException {
    config = new LiveConfig(ConfigReader.read(List.of("--requirepass", configured)), null);
    return sharing();
  }

  private PasswordSharing start(Path file, String... flags) throws ConfigException {
    List<String> arguments = new ArrayList<>(List.of(file.toString()));
    arguments.addAll(List.of(flags));
    config = new LiveConfig(ConfigReader.read(arguments), file);
    return sharing();
  }

  private PasswordSharing sharing() {
    PasswordSharing sharing =
        new PasswordSharing(
            new NodeId(1), config, directory, () -> NOW, replacedChange, () -> members, () -> {});
    sharing.attachTo(() -> replacedChange, events::add);
    sharing.onStarted();
    return sharing;
  }

  private String required() {
    return config.get(Directives.REQUIREPASS);
  }

  private static String hashed(String password) {
    return PasswordHash.hashed(password);
  }
}
