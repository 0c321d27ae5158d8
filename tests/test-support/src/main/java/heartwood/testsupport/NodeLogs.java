package heartwood.testsupport;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.opentest4j.TestAbortedException;

/**
 * Sends the log of the test JVM to a file. When a test fails, prints the ends of the logs that were
 * written meanwhile, including those of nodes in other processes.
 *
 * <p>JUnit finds this extension by itself. It does nothing without the system property {@code
 * heartwood.node.logs}, which Maven sets, so an IDE shows the log on its console. Thread-safe.
 */
public final class NodeLogs
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Namespace OURS = Namespace.create(NodeLogs.class);
  private static final @Nullable LogDirectory LOGS = open();

  private static @Nullable LogDirectory open() {
    String directory = System.getProperty("heartwood.node.logs");
    if (directory == null) {
      return null;
    }
    LogDirectory logs = new LogDirectory(Path.of(directory));
    logs.replaceConsole();
    return logs;
  }

  @Override
  public void beforeAll(ExtensionContext context) {
    beforeEach(context);
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    if (LOGS != null) {
      context.getStore(OURS).put(LogDirectory.Mark.class, LOGS.mark());
    }
  }

  @Override
  public void afterEach(ExtensionContext context) {
    LogDirectory.Mark begin =
        context.getStore(OURS).get(LogDirectory.Mark.class, LogDirectory.Mark.class);
    Throwable thrown = context.getExecutionException().orElse(null);
    boolean hasFailed = thrown != null && !(thrown instanceof TestAbortedException);
    if (hasFailed && LOGS != null && begin != null) {
      System.err.print("Logs of " + context.getDisplayName() + "\n" + LOGS.endsSince(begin));
    }
  }

  /** Covers failures of {@code BeforeAll} and {@code AfterAll} methods. */
  @Override
  public void afterAll(ExtensionContext context) {
    afterEach(context);
  }
}
