package heartwood.tools.cluster;

import heartwood.testsupport.Await;
import heartwood.tools.console.Failure;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Adds and removes nodes. The commands refuse to begin if they see no leader, as during an election
 * or when the leader replies late. They have changed nothing then, so this repeats them. Stateless.
 */
final class MemberChanges {
  private static final String REFUSAL = "there is no leader, so the members cannot be changed";

  private MemberChanges() {}

  /** Returns the number of the new node. */
  static int add(ClusterFiles files) {
    AtomicInteger number = new AtomicInteger();
    repeatWhileRefused(() -> number.set(new ProcessCluster(files).add()));
    return number.get();
  }

  static void remove(ClusterFiles files, int number) {
    repeatWhileRefused(() -> new ProcessCluster(files).remove(number));
  }

  private static void repeatWhileRefused(Runnable change) {
    Await.until("a leader", Duration.ofMinutes(2), () -> tryRun(change));
  }

  private static boolean tryRun(Runnable change) {
    try {
      change.run();
      return true;
    } catch (Failure e) {
      if (!String.valueOf(e.getMessage()).startsWith(REFUSAL)) {
        throw e;
      }
      return false;
    }
  }
}
