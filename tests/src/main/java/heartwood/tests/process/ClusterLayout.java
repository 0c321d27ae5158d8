package heartwood.tests.process;

import heartwood.server.config.MemberAddress;
import heartwood.storage.Directories;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** The directories and ports of a new cluster's nodes. Immutable. */
public final class ClusterLayout {
  private static final int PORTS_PER_NODE = 4;

  /**
   * Logs in this directory are kept after a temporary cluster is deleted. They show why a test has
   * failed.
   */
  private static final @Nullable String KEPT_LOGS = System.getProperty("heartwood.node.logs");

  /** This system property sets io-threads for all nodes whose flags do not. */
  public static final String IO_THREADS_PROPERTY = "heartwood.io-threads";

  private final Path directory;
  private final boolean isTemporary;
  private final List<MemberAddress> members;
  private final List<Integer> peerPorts;
  private final List<String> moreFlags;

  /** The Sentinel ports of the initial members. May be empty. */
  private final List<Integer> sentinelPorts;

  private ClusterLayout(
      Path directory,
      boolean isTemporary,
      List<MemberAddress> members,
      List<Integer> peerPorts,
      List<String> moreFlags,
      List<Integer> sentinelPorts) {
    this.directory = directory;
    this.isTemporary = isTemporary;
    this.members = members;
    this.peerPorts = peerPorts;
    this.moreFlags = moreFlags;
    this.sentinelPorts = sentinelPorts;
  }

  /**
   * Nodes 1 to N on free ports, in a new directory. Each gets the given flags. Flags that begin
   * with {@code -X}, {@code -D} or {@code -javaagent} are for the JVM.
   */
  public static ClusterLayout create(int nodeCount, String... moreFlags) {
    return of(temporaryDirectory(), true, nodeCount, false, moreFlags);
  }

  /** Like {@link #create}, but each node also has an admin port. */
  public static ClusterLayout withAdminPorts(int nodeCount, String... moreFlags) {
    return withAdminPorts(node -> "127.0.0.1", nodeCount, moreFlags);
  }

  private static ClusterLayout withAdminPorts(
      IntFunction<String> hosts, int nodeCount, String... moreFlags) {
    return withAdminPorts(hosts, create(nodeCount, moreFlags));
  }

  /** A copy of a layout in which each node has an admin port. */
  public static ClusterLayout withAdminPorts(IntFunction<String> hosts, ClusterLayout layout) {
    List<Integer> adminPorts = FreePorts.find(layout.members.size());
    List<MemberAddress> members =
        layout.members.stream()
            .map(
                member ->
                    new MemberAddress(
                        member.id(),
                        hosts.apply(member.id()),
                        member.redirectPort(),
                        member.proxyPort(),
                        member.peerPort(),
                        adminPorts.get(member.id() - 1)))
            .toList();
    return new ClusterLayout(
        layout.directory,
        layout.isTemporary,
        members,
        layout.peerPorts,
        layout.moreFlags,
        List.of());
  }

  /** Like {@link #create}, but each node also has a Sentinel port. */
  public static ClusterLayout withSentinelPorts(int nodeCount, String... moreFlags) {
    ClusterLayout layout = create(nodeCount, moreFlags);
    return new ClusterLayout(
        layout.directory,
        true,
        layout.members,
        layout.peerPorts,
        layout.moreFlags,
        FreePorts.find(nodeCount));
  }

  /**
   * Like {@link #withAdminPorts}, but the members have the host names {@code n1.test} and so on.
   * The nodes resolve them by this hosts file alone, and never ask DNS.
   */
  public static ClusterLayout withHostNames(Path hostsFile, int nodeCount, String... moreFlags) {
    List<String> flags = new ArrayList<>(List.of(moreFlags));
    flags.addAll(List.of("--peer-insecure", "yes", "-Djdk.net.hosts.file=" + hostsFile));
    return withAdminPorts(node -> "n" + node + ".test", nodeCount, flags.toArray(String[]::new));
  }

