package heartwood.server.disk.directory;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Root works in a data directory whose owner has put links into it. */
@EnabledOnOs(OS.LINUX)
@EnabledIfSystemProperty(named = "user.name", matches = "root")
class FileOwnerTest {
  private static final int OWNER = 12345;

  private final Path directory;
  private final Path log;
  private final Path outside;
  private final Path foreign;

  FileOwnerTest(@TempDir Path root) throws IOException {
    directory = root.toRealPath().resolve("data");
    log = Files.setAttribute(Files.createDirectories(directory.resolve("log")), "unix:uid", OWNER);
    outside = Files.createDirectory(root.resolve("outside"));
    foreign = Files.createFile(outside.resolve("file"));
  }

  @Test
  void noLinkGivesAFileOfRootAway() throws IOException {
    Path lock = Files.createFile(log.resolve("LOCK"));
    Files.createSymbolicLink(directory.resolve("state"), outside);
    Files.createSymbolicLink(log.resolve("soft"), foreign);
    Files.createLink(log.resolve("hard"), foreign);

    FileOwner.keep(directory);

    assertThat(Files.getAttribute(lock, "unix:uid")).isEqualTo(OWNER);
    assertThat(Files.getAttribute(outside, "unix:uid")).isEqualTo(0);
    assertThat(Files.getAttribute(foreign, "unix:uid")).isEqualTo(0);
  }

  @Test
  void aFolderThatBecameALinkAfterItWasListedIsNotFollowed() throws IOException {
    Path listed = log.resolve("folder/file");
    Files.createSymbolicLink(log.resolve("folder"), outside);

    FileOwner.give(Stream.of(listed), log);

    assertThat(Files.getAttribute(foreign, "unix:uid")).isEqualTo(0);
  }

  @Test
  void deletingALeftoverFollowsNoLink() throws IOException {
    Files.createSymbolicLink(LogCopy.asideOf(log), outside);

    LogCopy.discard(log);

    assertThat(log).isEmptyDirectory();
    assertThat(foreign).exists();
  }
}
