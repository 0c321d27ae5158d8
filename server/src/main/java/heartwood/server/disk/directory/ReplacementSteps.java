package heartwood.server.disk.directory;

import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets a crash test run an action after each step of a {@link Replacement}, where a kill would
 * leave the same files. The step waits for the action, and gets its exception. An instance acts
 * only on the thread that creates it, and on the threads which that one creates. Thread-safe.
 */
public final class ReplacementSteps implements AutoCloseable {
  private static final Logger logger = LoggerFactory.getLogger(ReplacementSteps.class);

  private static final InheritableThreadLocal<@Nullable ReplacementSteps> OF_THREAD =
      new InheritableThreadLocal<>();

  private final Runnable afterStep;
  private volatile boolean isClosed;

  public ReplacementSteps(Runnable afterStep) {
    this.afterStep = afterStep;
    OF_THREAD.set(this);
  }

  /**
   * Reports that a step is complete, so that a test can look at the files that a kill would leave.
   */
  static void done(Path created) {
    logger.debug("replacement step done created={}", created);
    ReplacementSteps steps = OF_THREAD.get();
    if (steps != null && !steps.isClosed) {
      steps.afterStep.run();
    }
  }

  @Override
  public void close() {
    isClosed = true;
  }
}
