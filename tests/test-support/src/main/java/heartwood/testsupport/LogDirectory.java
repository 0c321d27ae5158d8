package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.LoggerFactory;

/** The log files of a test run: one for each test JVM, one for each node process. Thread-safe. */
final class LogDirectory {
  private static final String JVM_PREFIX = "jvm-";
  private static final int NODE_LINES = 15;

  /** More, because all nodes inside the JVM share its log. */
  private static final int JVM_LINES = 100;

  private static final int MAX_TAIL_BYTES = 64 << 10;

  private final Path directory;
  private final Path jvmLog;

  /** The time when a test began, and the length of this JVM's log then. */
  record Mark(long millis, long jvmLogBytes) {}

  LogDirectory(Path directory) {
    this.directory = directory;
    this.jvmLog = directory.resolve(JVM_PREFIX + ProcessHandle.current().pid() + ".log");
  }

  Path jvmLog() {
    return jvmLog;
  }

  /** Makes this JVM log to its file only. The configured levels stay. */
  void replaceConsole() {
    Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(root.getLoggerContext());
    encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %msg%n");
    encoder.setCharset(UTF_8);
    encoder.start();
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setContext(root.getLoggerContext());
    file.setFile(jvmLog.toString());
    file.setEncoder(encoder);
    file.start();
    root.detachAndStopAllAppenders();
    root.addAppender(file);
  }

  Mark mark() {
    return new Mark(System.currentTimeMillis(), jvmLog.toFile().length());
  }

  /** The last lines of each log that has grown since the mark, except those of other test JVMs. */
  String endsSince(Mark mark) {
    StringBuilder ends = new StringBuilder();
    try (Stream<Path> logs = Files.list(directory)) {
      for (Path log : logs.sorted().toList()) {
        if (log.equals(jvmLog)) {
          ends.append(end(log, mark.jvmLogBytes(), JVM_LINES));
        } else if (!log.toFile().getName().startsWith(JVM_PREFIX)
            && log.toFile().lastModified() >= mark.millis()) {
          ends.append(end(log, 0, NODE_LINES));
        }
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return ends.toString();
  }

  private static String end(Path log, long fromByte, int lineCount) throws IOException {
    try (InputStream in = Files.newInputStream(log)) {
      in.skipNBytes(Math.max(fromByte, Files.size(log) - MAX_TAIL_BYTES));
      List<String> lines = new String(in.readAllBytes(), UTF_8).lines().toList();
      List<String> last = lines.subList(Math.max(0, lines.size() - lineCount), lines.size());
      return last.isEmpty() ? "" : "==== the end of " + log + "\n" + String.join("\n", last) + "\n";
    }
  }
}
