package heartwood.server.start;

import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.net.tls.NodeTls;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.NativeLibrary;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;

/**
 * Finds wrong settings before a node writes anything, and reports all of them in one exception.
 * Stateless.
 */
public final class StartCheck {
  /** Without these directives, the node's own address and ports are not known. */
  private static final Set<String> ADDRESSING =
      Set.of("cluster-members", "cluster-peers", "cluster-self", "node-id", "bind", "admin-bind");

  private StartCheck() {}

  /**
   * The further problems of a node that cannot start anyway, each as a sentence. Leaves out those
   * that may only follow from a wrong directive, such as a default port that is in use.
   *
   * @param wrong the names of the directives that lack their intended values
   */
  public static List<String> furtherProblems(ServerConfig config, Set<String> wrong) {
    List<String> problems = problemsBeforePorts(config);
    if (Collections.disjoint(wrong, ADDRESSING)) {
      problems.addAll(PortCheck.problems(config, HostNameWait::isAddress));
    }
    problems.removeIf(problem -> wrong.stream().anyMatch(name -> isAbout(problem, name)));
    return problems;
  }

  /** A problem begins with its directive. Only names with a hyphen are safe to find elsewhere. */
  private static boolean isAbout(String problem, String name) {
    return problem.startsWith(name + " ")
        || problem.startsWith(name + ":")
        || (name.contains("-") && problem.contains(name));
  }

  public static void requireStartable(ServerConfig config) {
    requireSupportedSystem(System.getProperty("os.name"));
    checkPortsAndReport(config, problemsBeforePorts(config));
  }

  /**
   * Throws on Windows, or if the native library does not support this system. Windows cannot sync a
   * directory, and LMDB would allocate its whole map on the disk there.
   */
  static void requireSupportedSystem(String osName) {
    if (osName.startsWith("Windows")) {
      throw new CannotStartException(
          "Heartwood does not run on Windows: use WSL 2 or a Linux container.");
    }
    try {
      NativeLibrary.load();
    } catch (StorageException.Unsupported e) {
      throw new CannotStartException(String.valueOf(e.getMessage()));
    }
  }

  /** The problems that can be found while another server has the ports and the directory. */
  public static List<String> problemsOfSettings(ServerConfig config) {
    List<String> problems = new ArrayList<>(NetworkRules.reasonsNotToStart(config));
    String tlsProblem = NodeTls.problem(config);
    if (tlsProblem != null) {
      problems.add(tlsProblem);
    }
    return problems;
  }

  private static List<String> problemsBeforePorts(ServerConfig config) {
    List<String> problems = problemsOfSettings(config);
    try {
      NodeData.requireAvailable(config);
    } catch (UnusableDirectoryException e) {
      problems.add(String.valueOf(e.getMessage()));
    } catch (InvalidPathException e) {
      problems.add(
          "dir: "
              + FileFault.describe(e)
              + ". A name with characters outside ASCII needs a UTF-8 locale, such as LC_ALL=C.UTF-8.");
    }
    return problems;
  }

  public static void requireUsableNetwork(ServerConfig config) {
    checkPortsAndReport(config, new ArrayList<>(NetworkRules.reasonsNotToStart(config)));
  }

  /** A node that cannot start anyway does not wait for its name, and checks only IP addresses. */
  private static void checkPortsAndReport(ServerConfig config, List<String> problems) {
    boolean mayStart = problems.isEmpty();
    MemberAddress own = ListenAddress.own(config);
    if (mayStart && own != null) {
      awaitOwnName(config, own.host(), own.peerPort());
    }
    problems.addAll(PortCheck.problems(config, host -> mayStart || HostNameWait.isAddress(host)));
    if (!problems.isEmpty()) {
      throw new CannotStartException(String.join("\n", problems));
    }
  }

  /** Only the peer port needs the name. */
  public static void awaitOwnName(ServerConfig config, String host, int peerPort) {
    if (peerPort != 0 || config.get(Directives.CLUSTER_PORT) != 0) {
      HostNameWait.await(host);
    }
  }
}
