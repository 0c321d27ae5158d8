package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import heartwood.server.ServerNode;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.ServerConfig;
import heartwood.server.report.StandingWarnings;
import heartwood.testsupport.SingleNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class DirectoryModesTest {
  private final Path top;
  private final Path data;

  DirectoryModesTest(@TempDir Path top) {
    this.top = top;
    this.data = top.resolve("data");
  }

  @Test
  void newAndExistingDataFilesArePrivateToTheOwner() throws Exception {
    ServerConfig config = ConfigReader.read(SingleNode.flags(data));
    ServerNode.start(config, null).close();
    assertThat(readableByOthers(data)).isEmpty();

    for (Path path : all(data)) {
      set(path, Files.isDirectory(path) ? "rwxr-xr-x" : "rw-r--r--");
    }
    try (ServerNode node = ServerNode.start(config, null)) {
      assertThat(readableByOthers(data)).as("of %s", node).isEmpty();
    }
  }

  @Test
  void directoryWithForeignFilesKeepsItsPermissions() throws Exception {
    Path mine = Files.writeString(Files.createDirectories(data).resolve("notes"), "");
    Path log = Files.createDirectory(data.resolve("log"));
    set(mine, "rw-r--r--");
    set(data, "rwxr-xr-x");
    set(log, "rwxr-xr-x");

    DirectoryModes.tighten(configOf(data));
    DirectoryModes.tighten(configOf(top.resolve("nothing")));

    assertThat(readableByOthers(data)).containsExactly(data, mine);
  }

  @Test
  void stickyDirectoryKeepsItsPermissions() throws Exception {
    set(Files.createDirectories(data.resolve("log")), "rwxr-xr-x");
    Files.setAttribute(data, "unix:mode", 01777);

    DirectoryModes.tighten(configOf(data));

    assertThat(readableByOthers(data)).containsExactly(data);
  }

  @Test
  void socketStaysReachableAfterARestartWhileTheDataIsPrivate() throws Exception {
    set(Files.createDirectories(data), "rwxr-xr-x");
    Path socket = data.resolve("s");
    ServerConfig config =
        configOf(data, "--unixsocket", socket.toString(), "--unixsocketperm", "777");
    ServerNode.start(config, null).close();

    try (ServerNode node = ServerNode.start(config, null)) {
      assertThat(readableByOthers(data)).as("of %s", node).containsExactly(data, socket);
    }

    StandingWarnings warnings = new StandingWarnings("n1");
    DirectoryModes.maybeWarnOfSocket(config, warnings);
    assertThat(warnings.stream()).isEmpty();
    set(data, "rwx------");
    DirectoryModes.maybeWarnOfSocket(config, warnings);
    assertThat(warnings.stream()).singleElement().asString().contains("chmod go+x");
  }

  private static ServerConfig configOf(Path directory, String... flags) throws Exception {
    return ConfigReader.read(SingleNode.flags(directory, flags));
  }

  private static List<Path> readableByOthers(Path directory) throws IOException {
    List<Path> found = new ArrayList<>();
    for (Path path : all(directory)) {
      String mode = PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
      if (!mode.endsWith("------")) {
        found.add(path);
      }
    }
    return found;
  }

  private static List<Path> all(Path directory) throws IOException {
    try (Stream<Path> paths = Files.walk(directory)) {
      return paths.sorted().toList();
    }
  }

  private static void set(Path path, String permissions) throws IOException {
    Files.setPosixFilePermissions(path, PosixFilePermissions.fromString(permissions));
  }
}
