package heartwood.testsupport;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.encoder.PatternLayoutEncoder;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.FileAppender;
import ch.qos.logback.core.UnsynchronizedAppenderBase;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ConditionEvaluationResult;
import org.junit.jupiter.api.extension.ExecutionCondition;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.TestInstanceFactoryContext;
import org.junit.jupiter.api.extension.TestInstancePreConstructCallback;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.opentest4j.TestAbortedException;
import org.slf4j.LoggerFactory;

/**
 * Gives each test class a {@link TestLog}, and each test that runs beside others of its class.
 * Fails a test whose nodes have logged an error, and prints the log of a test that has failed.
 * Fails a class that has {@link OpenBuffers leaked a buffer}. JUnit finds this extension by itself.
 * Thread-safe.
 *
 * <p>Maven sets the system property {@code heartwood.node.logs}. The whole JVM then logs to a file
 * in that directory, and not to the console.
 */
public final class NodeLogs
    implements ExecutionCondition, TestInstancePreConstructCallback, BeforeEachCallback {
  private static final Namespace OURS = Namespace.create(NodeLogs.class);

  /** Each real node reports its start to this logger, whatever has started it. */
  private static final String NODE = "heartwood.server.ServerNode";

  /** What {@code RaftNode} logs when a failure or a kill ends a node without finishing its work. */
  private static final String NODE_FAILED = "node failed, stopping";

  private static final InheritableThreadLocal<@Nullable Consumer<String>> COPY =
      new InheritableThreadLocal<>();

  /** Only modules that run nodes have this class. */
  private static final String BUFFER_TRACKING = "heartwood.tests.cluster.BufferTracking";

  /** Maven sets this parameter of JUnit, so it does not reach the samples that a test launches. */
  private static final String IS_REDIRECTED = "heartwood.output.redirected";

  private static final PrintStream STDERR =
      new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);

  static {
    if (ClassLoader.getSystemResource(BUFFER_TRACKING.replace('.', '/') + ".class") != null) {
      try {
        Class.forName(BUFFER_TRACKING);
      } catch (ClassNotFoundException e) {
        throw new IllegalStateException(e);
      }
    }
    LoggerContext logback = (LoggerContext) LoggerFactory.getILoggerFactory();
    ToTestLog toTestLog = new ToTestLog(encoder(logback));
    toTestLog.setContext(logback);
    toTestLog.start();
    // Not the root logger, whose appenders are replaced below.
    List.of("heartwood", "io.netty")
        .forEach(name -> logback.getLogger(name).addAppender(toTestLog));
    if (!logback.getLogger(NODE).isInfoEnabled()) {
      logback.getLogger(NODE).setLevel(Level.INFO);
    }
    String directory = System.getProperty("heartwood.node.logs");
    if (directory != null) {
      replaceConsole(logback, Path.of(directory, "jvm-" + ProcessHandle.current().pid() + ".log"));
    }
  }

  /**
   * Runs an action. Its log events, and those of the threads that it creates, also go to a sink.
   */
  public static void copyTo(Consumer<String> sink, Runnable action) {
    COPY.set(sink);
    try {
      action.run();
    } finally {
      COPY.remove();
    }
  }

  private static void replaceConsole(LoggerContext logback, Path path) {
    FileAppender<ILoggingEvent> file = new FileAppender<>();
    file.setContext(logback);
    file.setFile(path.toString());
    file.setEncoder(encoder(logback));
    file.start();
    Logger root = logback.getLogger(Logger.ROOT_LOGGER_NAME);
    root.detachAndStopAllAppenders();
    root.addAppender(file);
  }

  private static PatternLayoutEncoder encoder(LoggerContext logback) {
    PatternLayoutEncoder encoder = new PatternLayoutEncoder();
    encoder.setContext(logback);
    encoder.setPattern("%d{HH:mm:ss.SSS} %-5level [%thread] %msg%n");
    encoder.setCharset(UTF_8);
    encoder.start();
    return encoder;
  }

  /** The only callback that comes before the static initializers, which may start nodes. */
  @Override
  public ConditionEvaluationResult evaluateExecutionCondition(ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      begin(context);
    }
    return ConditionEvaluationResult.enabled(null);
  }

  @Override
  public ExtensionContextScope getTestInstantiationExtensionContextScope(ExtensionContext root) {
    return ExtensionContextScope.TEST_METHOD;
  }

  /** A test whose constructor fails does not reach {@link #beforeEach}. */
  @Override
  public void preConstructTestInstance(TestInstanceFactoryContext factory, ExtensionContext test) {
    begin(test);
  }

  @Override
  public void beforeEach(ExtensionContext test) {
    begin(test);
  }

  /** JUnit closes the store after all callbacks, so the log includes the stop of the nodes. */
  private static void begin(ExtensionContext context) {
    ExtensionContext.Store store = context.getStore(OURS);
    if (store.get(context.getUniqueId()) != null) {
      return;
    }
    // Not computeIfAbsent, because the tests of embedded run on JUnit 5.
    TestLog shared = store.get(TestLog.class, TestLog.class);
    TestLog log =
        shared == null || context.getExecutionMode() == ExecutionMode.CONCURRENT
            ? new TestLog()
            : shared;
    store.put(TestLog.class, log);
    TestLog former = TestLog.makeCurrent(log);
    log.begin(nameOf(context), context.getTags());
    log.isRunning = true;
    AutoCloseable end =
        () -> {
          log.isRunning = log == shared;
          TestLog.makeCurrent(former);
          TestLog.Report report = log.endTest();
          ExtensionContext parent = context.getParent().orElse(context);
          log.begin(nameOf(parent), parent.getTags());
          String leaks = log == shared ? "" : log.buffers.end();
          check(context, report);
          if (!leaks.isEmpty()) {
            throw new AssertionError(leaks);
          }
        };
    store.put(context.getUniqueId(), end);
  }

  private static String nameOf(ExtensionContext context) {
    return context.getTestClass().map(Class::getSimpleName).orElse("")
        + context.getTestMethod().map(method -> "." + method.getName()).orElse("");
  }

  private static void check(ExtensionContext context, TestLog.Report report) {
    Throwable thrown = context.getExecutionException().orElse(null);
    boolean hasFailed = thrown != null && !(thrown instanceof TestAbortedException);
    if (hasFailed || !report.errors().isEmpty()) {
      printFailure(context, hasFailed ? thrown : null, report.ends());
    }
    if (!report.errors().isEmpty()) {
      throw new AssertionError("a node logged an error:\n" + String.join("\n", report.errors()));
    }
  }

  /** If Maven sends the output of tests to files, this writes past it, to the real stderr. */
  private static void printFailure(
      ExtensionContext context, @Nullable Throwable thrown, String logs) {
    String name = nameOf(context) + " " + context.getDisplayName();
    String text = logs.isEmpty() ? "" : "Logs of " + name + "\n" + logs;
    if (!context.getConfigurationParameter(IS_REDIRECTED, Boolean::parseBoolean).orElse(false)) {
      System.err.print(text);
      return;
    }
    if (thrown != null) {
      text += name + " has failed:\n" + traceOf(thrown);
    }
    STDERR.print(text + "The output of its class is in target/surefire-reports of its module.\n");
  }

  private static String traceOf(Throwable thrown) {
    StringWriter trace = new StringWriter();
    thrown.printStackTrace(new PrintWriter(trace));
    return trace
        .toString()
        .replaceAll("\t+at (org\\.junit|org\\.apache\\.maven|java\\.base/|jdk\\.).*\n", "");
  }

  /** Adds each event to the log of the thread that causes it. */
  private static final class ToTestLog extends UnsynchronizedAppenderBase<ILoggingEvent> {
    private final PatternLayoutEncoder encoder;

    ToTestLog(PatternLayoutEncoder encoder) {
      this.encoder = encoder;
    }

    @Override
    protected void append(ILoggingEvent event) {
      if (event.getLoggerName().equals(NODE)) {
        TestLog.current().failOnErrors();
      }
      boolean isError = event.getLevel().isGreaterOrEqual(Level.ERROR);
      if (isError && event.getFormattedMessage().startsWith(NODE_FAILED)) {
        TestLog.current().onNodeFailure();
      }
      String text = encoder.getLayout().doLayout(event);
      TestLog.current().add(text, isError);
      Optional.ofNullable(COPY.get()).ifPresent(sink -> sink.accept(text));
    }
  }
}
