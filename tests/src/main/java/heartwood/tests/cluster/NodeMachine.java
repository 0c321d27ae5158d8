package heartwood.tests.cluster;

import heartwood.testsupport.Seeds;
import heartwood.testsupport.TestLog;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * The machine for which the nodes of a cluster size their threads. Immutable.
 *
 * @param hasAutoLoops whether the nodes get {@code io-threads auto}
 * @param java25 the program {@code java} that runs processes; null: that of this JVM
 */
record NodeMachine(int processors, boolean hasAutoLoops, @Nullable String java25) {
  /**
   * With 2, the raft loop serves the clients. With the others, a loop of their own does, or under
   * {@code io-threads auto} two or four.
   */
  static final List<Integer> PROCESSOR_COUNTS = List.of(2, 4, 8);

  /**
   * The machine that the seed draws for the running test. {@code -Dtest.processors=8} and {@code
   * -Dtest.io-threads=auto} or {@code 0} replace the draws. Outside of a test, this is the real
   * machine.
   */
  static NodeMachine ofThisTest() {
    String test = TestLog.current().testName();
    int processors =
        test.isEmpty()
            ? Runtime.getRuntime().availableProcessors()
            : drawProcessors(Seeds.of("cluster.seed"), test);
    boolean drawsAuto = !test.isEmpty() && drawsAutoLoops(Seeds.of("cluster.seed"), test);
    return new NodeMachine(
        Integer.getInteger("test.processors", processors),
        System.getProperty("test.io-threads", drawsAuto ? "auto" : "0").equals("auto"),
        null);
  }

  /** The draw depends on the test's name, so the order of the tests cannot change it. */
  static int drawProcessors(long seed, String test) {
    return PROCESSOR_COUNTS.get(randomOf(seed, test).nextInt(PROCESSOR_COUNTS.size()));
  }

  static boolean drawsAutoLoops(long seed, String test) {
    return randomOf(seed, test).split().nextBoolean();
  }

  private static SplittableRandom randomOf(long seed, String test) {
    return new SplittableRandom(seed << Integer.SIZE ^ test.hashCode());
  }
}
