package heartwood.tools.cluster;

import heartwood.tools.console.Failure;
import java.nio.file.Path;
import java.util.List;
import java.util.random.RandomGenerator;

/** A temporary cluster. The caller deletes the directory. Confined to one thread. */
public final class ScratchCluster implements AutoCloseable {
  private static final int FIRST_PORT = 10_000;
  private static final int LAST_PORT = 30_000;
  private static final int ATTEMPTS = 20;

  private final ClusterFiles files;

  public ScratchCluster(Path directory, int nodes) {
    files = ClusterFiles.create(directory, nodes, freeBasePort(nodes));
  }

  private static int freeBasePort(int nodes) {
    for (int attempt = 1; ; attempt++) {
      int basePort = RandomGenerator.getDefault().nextInt(FIRST_PORT, LAST_PORT);
      try {
        ClusterFiles.requireFreePorts(nodes, basePort);
        return basePort;
      } catch (Failure e) {
        if (attempt == ATTEMPTS) {
          throw e;
        }
      }
    }
  }

  /** Starts the nodes. Returns the leader's port for clients that do not follow redirects. */
  public int start() {
    MemberStatus leader = new LocalCluster(files).start();
    return files.members().stream()
        .filter(member -> member.redirectPort() == leader.port())
        .findFirst()
        .orElseThrow()
        .proxyPort();
  }

  /** The processes of the running nodes. */
  public List<ProcessHandle> processes() {
    return files.nodes().stream().flatMap(node -> NodeProcess.of(node).stream()).toList();
  }

  /** Kills the nodes: their data is not needed any more. Any thread. */
  @Override
  public void close() {
    List<ProcessHandle> running = processes();
    running.forEach(ProcessHandle::destroyForcibly);
    running.forEach(process -> process.onExit().join());
  }
}
