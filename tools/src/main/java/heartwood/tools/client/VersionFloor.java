package heartwood.tools.client;

import static heartwood.engine.version.ClusterVersion.FLOOR_RELEASE;

import heartwood.engine.version.ClusterVersion;
import heartwood.resp.Reply;
import heartwood.server.report.NodeReport;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Waiting;
import java.io.IOException;
import java.time.Duration;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The oldest release and cluster version that the tools speak to. A tool checks them once, when it
 * connects, and then relies on every command and option of that version. The tools that an operator
 * needs to repair such a cluster do not check. Stateless.
 */
public final class VersionFloor {

  public static final String REMEDY =
      ("Upgrade all nodes to %s, remove a lower cluster-version-max, and wait until INFO shows"
              + " raft_cluster_version:%d. See docs/operate/upgrading.md.")
          .formatted(FLOOR_RELEASE, ClusterVersion.FLOOR);

  private static final Pattern MINOR = Pattern.compile("0\\.(\\d{1,9})\\..*");

  /** How long a cluster that has just started may take to log its version. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final int POLL_MILLIS = 100;

  private VersionFloor() {}

  /** False for a release whose number is unknown. */
  public static boolean isTooOld(String release) {
    Matcher minor = MINOR.matcher(release);
    return minor.matches() && Integer.parseInt(minor.group(1)) < ClusterVersion.FLOOR;
  }

  /**
   * Fails if INFO shows that a node or its cluster is too old. A server that refuses INFO, or is no
   * Heartwood node, is left to the tool's own requests.
   */
  public static void require(RedisClient node) throws IOException {
    require(node, PATIENCE);
  }

  static void require(RedisClient node, Duration patience) throws IOException {
    // Asking first keeps a refusal out of ACL LOG.
    if (node.call("ACL", "CHECK", "INFO") instanceof Reply.Array) {
      return;
    }
    long endNanos = System.nanoTime() + patience.toNanos();
    Map<String, String> info = ask(node);
    String release = info.getOrDefault("heartwood_version", "");
    if (isTooOld(release)) {
      throw refusal(node, "runs release " + release, FLOOR_RELEASE);
    }
    while (isBelowFloor(info) && mayRise(info) && System.nanoTime() - endNanos < 0) {
      Waiting.pause(POLL_MILLIS);
      info = ask(node);
    }
    // A node without any state has no version yet. The tool's own requests wait for its leader.
    if (isBelowFloor(info) && !"0".equals(info.get("raft_applied_index"))) {
      throw refusal(node, "has cluster version " + versionIn(info), "" + ClusterVersion.FLOOR);
    }
  }

  private static Map<String, String> ask(RedisClient node) throws IOException {
    return Words.infoFields(node.call("INFO", "server", "persistence", "raft"));
  }

  private static boolean isBelowFloor(Map<String, String> info) {
    String version = versionIn(info);
    return version.matches("\\d{1,9}") && Integer.parseInt(version) < ClusterVersion.FLOOR;
  }

  /** Whether the cluster is new, or is raising its data and has found no obstacle. */
  private static boolean mayRise(Map<String, String> info) {
    return (versionIn(info).equals("0") || "1".equals(info.get("loading")))
        && !info.containsKey("warning_" + NodeReport.Warning.BELOW_FLOOR);
  }

  private static String versionIn(Map<String, String> info) {
    return info.getOrDefault("raft_cluster_version", "");
  }

  private static Failure refusal(RedisClient node, String found, String needed) {
    return Failure.failed(
        "%s %s, but this command needs %s or later, so nothing was done. %s"
            .formatted(node.options().address(), found, needed, REMEDY));
  }
}
