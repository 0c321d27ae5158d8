package heartwood.server.admin.status;

import static java.util.stream.Collectors.joining;

import heartwood.server.config.Deployment;
import heartwood.server.report.NodeReport;
import heartwood.server.report.NodeReport.Member;

/**
 * The commands that back up this cluster. They name its ports, because a tool would otherwise ask
 * port 6379, where another server may listen. Stateless.
 */
final class BackupAdvice {
  private static final String DEFAULT_PORT = "6379";

  private BackupAdvice() {}

  static String of(NodeReport report, Deployment deployment) {
    // In a container, the tool runs beside the node.
    boolean isBeside = deployment == Deployment.IMAGE;
    String ports =
        report.members().stream()
            .filter(member -> portOf(member) > 0)
            .filter(member -> !isBeside || member.node().equals(report.node()))
            .map(member -> (isBeside ? "" : hostOf(member)) + portOf(member))
            .collect(joining(","));
    boolean hasTls = report.upkeep().certificateExpiresMillis() > 0;
    return deployment.backupAdvice(
            ports.isEmpty() || ports.equals(DEFAULT_PORT) ? "" : " -p " + ports)
        + (hasTls && !isBeside
            ? " Add --cluster-dir with the folder of heartwood init, or your options for TLS."
            : "");
  }

  private static int portOf(Member member) {
    return member.proxyPort() > 0 ? member.proxyPort() : member.redirectPort();
  }

  /** The host with its colon; empty for the tools' default. */
  private static String hostOf(Member member) {
    String host = member.host();
    if (host.isEmpty() || host.equals("127.0.0.1")) {
      return "";
    }
    return (host.contains(":") ? "[" + host + "]" : host) + ":";
  }
}
