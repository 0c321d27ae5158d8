package heartwood.server.net.socket;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;

/**
 * Keeps file descriptors free for the node itself. The journal opens a file every few megabytes,
 * and a node that cannot do that must stop. Thread-safe.
 */
public final class OpenFiles {
  /** For peers, the admin port, data files and the JVM. */
  private static final int RESERVED = 256;

  private OpenFiles() {}

  /** Whether the process' limit allows another client besides these. */
  public static boolean hasRoom(int clientCount) {
    return clientCount < RESERVED || clientCount < Limit.MAX_FILES - RESERVED;
  }

  /**
   * Holds the file limit. It is not read until there are many clients, because loading the
   * management classes would slow down every start.
   */
  private static final class Limit {
    static final long MAX_FILES = read();

    private static long read() {
      long limit =
          ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
              ? system.getMaxFileDescriptorCount()
              : -1;
      return limit < 0 ? Long.MAX_VALUE : limit;
    }
  }
}
