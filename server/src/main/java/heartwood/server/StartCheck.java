package heartwood.server;

import heartwood.server.config.Directives;
import heartwood.server.config.ListenAddress;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.net.tls.NodeTls;
import heartwood.storage.FileFault;
import java.nio.file.InvalidPathException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds wrong settings before a node writes anything, and reports all of them in one {@link
 * StartException}. Stateless.
 */
final class StartCheck {
  private StartCheck() {}

  static void requireStartable(ServerConfig config) {
    List<String> problems = new ArrayList<>(NetworkRules.reasonsNotToStart(config));
    String tlsProblem = NodeTls.problem(config);
    if (tlsProblem != null) {
      problems.add(tlsProblem);
    }
    try {
      NodeData.requireAvailable(config);
    } catch (UnusableDirectoryException e) {
      problems.add(String.valueOf(e.getMessage()));
    } catch (InvalidPathException e) {
      problems.add(
          "dir: "
              + FileFault.told(e)
              + ". A name with characters outside ASCII needs a UTF-8 locale, such as LC_ALL=C.UTF-8.");
    }
    checkPortsAndReport(config, problems);
  }

  static void requireUsableNetwork(ServerConfig config) {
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
      throw new StartException(String.join("\n", problems));
    }
  }

  /** Only the peer port needs the name. */
  static void awaitOwnName(ServerConfig config, String host, int peerPort) {
    if (peerPort != 0 || config.get(Directives.CLUSTER_PORT) != 0) {
      HostNameWait.await(host);
    }
  }
}
