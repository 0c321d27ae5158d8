package heartwood.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import heartwood.testsupport.TestLog;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import redis.clients.jedis.Jedis;
import redis.clients.jedis.Transaction;

/** No other cluster may run beside this class: its threads would count as left behind. */
@Tag("slow")
@Isolated
class ClosingTest {
  @Test
  void aNewClusterTakesATransactionAndLeavesNoThreadsOrFiles() {
    Set<Thread> before = new HashSet<>(Thread.getAllStackTraces().keySet());
    Heartwood cluster = Heartwood.builder().nodes(3).start();
    Path directory;
    try (cluster;
        Jedis jedis = new Jedis(cluster.uri(), 120_000)) {
      Transaction multi = jedis.multi();
      multi.incr("counter");
      assertThat(multi.exec()).containsExactly(1L);
      directory = Path.of(jedis.configGet("dir").get("dir")).getParent();
      assertThat(directory).isNotEmptyDirectory();
      cluster.killLeader();
    }

    assertThat(Thread.getAllStackTraces().keySet())
        .filteredOn(thread -> !before.contains(thread) && !belongsToTheJdk(thread))
        .extracting(Thread::getName)
        .isSubsetOf(ClusterThreads.BINDING_THREAD);
    assertThat(directory).doesNotExist();
    assertThatIllegalStateException()
        .isThrownBy(cluster::killLeader)
        .withMessageContaining("closed");
  }

  /** The JDK keeps its cleaners outside the application's thread group. */
  private static boolean belongsToTheJdk(Thread thread) {
    ThreadGroup group = thread.getThreadGroup();
    return group != null && !Thread.currentThread().getThreadGroup().parentOf(group);
  }

  @BeforeEach
  void allowKills() {
    TestLog.current().allowErrors("it was killed on request");
  }
}
