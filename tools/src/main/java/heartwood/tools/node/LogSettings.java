package heartwood.tools.node;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.OutputStreamAppender;
import ch.qos.logback.core.encoder.Encoder;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.export.DropInDumps;
import heartwood.server.report.AuditLog;
import heartwood.server.report.LogOutput;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/** Sets what is logged, where, and in which format. Commands ask their {@link Jvm}. Stateless. */
final class LogSettings {
  private LogSettings() {}

  /** Applies the directives for the log. */
  static void apply(ServerConfig config) {
    String file = config.get(Directives.LOGFILE);
    if (!file.isEmpty()) {
      toFile(Path.of(file), config);
    } else {
      Appender<ILoggingEvent> stdout = root().getAppender("stdout");
      if (stdout instanceof OutputStreamAppender<ILoggingEvent> console) {
        console.setEncoder(encoder(isJson(config)));
        root().addAppender(loopSafe(stdout));
        root().detachAppender(stdout);
      }
    }
    applyLevel(config);
  }

  /** Why the logfile cannot be written, or null. Creates nothing. */
  static @Nullable String problemOf(ServerConfig config) {
    String name = config.get(Directives.LOGFILE);
    if (name.isEmpty()) {
      return null;
    }
    Path file = Path.of(name).toAbsolutePath();
    Path existing = file;
    while (!Files.exists(existing) && existing.getParent() != null) {
      existing = existing.getParent();
    }
    String blame = "cannot write to logfile: " + existing;
    if (Files.isDirectory(file)) {
      return blame + ": is a directory, not a file";
    }
    if (!existing.equals(file) && !Files.isDirectory(existing)) {
      return blame + ": is a file, not a directory";
    }
    return Files.isWritable(existing) ? null : blame + ": not writable";
  }

  /**
   * Applies the directive loglevel, which never hides the audit log, or whether a drop-in's files
   * for Redis are current. All nodes of this process share one level.
   */
  static void applyLevel(ServerConfig config) {
    root().setLevel(level(config.get(Directives.LOGLEVEL)));
    setUnhidden(Level.INFO);
  }

  /**
   * Other loggers log only warnings until the next {@link #applyLevel}, for a node that serves no
   * client.
   */
  static void onlyWarningsExcept(org.slf4j.Logger kept) {
    ((Logger) kept).setLevel(root().getLevel());
    root().setLevel(Level.WARN);
    setUnhidden(Level.ERROR); // The importer's own login is no event for an auditor.
  }

  /** Logs nothing until the next {@link #applyLevel}. */
  static void silence() {
    root().setLevel(Level.OFF);
    setUnhidden(null);
  }

  /** Translates a level of Redis. Redis has one more: its verbose and notice are both INFO here. */
  static Level level(String word) {
    return switch (word) {
      case "debug" -> Level.DEBUG;
      case "warning" -> Level.WARN;
      case "nothing" -> Level.OFF;
      default -> Level.INFO;
    };
  }

  /** Logs to the end of a file instead of standard output. A new file is private to its owner. */
  static void toFile(Path file, ServerConfig config) {
    try {
      Path parent = file.toAbsolutePath().getParent();
      if (parent != null) {
        PrivateFiles.createDirectories(parent);
      }
      // Fail now if the file is not writable. Otherwise messages would be lost silently.
      PrivateFiles.append(file, "");
    } catch (IOException e) {
      throw Failure.failed("cannot write to logfile: " + FileFault.describe(e));
    }
    root().detachAndStopAllAppenders();
    LogFileAppender appender =
        new LogFileAppender(
            file, config.get(Directives.LOGFILE_MAX_BYTES), config.get(Directives.LOGFILE_BACKUPS));
    appender.setContext(root().getLoggerContext());
    appender.setEncoder(encoder(isJson(config)));
    appender.start();
    root().addAppender(loopSafe(appender));
  }

  private static boolean isJson(ServerConfig config) {
    return config.get(Directives.LOG_FORMAT).equals("json");
  }

  static Encoder<ILoggingEvent> encoder(boolean isJson) {
    LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
    encoder.setLayout(new LogLayout(isJson));
    encoder.setCharset(StandardCharsets.UTF_8);
    encoder.start();
    return encoder;
  }

  private static LoopSafeAppender loopSafe(Appender<ILoggingEvent> target) {
    LoopSafeAppender appender = new LoopSafeAppender(target);
    appender.start();
    LogOutput.readFrom(appender::output);
    Runtime.getRuntime().addShutdownHook(new Thread(appender::flush, "log-flush"));
    return appender;
  }

  /** Waits for the queued lines. A shutdown hook that logs must call this last. */
  static void flush() {
    root()
        .iteratorForAppenders()
        .forEachRemaining(
            appender -> {
              if (appender instanceof LoopSafeAppender queued) {
                queued.flush();
              }
            });
  }

  static Logger root() {
    return (Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME);
  }

  private static void setUnhidden(@Nullable Level level) {
    ((Logger) LoggerFactory.getLogger(AuditLog.LOGGER_NAME)).setLevel(level);
    ((Logger) LoggerFactory.getLogger(DropInDumps.VERDICT_LOGGER)).setLevel(level);
  }
}
