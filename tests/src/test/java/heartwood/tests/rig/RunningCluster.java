package heartwood.tests.rig;

import heartwood.tests.process.ClusterRig;
import heartwood.tests.process.RawConnection;
import heartwood.testsupport.Await;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A cluster for tests. In a static field the tests of a class share it, since most of a short
 * test's time is the start of its nodes: each finds all nodes running and no keys. In a field of
 * the instance each test has a cluster of its own, which it may ruin.
 *
 * <p>A test that fails shows the nodes' logs, and leaves its cluster to no other.
 */
public final class RunningCluster
    implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
  private static final Duration BOUND = Duration.ofMinutes(2);

  private final int nodeCount;
  private final String[] flags;
  private boolean isShared;
  private @Nullable ClusterRig rig;

  /** Of the running nodes, see {@link AlsoWithIoThreads}; 0: not set. */
  private int ioThreads;

  /** A cluster of so many nodes, each with these flags of the server and {@link SteadyFlags}. */
  public RunningCluster(int nodeCount, String... flags) {
    this.nodeCount = nodeCount;
    this.flags = SteadyFlags.with(flags);
  }

  /** JUnit calls this for static fields alone. */
  @Override
  public void beforeAll(ExtensionContext context) {
    isShared = true;
  }

  @Override
  public void beforeEach(ExtensionContext context) {
    int wanted = IoThreadRuns.countOf(context);
    if (wanted != ioThreads) {
      close();
      ioThreads = wanted;
    }
    ClusterRig running = rig;
    if (running == null) {
      List<String> all = new ArrayList<>(List.of(flags));
      if (ioThreads != 0) {
        all.addAll(List.of("--io-threads", "" + ioThreads));
      }
      rig = ClusterRig.start(nodeCount, all.toArray(String[]::new));
    } else {
      tidy(running);
    }
  }

  /** Undoes what the test before has left: stopped nodes and keys. */
  private static void tidy(ClusterRig running) {
    for (int node = 1; node <= running.size(); node++) {
      if (!running.shouldAnswer(node)) {
        running.kill(node); // It may only be paused.
        running.restart(node);
      }
    }
    running.awaitAllAnswering();
    Await.until("no keys are left", BOUND, () -> flush(running));
  }

  /** The last test's faults may still cause an election, and a second FLUSHALL does no harm. */
  private static boolean flush(ClusterRig running) {
    try (RawConnection leader = running.connect(running.awaitLeader())) {
      return Outcome.ofReply(leader.call("FLUSHALL")) == Outcome.ACKNOWLEDGED;
    } catch (IOException e) {
      return false;
    }
  }

  /** The cluster of the test that runs. */
  public ClusterRig rig() {
    return Objects.requireNonNull(rig);
  }

  @Override
  public void afterEach(ExtensionContext context) {
    if (rig == null) {
      return; // It did not start, and has said why.
    }
    boolean hasPassed = context.getExecutionException().isEmpty();
    try {
      if (hasPassed) {
        rig().requireHealthy();
      } else {
        System.err.println(context.getDisplayName() + "\n" + rig().describe());
      }
    } catch (AssertionError e) {
      close();
      throw e;
    }
    if (!isShared || !hasPassed) {
      close();
    }
  }

  @Override
  public void afterAll(ExtensionContext context) {
    close();
  }

  private void close() {
    ClusterRig closing = rig;
    rig = null;
    if (closing != null) {
      closing.close();
    }
  }
}
