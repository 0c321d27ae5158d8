package heartwood.tools.cluster;

import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Queue;

/**
 * Finds a base port for a temporary cluster of up to nine nodes, and reserves it. No node uses the
 * base port itself, so this process listens on it, and other processes skip that base. Different
 * bases share no port. Any thread.
 */
public final class FreeBasePort {
  private static final int FIRST = 10_000;

  /** All ports are below this one. So they are below the ports of outgoing connections too. */
  public static final int END = 16_000;

  /** Nine nodes use ten ports in each of five hundreds. So ten bases fit into this many ports. */
  private static final int SPAN = 500;

  private static final int MAX_RESERVED = 30;
  private static final Queue<ServerSocket> RESERVED = new ArrayDeque<>();

  /** Tried in turn, so a base that is no longer reserved is the last that this process reuses. */
  private static final Queue<Integer> BASES = new ArrayDeque<>(shuffledBases());

  private FreeBasePort() {}

  public static synchronized int find(int nodeCount) {
    for (int i = 0; i < BASES.size(); i++) {
      int basePort = BASES.remove();
      BASES.add(basePort);
      if (reserve(basePort) && ClusterFiles.hasFreePorts(nodeCount, basePort)) {
        return basePort;
      }
    }
    throw Failure.failed("there are too few free ports between " + FIRST + " and " + END);
  }

  private static List<Integer> shuffledBases() {
    List<Integer> bases = new ArrayList<>();
    for (int span = FIRST; span < END; span += SPAN) {
      for (int base = span; base < span + 100; base += 10) {
        bases.add(base);
      }
    }
    Collections.shuffle(bases);
    return bases;
  }

  private static boolean reserve(int basePort) {
    try {
      RESERVED.add(new ServerSocket(basePort, 1, InetAddress.getLoopbackAddress()));
    } catch (IOException taken) {
      return false;
    }
    if (RESERVED.size() > MAX_RESERVED) {
      try {
        RESERVED.remove().close();
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    return true;
  }
}
