package heartwood.tools.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LogFileAppenderTest {
  private final Path file;

  LogFileAppenderTest(@TempDir Path directory) {
    file = directory.resolve("node.log");
  }

  @Test
  void fullFileIsRotatedAndTheOldestBackupIsDropped() throws IOException {
    LogFileAppender appender = started(file, 1);

    write(appender, "first", "second", "third", "fourth");
    appender.stop();

    assertThat(file).content().hasLineCount(1).contains("fourth");
    assertThat(file.resolveSibling("node.log.1")).content().contains("third");
    assertThat(file.resolveSibling("node.log.2")).content().contains("second");
    assertThat(file.resolveSibling("node.log.3")).doesNotExist();
    assertThat(Files.getPosixFilePermissions(file))
        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
  }

  @Test
  void fileThatLogrotateHasReplacedIsOpenedAgain() throws IOException {
    LogFileAppender appender = started(file, 0);
    write(appender, "first", "second");

    Path old = Files.move(file, file.resolveSibling("old"));
    Files.createFile(file);
    write(appender, "third");
    appender.stop();

    assertThat(old).content().hasLineCount(2);
    assertThat(file).content().hasLineCount(1).contains("third");
  }

  @Test
  void linkIsNotRotated() throws IOException {
    Path link = Files.createSymbolicLink(file.resolveSibling("link"), Files.createFile(file));
    LogFileAppender appender = started(link, 1);

    write(appender, "first", "second");
    appender.stop();

    assertThat(link).isSymbolicLink().content().hasLineCount(2);
  }

  private static LogFileAppender started(Path path, long maxBytes) {
    LogFileAppender appender = new LogFileAppender(path, maxBytes, 2);
    appender.setContext(LogSettings.root().getLoggerContext());
    appender.setEncoder(LogSettings.encoder(false));
    appender.start();
    return appender;
  }

  private static void write(LogFileAppender appender, String... events) {
    for (String event : events) {
      appender.doAppend(LogLayoutTest.line(event));
    }
  }
}
