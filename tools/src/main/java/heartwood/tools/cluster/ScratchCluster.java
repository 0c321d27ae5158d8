package heartwood.tools.cluster;

import heartwood.server.net.socket.LoopbackPorts;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A temporary cluster. The caller ends its processes, and deletes the directory. Immutable. */
public final class ScratchCluster {
  /** The JVM flags that name this build's class archive, which another build cannot use. */
  private static final String ARCHIVE_FLAGS = "-XX:(SharedArchiveFile|AOTCache)=\\S+";

  private final Path directory;
  private final int nodes;
  private final int basePort;
  private final @Nullable Path launcher;

  /**
   * @param launcher the heartwood command of another build, which then runs the nodes; null for
   *     this build
   */
  public ScratchCluster(Path directory, int nodes, @Nullable Path launcher) {
    this.directory = directory;
    this.nodes = nodes;
    this.basePort = FreeBasePort.find(nodes);
    this.launcher = launcher;
  }

  /**
   * Starts the nodes, also after they were stopped. Returns the leader's port for clients that do
   * not follow redirects.
   */
  public int start() throws IOException {
    if (launcher != null) {
      startWith(launcher);
    } else if (!ClusterFiles.exists(directory)) {
      ClusterFiles.create(directory, nodes, basePort);
    }
    ClusterFiles files = ClusterFiles.open(directory);
    MemberStatus leader = new ProcessCluster(files).start();
    return files.members().stream()
        .filter(member -> member.redirectPort() == leader.port())
        .findFirst()
        .orElseThrow()
        .proxyPort();
  }

  /**
   * Makes the nodes listen for their peers on new ports from the next start on, so that a proxy can
   * take the announced ones. Returns the new port for each announced one.
   */
  public Map<Integer, Integer> hidePeerPorts() throws IOException {
    ClusterFiles files =
        ClusterFiles.exists(directory)
            ? ClusterFiles.open(directory)
            : ClusterFiles.create(directory, nodes, basePort);
    Map<Integer, Integer> routes = new HashMap<>();
    for (NodeFiles node : files.nodes()) {
      int port = LoopbackPorts.reserve();
      Files.writeString(node.config(), "cluster-port " + port + "\n", StandardOpenOption.APPEND);
      routes.put(files.address(node).peerPort(), port);
    }
    return routes;
  }

  /** The ports for clients that do not follow redirects. */
  public List<Integer> proxyPorts() {
    return ClusterFiles.open(directory).members().stream()
        .map(member -> member.proxyPort())
        .toList();
  }

  /** The other build writes the configuration if there is none, and chooses its own JVM flags. */
  private void startWith(Path program) throws IOException {
    ProcessBuilder builder =
        new ProcessBuilder(
            program.toAbsolutePath().toString(),
            "cluster",
            "start",
            "--dir=" + directory,
            "--nodes=" + nodes,
            "--base-port=" + basePort);
    builder
        .environment()
        .computeIfPresent("HEARTWOOD_OPTS", (name, flags) -> flags.replaceAll(ARCHIVE_FLAGS, ""));
    Process process = builder.redirectErrorStream(true).start();
    process.getOutputStream().close();
    String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    if (process.onExit().join().exitValue() != 0 || processes().size() < nodes) {
      throw new IOException((program + " started no cluster. " + output).strip());
    }
  }

  public List<ProcessHandle> processes() {
    return ClusterFiles.exists(directory)
        ? ClusterFiles.open(directory).nodes().stream()
            .flatMap(node -> NodeProcess.of(node).stream())
            .toList()
        : List.of();
  }
}
