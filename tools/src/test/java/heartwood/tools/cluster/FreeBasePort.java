package heartwood.tools.cluster;

import heartwood.tools.console.Failure;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Finds a base port with free ports for the nodes of a test, up to node 9. No other test gets the
 * same base, because the base port itself, which no node uses, stays bound until this JVM ends. Any
 * thread.
 */
public final class FreeBasePort {
  /** Below the range of ephemeral ports, so that outgoing connections do not take them. */
  private static final int LOWEST = 10_000;

  private static final int HIGHEST = 30_000;

  /** Nodes use ports up to about 400 above the base, ten in each hundred. */
  private static final int BASES_IN_A_THOUSAND = 10;

  private static final Queue<ServerSocket> GUARDS = new ConcurrentLinkedQueue<>();

  private FreeBasePort() {}

  public static int find(int nodeCount) {
    ThreadLocalRandom random = ThreadLocalRandom.current();
    while (true) {
      int thousand = random.nextInt(LOWEST / 1000, HIGHEST / 1000) * 1000;
      int basePort = thousand + 10 * random.nextInt(BASES_IN_A_THOUSAND);
      try {
        GUARDS.add(new ServerSocket(basePort, 1, InetAddress.getLoopbackAddress()));
        ClusterFiles.requireFreePorts(nodeCount, basePort);
        return basePort;
      } catch (Failure | IOException taken) {
        // Try another base.
      }
    }
  }
}
