package heartwood.tests.process;

import heartwood.tests.cluster.LocalCluster;
import heartwood.tests.cluster.RawConnection;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.util.regex.Pattern;
import javax.management.JMException;
import javax.management.ObjectName;

/**
 * Counts the objects that tracing allocates for forwarded writes, while it is off and while it is
 * on. It exits with 1 if there are any while it is off. The JVM must keep every object, so run it
 * with {@code -XX:+UnlockExperimentalVMOptions -XX:+UseEpsilonGC -XX:-DoEscapeAnalysis -Xmx2g}. The
 * argument is the number of writes.
 */
final class TracingCost {

  /** A row of a class histogram: rank, instances, bytes, class. */
  private static final Pattern TRACING_ROW =
      Pattern.compile(
          ":\\s+(\\d+)\\s+\\d+\\s+heartwood\\.server\\.(trace\\.|net\\.ForwardSpan|admin\\.status\\.WriteSpans)");

  private TracingCost() {}

  public static void main(String[] arguments) throws IOException, JMException {
    if (!ManagementFactory.getGarbageCollectorMXBeans().get(0).getName().startsWith("Epsilon")) {
      throw new IllegalStateException("the count needs -XX:+UseEpsilonGC");
    }
    int writes = Integer.parseInt(arguments[0]);

    long whileOff;
    try (LocalCluster cluster = LocalCluster.of(3, "--trace-sample-one-in", "1")) {
      int port = cluster.address(cluster.follower()).proxyPort();
      whileOff = objectsFor(writes, port);
      cluster.members().forEach(node -> cluster.control(node).node().traceTo(span -> {}));
      System.out.printf(
          "writes=%d objectsOff=%d objectsOn=%d%n", writes, whileOff, objectsFor(writes, port));
      if (cluster.members().stream().anyMatch(node -> !cluster.errors(node).isEmpty())) {
        throw new AssertionError("a node has logged an error:\n" + cluster.describe());
      }
    }
    System.exit(whileOff == 0 ? 0 : 1);
  }

  private static long objectsFor(int writes, int port) throws IOException, JMException {
    long before = tracingObjects();
    try (RawConnection client = RawConnection.open(port)) {
      for (int i = 0; i < writes; i++) {
        String error = RawConnection.errorOf(client.call("SET", "key", "value"));
        if (error != null) {
          throw new IOException(error);
        }
      }
    }
    return tracingObjects() - before;
  }

  private static long tracingObjects() throws JMException {
    Object histogram =
        ManagementFactory.getPlatformMBeanServer()
            .invoke(
                new ObjectName("com.sun.management:type=DiagnosticCommand"),
                "gcClassHistogram",
                new Object[] {new String[] {"-all"}},
                new String[] {String[].class.getName()});
    return TRACING_ROW
        .matcher(histogram.toString())
        .results()
        .mapToLong(row -> Long.parseLong(row.group(1)))
        .sum();
  }
}
