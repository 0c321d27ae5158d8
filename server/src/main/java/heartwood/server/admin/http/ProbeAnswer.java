package heartwood.server.admin.http;

import heartwood.server.report.HealthCheck;
import java.util.List;
import java.util.Set;

/**
 * The answers of {@code /livez} and {@code /readyz}, in the format that Kubernetes and etcd use.
 */
record ProbeAnswer(boolean isPassed, String text) {
  /**
   * @param endpoint the endpoint's name, as shown in the answer
   * @param exclude checks that do not count here
   */
  static ProbeAnswer of(
      String endpoint, List<HealthCheck> checks, Set<String> exclude, boolean isVerbose) {
    StringBuilder lines = new StringBuilder();
    boolean isPassed = true;
    for (HealthCheck check : checks) {
      if (exclude.contains(check.name())) {
        lines.append("[+]").append(check.name()).append(" excluded: ok\n");
      } else if (check.isPassed()) {
        lines.append("[+]").append(check.name()).append(" ok");
        lines.append(check.remark().isEmpty() ? "" : ": " + check.remark()).append('\n');
      } else {
        isPassed = false;
        lines.append("[-]").append(check.name()).append(" failed: ");
        lines.append(check.failure()).append('\n');
      }
    }
    lines.append(endpoint).append(isPassed ? " check passed\n" : " check failed\n");
    return new ProbeAnswer(isPassed, isPassed && !isVerbose ? "ok\n" : lines.toString());
  }
}
