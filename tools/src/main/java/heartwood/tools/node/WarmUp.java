package heartwood.tools.node;

import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongPredicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Makes the JVM compile a node's code before the node starts, by running commands on temporary
 * clusters. The node's own data is not touched. Stateless.
 */
final class WarmUp {
  private static final Logger logger = LoggerFactory.getLogger(WarmUp.class);

  /**
   * The JVM discards compiled code that meets a new case, such as an empty state or an election.
   * With several clusters, that happens before the real node starts.
   */
  private static final int CLUSTERS = 2;

  private WarmUp() {}

  /**
   * Warms up for {@code warm-up-seconds}. A failure is only logged, because a cold node works too.
   *
   * @param parent where the temporary clusters keep their files
   */
  static void before(Jvm jvm, ServerConfig config, Path parent) {
    int seconds = config.get(Directives.WARM_UP_SECONDS);
    if (seconds == 0) {
      return;
    }
    ServerNode.requireStartable(config); // Reports the usual mistakes before the long wait.
    logger.info("warming up before the node starts seconds={}", seconds);
    try {
      long commands = runSilently(jvm, config, Duration.ofSeconds(seconds), parent);
      logger.info("warm-up has finished commands={}", commands);
    } catch (IOException | RuntimeException e) {
      logger.warn("warm-up has failed, starting without it error=\"{}\"", FileFault.describe(e));
    }
    jvm.collectGarbage(); // Collects the temporary nodes now, while no client waits.
  }

  /** The temporary nodes do not log, because an operator would take them for the real ones. */
  private static long runSilently(Jvm jvm, ServerConfig config, Duration time, Path parent)
      throws IOException {
    jvm.silenceLog();
    try {
      return run(jvm, config, parent, () -> after(time.dividedBy(CLUSTERS)));
    } finally {
      jvm.applyLogLevel(config);
    }
  }

  private static LongPredicate after(Duration time) {
    long deadlineNanos = System.nanoTime() + time.toNanos();
    return commands -> System.nanoTime() - deadlineNanos >= 0;
  }

  /**
   * Returns the number of commands that succeeded.
   *
   * @param ends makes the end of each cluster's {@link WarmUpLoad} when the cluster has started
   */
  static long run(Jvm jvm, ServerConfig config, Path parent, Supplier<LongPredicate> ends)
      throws IOException {
    long commands = 0;
    for (int i = 0; i < CLUSTERS; i++) {
      try (WarmUpCluster cluster = new WarmUpCluster(jvm, config, parent)) {
        cluster.start();
        commands += new WarmUpLoad(cluster, ends.get()).run();
      }
    }
    if (commands == 0) {
      throw new IOException("the temporary clusters had no leader");
    }
    return commands;
  }
}
