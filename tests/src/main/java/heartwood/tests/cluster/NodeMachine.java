package heartwood.tests.cluster;

import heartwood.testsupport.Seeds;
import heartwood.testsupport.TestLog;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The machine for which the nodes of a cluster size their threads. Immutable.
 *
 * @param java25 the program {@code java} that runs processes; null: that of this JVM
 */
record NodeMachine(int processors, @Nullable String java25) {
  /** With these, the raft loop serves the clients, or two loops of their own do, or four. */
  static final List<Integer> PROCESSOR_COUNTS = List.of(2, 4, 8);

  /**
   * The machine that the seed draws for the running test. {@code -Dtest.processors=8} replaces the
   * draw. Outside of a test, this is the real machine.
   */
  static NodeMachine ofThisTest() {
    String test = TestLog.current().testName();
    int processors =
        test.isEmpty()
            ? Runtime.getRuntime().availableProcessors()
            : drawProcessors(Seeds.of("cluster.seed"), test);
    return new NodeMachine(Integer.getInteger("test.processors", processors), null);
  }

  /** The draw depends on the test's name, so the order of the tests cannot change it. */
  static int drawProcessors(long seed, String test) {
    SplittableRandom random = new SplittableRandom(seed << Integer.SIZE ^ test.hashCode());
    return PROCESSOR_COUNTS.get(random.nextInt(PROCESSOR_COUNTS.size()));
  }
}
