package heartwood.tools.node;

import heartwood.server.NodeControl;
import heartwood.server.ServerNode;
import heartwood.server.config.ServerConfig;
import io.netty.util.internal.logging.InternalLoggerFactory;
import io.netty.util.internal.logging.Slf4JLoggerFactory;
import java.nio.file.Path;
import java.util.Properties;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jline.terminal.TerminalBuilder;
import org.jline.utils.Signals;
import org.slf4j.Logger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;

/** The JVM of a process that runs one command. Only {@code main} creates it. Thread-safe. */
public final class OwnJvm implements Jvm {
  public OwnJvm() {
    // Otherwise JLine reports each Ctrl-C at the prompt twice: as a key and as a signal.
    System.setProperty(TerminalBuilder.PROP_SOFTWARE_SIGNALS, "false");
    // Otherwise picocli opens every jar to look for Groovy.
    System.setProperty("picocli.disable.closures", "true");
    // Otherwise picocli loads JDBC, for types that no option has.
    System.setProperty("picocli.converters.excludes", "java.sql.*");
  }

  @Override
  public void prepareNetwork() {
    DnsCache.shorten();
    // The JDK's TLS refuses a client that asks for a name such as redis_1. A node has one
    // certificate for all names, so it need not read them.
    System.getProperties().putIfAbsent("jdk.tls.server.disableExtensions", "server_name");
  }

  @Override
  public void prepareClient() {
    Properties properties = System.getProperties();
    // A client has no log. If Netty chose its own logger, it would start that of the JDK instead.
    properties.putIfAbsent("slf4j.provider", NOP_FallbackServiceProvider.class.getName());
    properties.putIfAbsent("slf4j.internal.verbosity", "WARN");
    InternalLoggerFactory.setDefaultFactory(Slf4JLoggerFactory.INSTANCE);
    // Its few buffers are on the heap, so Netty need not set up pools or probe the JVM.
    properties.putIfAbsent("io.netty.allocator.type", "unpooled");
    properties.putIfAbsent("io.netty.noUnsafe", "true");
    properties.putIfAbsent("io.netty.jfr.enabled", "false");
  }

  @Override
  public void configureLog(ServerConfig config) {
    LogSettings.apply(config);
  }

  @Override
  public void logToFile(Path file) {
    LogSettings.toFile(file, ServerConfig.defaults());
  }

  @Override
  public void applyLogLevel(ServerConfig config) {
    LogSettings.applyLevel(config);
  }

  @Override
  public void logOnlyWarningsExcept(Logger kept) {
    LogSettings.onlyWarningsExcept(kept);
  }

  @Override
  public void silenceLog() {
    LogSettings.silence();
  }

  @Override
  public void silenceOpenTelemetry() {
    OpenTelemetry.logger.setLevel(java.util.logging.Level.OFF);
  }

  /** A logger that is not held forgets its level. Only a node that traces loads this class. */
  private static final class OpenTelemetry {
    static final java.util.logging.Logger logger =
        java.util.logging.Logger.getLogger("io.opentelemetry");
  }

  @Override
  public void trimHeap(BooleanSupplier isIdle, LongSupplier vectorCopyBytes) {
    HeapTrimmer.start(isIdle, vectorCopyBytes);
  }

  @Override
  public void collectGarbage() {
    System.gc();
  }

  @Override
  public void setNode(ServerNode node) {
    NodeControl.OF_PROCESS.set(new NodeControl(node));
  }

  @Override
  public void onHangUp(Runnable action) {
    Signals.register("HUP", action);
  }

  @Override
  public void atExit(Runnable action) {
    Runtime.getRuntime().addShutdownHook(new Thread(action, "shutdown"));
  }

  @Override
  public void halt(int exitCode) {
    Runtime.getRuntime().halt(exitCode);
  }
}
