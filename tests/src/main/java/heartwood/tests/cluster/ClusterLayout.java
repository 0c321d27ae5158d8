package heartwood.tests.cluster;

import heartwood.server.config.MemberAddress;
import heartwood.storage.Directories;
import heartwood.testsupport.RealServer;
import heartwood.testsupport.ScratchDirectory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The ports, directories and flags of a new {@link LocalCluster}. One thread sets its options
 * before the start. After that, any thread may read it.
 *
 * <p>The nodes size their threads for 2, 4 or 8 processors, as the seed draws them for each test.
 * Half of the draws also set {@code io-threads auto}.
 */
public final class ClusterLayout {
  /** The logs of processes stay here after their cluster is deleted. */
  private static final Path KEPT_LOGS =
      Path.of(System.getProperty("heartwood.node.logs", "target/node-logs"));

  /** Who starts elections. */
  enum Elections {
    /** The cluster. No pause of a busy machine may look like a dead leader or a stalled disk. */
    PLANNED("--election-timeout-ms 10000 --disk-stall-max-ms 60000 --leader-wait-ms 60000"),
    /** The cluster starts the first one, and the nodes all others. */
    OWN("--election-timeout-ms 1500 --leader-wait-ms 60000"),
    /** The nodes, with the server's defaults. */
    DEFAULT("");

    private final String flags;

    Elections(String flags) {
      this.flags = flags;
    }
  }

  private enum Port {
    REDIRECT,
    PROXY,
    PEER,
    MAPPED_PEER,
    ADMIN,
    SENTINEL
  }

  private final Path directory;
  private final int founderCount;
  private final List<String> moreFlags;
  private final List<Integer> ports = new CopyOnWriteArrayList<>();
  private NodeMachine machine = NodeMachine.ofThisTest();
  private Elections elections = Elections.PLANNED;
  private boolean hasProcesses =
      Boolean.getBoolean("test.processes") && NodeMain.toolsMain() != null;
  private Map<Integer, Path> builds = Map.of();
  private IntFunction<List<String>> ownFlags = node -> List.of();
  private boolean isMapped;
  private boolean hasAdminPorts;
  private boolean hasSentinelPorts;
  private boolean hasHostNames;

  private ClusterLayout(Path directory, int nodeCount, String... moreFlags) {
    this.directory = directory;
    this.founderCount = nodeCount;
    this.moreFlags = new ArrayList<>(List.of(moreFlags));
    ports.addAll(FreePorts.find(nodeCount * Port.values().length));
  }

  /**
   * Nodes 1 to N on free ports, in a temporary directory. Each gets the given flags. A flag that
   * begins with {@code -X}, {@code -D} or {@code -javaagent} is for the JVM, and makes the nodes
   * processes.
   */
  public static ClusterLayout of(int nodeCount, String... moreFlags) {
    return new ClusterLayout(ScratchDirectory.create("heartwood-rig").path(), nodeCount, moreFlags);
  }

  /** The addresses of nodes 1 to N on free ports, for a test that starts its own nodes. */
  public static List<MemberAddress> freeAddresses(int nodeCount) {
    return new ClusterLayout(Path.of(""), nodeCount).members();
  }

  /**
   * Like {@link #of}, but uses the given directory and never deletes it. The nodes do not listen on
   * their announced peer ports: a proxy forwards {@link MemberAddress#peerPort} to {@link
   * #peerPort}.
   */
  public static ClusterLayout mapped(Path directory, int nodeCount, String... moreFlags) {
    ClusterLayout layout = new ClusterLayout(directory, nodeCount, moreFlags);
    layout.isMapped = true;
    return layout;
  }

  /** For {@code kill -9}, signals and exit codes. A process costs ten times the CPU time. */
  public ClusterLayout asProcesses() {
    hasProcesses = true;
    return this;
  }

  /** Processes on JDK 25. They start without an archive of classes, and so cost more. */
  public ClusterLayout onJava25() {
    machine =
        new NodeMachine(machine.processors(), machine.hasAutoLoops(), RealServer.JAVA_25.program());
    return asProcesses();
  }

  /** Replaces the seed's draw, for a test of the threads that a machine gets by default. */
  public ClusterLayout withProcessors(int count) {
    machine = new NodeMachine(count, false, machine.java25());
    return this;
  }

  /** Processes, of which those with these numbers run the heartwood command of another build. */
  public ClusterLayout withBuilds(Map<Integer, Path> launchers) {
    builds = launchers;
    return asProcesses();
  }

  /**
   * The nodes notice a lost leader by themselves, so a kill or stop returns before the election.
   * Any election is allowed, because a busy machine can cause one.
   */
  public ClusterLayout withOwnElections() {
    elections = Elections.OWN;
    return this;
  }

