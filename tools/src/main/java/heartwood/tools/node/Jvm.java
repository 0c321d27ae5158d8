package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.config.ServerConfig;
import java.nio.file.Path;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.slf4j.Logger;

/**
 * The changes that a command asks of its whole JVM. {@link OwnJvm} makes them, and only the
 * process's entry point creates one. Any other caller, such as a test, passes {@link #SHARED}.
 * Thread-safe.
 */
public interface Jvm {
  /** A JVM that also runs other code. It ignores all requests. */
  Jvm SHARED = new Jvm() {};

  /** Sets the JDK's options for DNS and TLS. Must precede the first use of either. */
  default void prepareNetwork() {}

  /** Shortens the start of a tool that only talks to nodes. Must precede the first use of Netty. */
  default void prepareClient() {}

  /** Applies the directives for the log. */
  default void configureLog(ServerConfig config) {}

  /** Logs to the end of a file, with the default format and size. */
  default void logToFile(Path file) {}

  /** Applies the directive loglevel. All nodes of a JVM share one level. */
  default void applyLogLevel(ServerConfig config) {}

  /** Other loggers log only warnings until the next {@link #applyLogLevel}. */
  default void logOnlyWarningsExcept(Logger kept) {}

  /** Logs nothing until the next {@link #applyLogLevel}. */
  default void silenceLog() {}

  /** Turns off OpenTelemetry's logger, which would warn on standard error in another format. */
  default void silenceOpenTelemetry() {}

  /** Starts a {@link HeapTrimmer}. */
  default void trimHeap(BooleanSupplier isIdle, LongSupplier vectorCopyBytes) {}

  /** Runs a full collection, which pauses all threads. */
  default void collectGarbage() {}

  /** Names the one node of the process. */
  default void setNode(ServerNode node) {}

  /** Replaces the handler of SIGHUP. */
  default void onHangUp(Runnable action) {}

  /** Adds a shutdown hook. */
  default void atExit(Runnable action) {}

  /** Ends the process at once, without its shutdown hooks. */
  default void halt(int exitCode) {}
}