  private static Path temporaryDirectory() {
    try {
      if (KEPT_LOGS != null) {
        Files.createDirectories(Path.of(KEPT_LOGS));
      }
      return Files.createTempDirectory("heartwood-rig");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Like {@link #create}, but uses the given directory and never deletes it. The nodes do not
   * listen on their announced peer ports: a proxy forwards {@link MemberAddress#peerPort} to {@link
   * #peerPort}.
   */
  public static ClusterLayout mapped(Path directory, int nodeCount, String... moreFlags) {
    return of(directory, false, nodeCount, true, moreFlags);
  }

  private static ClusterLayout of(
      Path directory, boolean isTemporary, int nodeCount, boolean isMapped, String... moreFlags) {
    List<Integer> ports = FreePorts.find(nodeCount * PORTS_PER_NODE);
    List<MemberAddress> members = new ArrayList<>();
    List<Integer> peerPorts = new ArrayList<>();
    for (int i = 0; i < nodeCount; i++) {
      int first = i * PORTS_PER_NODE;
      int told = ports.get(first + 2);
      members.add(
          new MemberAddress(i + 1, "127.0.0.1", ports.get(first), ports.get(first + 1), told, 0));
      peerPorts.add(isMapped ? ports.get(first + 3) : told);
    }
    return new ClusterLayout(
        directory, isTemporary, members, peerPorts, List.of(moreFlags), List.of());
  }

  /** Returns a copy of this layout with one more node, which will join the cluster. */
  ClusterLayout withOneMore() {
    boolean isMapped = peerPorts.get(0) != members.get(0).peerPort();
    List<Integer> ports = FreePorts.find(PORTS_PER_NODE);
    List<MemberAddress> more = new ArrayList<>(members);
    more.add(
        new MemberAddress(
            members.size() + 1, "127.0.0.1", ports.get(0), ports.get(1), ports.get(2), 0));
    List<Integer> morePeerPorts = new ArrayList<>(peerPorts);
    morePeerPorts.add(isMapped ? ports.get(3) : ports.get(2));
    return new ClusterLayout(directory, isTemporary, more, morePeerPorts, moreFlags, sentinelPorts);
  }

  /** The flags of a node that will join the cluster. */
  List<String> joiningFlags(MemberAddress member) {
    List<String> flags = new ArrayList<>(flags(member, List.of(member)));
    flags.addAll(List.of("--cluster-join", "yes"));
    return flags;
  }

  /** The members, in the order of their numbers, which begin at 1. */
  public List<MemberAddress> members() {
    return members;
  }

  /** The port on which a member listens for its peers. */
  public int peerPort(MemberAddress member) {
    return peerPorts.get(member.id() - 1);
  }

  /** The ports on which the members answer like Redis Sentinel. */
  public List<Integer> sentinelPorts() {
    return sentinelPorts;
  }

  Path logFile(MemberAddress member) {
    String name = "node-" + member.id() + ".log";
    return isTemporary && KEPT_LOGS != null
        ? Path.of(KEPT_LOGS, directory.getFileName() + "-" + name)
        : directory.resolve(name);
  }

  /** The directory of a member's log and state. */
  public Path dataDirectory(MemberAddress member) {
    return directory.resolve("node-" + member.id());
  }

  /** A member's configuration file. The node has one only if a test creates it. */
  public Path configFile(MemberAddress member) {
    return directory.resolve("node-" + member.id() + ".conf");
  }

  /** The server's flags for each start of a node. */
  public List<String> flags(MemberAddress member) {
    List<String> flags = new ArrayList<>(flags(member, members));
    flags.addAll(List.of("--cluster-bootstrap", "yes"));
    return flags;
  }

  private List<String> flags(MemberAddress member, List<MemberAddress> told) {
    List<String> flags = new ArrayList<>();
    if (Files.exists(configFile(member))) {
      flags.add(configFile(member).toString());
    }
    flags.addAll(List.of("--dir", dataDirectory(member).toString()));
    flags.addAll(List.of("--node-id", "" + member.id(), "--cluster-id", "rig"));
    flags.add("--cluster-members");
    told.forEach(each -> flags.add(each.toString()));
    flags.addAll(List.of("--port", "" + member.redirectPort()));
    flags.addAll(List.of("--proxy-port", "" + member.proxyPort()));
    if (peerPort(member) != member.peerPort()) {
      flags.addAll(List.of("--cluster-port", "" + peerPort(member)));
    }
    if (member.id() <= sentinelPorts.size()) {
      flags.addAll(List.of("--sentinel-port", "" + sentinelPorts.get(member.id() - 1)));
    }
    flags.addAll(moreFlags);
    String ioThreads = System.getProperty(IO_THREADS_PROPERTY);
    if (ioThreads != null && !flags.contains("--io-threads")) {
      flags.addAll(List.of("--io-threads", ioThreads));
    }
    // Batches in tests are seldom large enough for the readers of a node with many processors.
    if (flags.contains("--io-threads") && !flags.contains("--parallel-reads")) {
      flags.addAll(List.of("--parallel-reads", "always"));
    }
    return flags;
  }

  /** Deletes all files of the nodes, unless the directory is kept. No node may be running. */
  public void delete() {
    if (isTemporary) {
      Directories.delete(directory);
    }
  }
}