  /** Like {@link #withOwnElections}, but with the server's short timeouts. */
  public ClusterLayout withServerDefaults() {
    elections = Elections.DEFAULT;
    return this;
  }

  public ClusterLayout withAdminPorts() {
    hasAdminPorts = true;
    return this;
  }

  public ClusterLayout withSentinelPorts() {
    hasSentinelPorts = true;
    return this;
  }

  /**
   * The members are processes with admin ports, named {@code n1.test} and so on. They resolve names
   * by this hosts file alone, and never ask DNS.
   */
  public ClusterLayout withHostNames(Path hostsFile) {
    hasHostNames = true;
    moreFlags.addAll(List.of("--peer-insecure", "yes", "-Djdk.net.hosts.file=" + hostsFile));
    return withAdminPorts();
  }

  /** Adds flags that depend on the number of the node. */
  public ClusterLayout withFlags(IntFunction<List<String>> ofNode) {
    ownFlags = ofNode;
    return this;
  }

  /** Starts all nodes, and returns when they have a leader. */
  public LocalCluster start() {
    return new LocalCluster(this).startAll();
  }

  Elections elections() {
    return elections;
  }

  boolean runsOtherBuild(int node) {
    return builds.containsKey(node);
  }

  ClusterNode newNode(int node) {
    if (node > founderCount) {
      ports.addAll(FreePorts.find(Port.values().length));
    }
    if (!hasProcesses && moreFlags.stream().noneMatch(NodeProcess::isOfJvm)) {
      return new JvmNode(machine);
    }
    String name = "node-" + node + ".log";
    Path log =
        isMapped
            ? directory.resolve(name)
            : KEPT_LOGS.resolve(directory.getFileName() + "-" + name);
    return new NodeProcess(machine, address(node), log, builds.get(node));
  }

  /** The founding members, in the order of their numbers. */
  public List<MemberAddress> members() {
    return IntStream.rangeClosed(1, founderCount).mapToObj(this::address).toList();
  }

  MemberAddress address(int node) {
    return new MemberAddress(
        node,
        hasHostNames ? "n" + node + ".test" : "127.0.0.1",
        port(node, Port.REDIRECT),
        port(node, Port.PROXY),
        port(node, Port.PEER),
        hasAdminPorts ? port(node, Port.ADMIN) : 0);
  }

  /** The port on which a node listens for its peers. */
  public int peerPort(int node) {
    return port(node, isMapped ? Port.MAPPED_PEER : Port.PEER);
  }

  public int sentinelPort(int node) {
    return port(node, Port.SENTINEL);
  }

  @SuppressWarnings("EnumOrdinal") // Any order of the kinds will do.
  private int port(int node, Port kind) {
    return ports.get((node - 1) * Port.values().length + kind.ordinal());
  }

  /** The directory of a node's log and state. */
  public Path directory(int node) {
    return directory.resolve("node-" + node);
  }

  /** A node's configuration file. The node has one only if a test creates it. */
  public Path configFile(int node) {
    return directory.resolve("node-" + node + ".conf");
  }

  /** The server's flags for each start of a node. Of two values, the later one counts. */
  List<String> flags(int node) {
    List<String> flags = new ArrayList<>();
    if (Files.exists(configFile(node))) {
      flags.add(configFile(node).toString());
    }
    boolean isFounder = node <= founderCount;
    flags.addAll(List.of("--dir", directory(node).toString(), "--node-id", "" + node));
    flags.addAll(List.of("--cluster-id", "rig", "--cluster-members"));
    (isFounder ? members() : List.of(address(node))).forEach(each -> flags.add(each.toString()));
    flags.addAll(List.of(isFounder ? "--cluster-bootstrap" : "--cluster-join", "yes"));
    flags.addAll(List.of("--port", "" + port(node, Port.REDIRECT)));
    flags.addAll(List.of("--proxy-port", "" + port(node, Port.PROXY)));
    if (isMapped) {
      flags.addAll(List.of("--cluster-port", "" + peerPort(node)));
    }
    if (hasSentinelPorts) {
      flags.addAll(List.of("--sentinel-port", "" + sentinelPort(node)));
    }
    if (elections != Elections.DEFAULT) {
      flags.addAll(List.of(elections.flags.split(" ", -1)));
    }
    if (machine.hasAutoLoops() && builds.isEmpty()) { // Another build may not know the value.
      flags.addAll(List.of("--io-threads", "auto"));
    }
    flags.addAll(moreFlags);
    flags.addAll(ownFlags.apply(node));
    return flags;
  }

  /** Deletes all files of the nodes, unless the directory is kept. No node may be running. */
  public void delete() {
    if (!isMapped) {
      Directories.delete(directory);
    }
  }
}
