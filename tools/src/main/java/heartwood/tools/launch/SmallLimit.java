package heartwood.tools.launch;

import heartwood.server.report.NodeReport.Warning.Severity;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A limit of a container that may get the node killed. Neither the kernel nor a probe leaves a line
 * in the node's log, so the node names the limit at its start. Immutable.
 *
 * @param name that of the warning in the status
 */
public record SmallLimit(String name, Severity severity, String text, String remedy) {
  // tests/check drop-in-dump runs a node at these two limits.
  private static final long SMALL_VALUES_BYTES = 256 << 20;
  private static final long MIN_MILLICORES = 250;

  /** Those of this process. HEARTWOOD_MEMORY does not change them. */
  public static List<SmallLimit> detect() {
    return allOf(Cgroup.read(Path.of("/")));
  }

  static List<SmallLimit> allOf(Cgroup cgroup) {
    List<SmallLimit> limits = new ArrayList<>();
    if (cgroup.memoryBytes() < NodeSize.MIN_MEMORY_BYTES) {
      boolean fitsSmallValues = cgroup.memoryBytes() >= SMALL_VALUES_BYTES;
      limits.add(
          new SmallLimit(
              "MemoryLimit",
              fitsSmallValues ? Severity.NOTICE : Severity.WARNING,
              "The memory limit is %s MB. The kernel may kill the node %s."
                  .formatted(
                      cgroup.memoryBytes() >> 20,
                      fitsSmallValues
                          ? "with large values, many clients or a tool beside it"
                          : "at any time"),
              "Raise the limit to %s MB.".formatted(NodeSize.MIN_MEMORY_BYTES >> 20)));
    }
    if (cgroup.quotaMillicores() < MIN_MILLICORES) {
      limits.add(
          new SmallLimit(
              "CpuLimit",
              Severity.NOTICE,
              "The CPU limit is %sm. A liveness probe may kill the node before it has started."
                  .formatted(cgroup.quotaMillicores()),
              "Raise the limit to %sm, or add a startupProbe with failureThreshold: 30."
                  .formatted(MIN_MILLICORES)));
    }
    return limits;
  }
}
