package heartwood.tests.simulation;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Silences the logs of simulated nodes until this object is closed. Nodes fail thousands of times,
 * and the trace is more useful.
 */
final class QuietNodes implements AutoCloseable {
  private final Logger logger = (Logger) LoggerFactory.getLogger("heartwood");
  private final @Nullable Level before = logger.getLevel();

  QuietNodes() {
    logger.setLevel(Level.OFF);
  }

  @Override
  public void close() {
    logger.setLevel(before);
  }
}
