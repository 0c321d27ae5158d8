package heartwood.tools.launch;

import com.sun.management.OperatingSystemMXBean;
import heartwood.server.config.Sizing;
import heartwood.tools.console.Failure;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The memory and the processors that Heartwood may use here. Immutable.
 *
 * @param memorySource where the amount of memory comes from, in one word
 * @param hasCpuQuota whether CPU time is limited, as in a container with a CPU limit
 */
public record Machine(long memoryBytes, String memorySource, int processors, boolean hasCpuQuota) {
  static final String MEMORY_VARIABLE = "HEARTWOOD_MEMORY";

  /** A local node sees only its share of the processors, but may have to start another node. */
  static final String PROCESSORS_PROPERTY = "heartwood.machine.processors";

  public static Machine detect() {
    return of(
        ((OperatingSystemMXBean) ManagementFactory.getOperatingSystemMXBean()).getTotalMemorySize(),
        Integer.getInteger(PROCESSORS_PROPERTY, Runtime.getRuntime().availableProcessors()),
        Cgroup.read(Path.of("/")),
        System.getenv(MEMORY_VARIABLE));
  }

  /**
   * @param givenMemory the user's value, which replaces the detected one
   */
  static Machine of(long totalBytes, int processors, Cgroup cgroup, @Nullable String givenMemory) {
    int usable = (int) Math.min(processors, (cgroup.quotaMillicores() - 1) / 1000 + 1);
    boolean hasQuota = cgroup.quotaMillicores() != Cgroup.NO_LIMIT;
    if (givenMemory != null && !givenMemory.isEmpty()) {
      return new Machine(parse(givenMemory), MEMORY_VARIABLE, usable, hasQuota);
    }
    return cgroup.memoryBytes() <= totalBytes
        ? new Machine(cgroup.memoryBytes(), "cgroup", usable, hasQuota)
        : new Machine(totalBytes, "machine", usable, hasQuota);
  }

  private static long parse(String memory) {
    long bytes = Sizing.parseBytes(memory);
    if (bytes < NodeSize.MIN_MEMORY_BYTES) {
      throw Failure.usage(
          "%s=%s (expected: a size of at least %dm, such as 512m or 4g)"
              .formatted(MEMORY_VARIABLE, memory, NodeSize.MIN_MEMORY_BYTES >> 20));
    }
    return bytes;
  }
}
