package heartwood.tests.rig;

import heartwood.tests.cluster.ClusterLayout;
import heartwood.testsupport.Sizes;
import java.util.stream.Stream;

/** The runs of a class that has {@link AlsoWithIoThreads}. Stateless. */
public final class IoThreadRuns {
  private IoThreadRuns() {}

  /**
   * The io-threads of each run; 0: not set. The second run is for {@code -Plong}, unless a property
   * sets io-threads for all nodes.
   */
  public static Stream<Integer> counts() {
    return System.getProperty(ClusterLayout.IO_THREADS_PROPERTY) == null
        ? Stream.of(0, 2).limit(Sizes.of("io-threads.runs", 1, 2))
        : Stream.of(0);
  }

  /** The flags of a run, and some more. */
  public static String[] flags(int count, String... more) {
    Stream<String> own = count == 0 ? Stream.of() : Stream.of("--io-threads", "" + count);
    return Stream.concat(own, Stream.of(more)).toArray(String[]::new);
  }
}
