package heartwood.tools.client;

import static java.util.stream.Collectors.joining;

import heartwood.server.config.MemberAddress;
import heartwood.tools.console.Failure;
import heartwood.tools.console.HelpOptions;
import heartwood.tools.console.ShellWord;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.SharedOptions;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * Which nodes a tool connects to, and how. Every tool that works on a running cluster has this
 * picocli mixin. Confined to one thread.
 */
@SharedOptions(SharedOptions.Topic.CLUSTER)
public sealed class TargetOptions {
  private static final int PROBE_MILLIS = 2000;

  @Option(
      names = {"-h", "--host"},
      paramLabel = "HOST",
      description = "The host of addresses that name none. Default: 127.0.0.1.")
  private @Nullable String host;

  @Option(
      names = {"-p", "--port", "--ports"},
      paramLabel = "[HOST:]PORT",
      description =
          "One or more members, separated by commas. Default: those of the folder, or 6379.")
  private List<String> ports = List.of();

  @Mixin private ClusterDirOption clusterDir;
  @Mixin private ConnectOptions connect = new ConnectOptions();

  @Mixin
  @SuppressWarnings("unused") // picocli acts on these options itself
  private HelpOptions help = new HelpOptions();

  private final DefaultPorts defaults = DefaultPorts.ofProcess();

  /** Whether the tool has needed an address. Some work without one, or look by themselves. */
  private boolean hasNeededAddress;

  private boolean ignoresLocalCluster;

  /** Adds {@code --dir}, for the tools in which it has no other meaning. */
  @SharedOptions(SharedOptions.Topic.CLUSTER)
  public static final class WithDir extends TargetOptions {
    @Option(
        names = "--dir",
        paramLabel = "DIR",
        description = "The folder of heartwood cluster start or of heartwood init.")
    private @Nullable Path directory;

    @Override
    @Nullable Path dir() {
      return directory;
    }
  }

  public TargetOptions() {
    this(new ClusterDirOption());
  }

  TargetOptions(ClusterDirOption clusterDir) {
    this.clusterDir = clusterDir;
  }

  @Nullable Path dir() {
    return null;
  }

  private boolean isFolderGiven() {
    return dir() != null || clusterDir.isGiven();
  }

  private @Nullable Path folderPath() {
    if (dir() != null && clusterDir.isGiven()) {
      throw Failure.usage("give either --dir or --cluster-dir");
    }
    return dir() != null ? dir() : clusterDir.path();
  }

  /** The folder of {@code heartwood cluster start}, if that names the nodes; otherwise null. */
  public @Nullable Path localFolder() {
    Path path = folderPath();
    return path != null && (dir() != null || !hasAddress()) && ClusterDir.isLocal(path)
        ? path
        : null;
  }

  /** Makes only the command line count. */
  public void ignoreVariable() {
    clusterDir.ignoreVariable();
    ignoreLocalCluster();
  }

  /** For a tool that has reached another server, and must not suggest the local cluster. */
  public void ignoreLocalCluster() {
    ignoresLocalCluster = true;
  }

  /**
   * Chooses the local cluster, and says so, if nothing names a cluster and the default port refuses
   * connections. Only for a tool that reads, or that a person confirms. A script that writes must
   * not move to another cluster because its server is down.
   */
  public void fallBackToLocalCluster() {
    List<Integer> found = findLocalCluster();
    if (!found.isEmpty()) {
      String list = DefaultPorts.list(found);
      Stdio.err()
          .printf(
              "heartwood: nothing listens on port %s, so this uses the local cluster: -p %s%n",
              portList(), list);
      ports = List.of(list);
    }
  }

  /** After a failure: a port of the local cluster, if the tool lacked an address. */
  public OptionalInt missedLocalPort() {
    List<Integer> found = hasNeededAddress ? findLocalCluster() : List.of();
    return found.isEmpty() ? OptionalInt.empty() : OptionalInt.of(found.get(0));
  }

  /**
   * If the default server dies while the tool works on it, a command for another cluster would look
   * like the way to resume. So what counts is whether that server was there at the beginning.
   */
  private void needAddress() {
    if (!hasNeededAddress && mayUseLocalCluster()) {
      ignoresLocalCluster = !defaults.server().stream().allMatch(DefaultPorts::refuses);
    }
    hasNeededAddress = true;
  }

  private boolean mayUseLocalCluster() {
    return !ignoresLocalCluster && !hasAddress() && dir() == null && !clusterDir.isSet();
  }

  private List<Integer> findLocalCluster() {
    if (!mayUseLocalCluster()) {
      return List.of();
    }
    try {
      return defaults.findLocalCluster(connect.tls());
    } catch (Failure e) {
      return List.of(); // The TLS files are unusable, which the tool reports itself.
    }
  }

  /** For a tool that must not guess a port. The default host alone then names no server. */
  public void requirePortWithHost() {
    if (host != null && ports.isEmpty() && !clusterDir.isGiven()) {
      if (!host.equals("127.0.0.1")) {
        throw Failure.usage("--host needs --port");
      }
      host = null;
    }
  }

  /** Makes a repeated {@code -p} replace the earlier ones, as in redis-cli. */
  public void keepLastPort() {
    ports = ports.subList(Math.max(0, ports.size() - 1), ports.size());
  }

  public boolean hasAddress() {
    return host != null || !ports.isEmpty();
  }

  /** Whether an address or a folder names the cluster. */
  public boolean isNamed() {
    return hasAddress() || folder() != null;
  }

  /** For tools that must not guess their cluster. */
  public void requireNamed() {
    hasNeededAddress = true;
    if (!isNamed()) {
      throw Failure.usage("name the cluster with -p [HOST:]PORT or --cluster-dir DIR");
    }
  }

  /** The login and TLS options, for a tool that has its addresses from {@link #localFolder}. */
  public ConnectOptions withoutAddress() {
    if (hasAddress()) {
      throw Failure.usage("give either --dir or -p");
    }
    return connect;
  }

  /** Like {@link #withoutAddress}, but only warns of {@code -p}, which scripts may still give. */
  public ConnectOptions ignoringPorts() {
    if (!ports.isEmpty()) {
      Stdio.err().println("heartwood: -p is ignored, because --dir names the nodes");
      ports = List.of();
    }
    return withoutAddress();
  }

  /**
   * The folder that gives the login; null if there is none. A user may have forgotten the variable,
   * so its folder does not apply to the addresses of other servers.
   */
  public @Nullable ClusterDir folder() {
    Path path = folderPath();
    ClusterDir folder = path == null ? null : ClusterDir.readAny(path);
    if (folder == null || isFolderGiven() || !hasAddress()) {
      return folder;
    }
    int port = folder.nodes().get(0).address().proxyPort();
    return addresses("" + port).stream().allMatch(folder::hasNodeAt) ? folder : null;
  }

  /** The given addresses, or else the proxy ports of the folder's nodes. Never empty. */
  public List<ClientOptions> all() {
    needAddress();
    return all(MemberAddress::proxyPort, DefaultPorts.list(defaults.server()));
  }

  /**
   * @param port chooses among the ports of a node in the folder
   * @param defaultPorts count without a folder
   */
  public List<ClientOptions> all(ToIntFunction<MemberAddress> port, String defaultPorts) {
    ClusterDir folder = folder();
    if (folder == null) {
      return addresses(defaultPorts).stream().map(at -> connect.to(at.host(), at.port())).toList();
    }
    ClusterDir.Node first = folder.nodes().get(0);
    ClientOptions login = folder.connection(first, connect);
    return hasAddress()
        ? addresses("" + port.applyAsInt(first.address())).stream()
            .map(at -> login.at(at.host(), at.port()))
            .toList()
        : folder.nodes().stream()
            .map(node -> login.at(node.address().host(), port.applyAsInt(node.address())))
            .toList();
  }

  /** For a tool that uses one node: the first that listens, or else the first. */
  public ClientOptions first() {
    List<ClientOptions> all = all();
    return all.stream()
        .filter(node -> all.size() == 1 || listens(node))
        .findFirst()
        .orElse(all.get(0));
  }

  /**
   * For a tool that asks the nodes for all members. A folder may still have a node that has left
   * the cluster, so only those that listen count, if any does.
   */
  public List<ClientOptions> seeds() {
    List<ClientOptions> all = allSeeds();
    List<ClientOptions> up = all.stream().filter(node -> hasAddress() || listens(node)).toList();
    return up.isEmpty() ? all : up;
  }

  /** Like {@link #seeds}, but also those that do not listen. */
  public List<ClientOptions> allSeeds() {
    needAddress();
    return all(MemberAddress::redirectPort, DefaultPorts.list(defaults.server()));
  }

  private static boolean listens(ClientOptions node) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(node.host(), node.port()), PROBE_MILLIS);
      return true;
    } catch (IOException e) {
      return false;
    }
  }

  /** The folder's admin-token. Empty without one, or if the user has chosen a login. */
  public String folderToken() {
    ClusterDir folder = folder();
    return folder == null || !connect.user().isEmpty() || !connect.givenPassword().isEmpty()
        ? ""
        : folder.secret("admin-token", "");
  }

  /** Formats the options for a command line that a tool prints: quoted, without the password. */
  public String arguments() {
    return words().stream().map(ShellWord::of).collect(joining(" "));
  }

  /** The same without quotes. */
  public List<String> words() {
    List<String> words = new ArrayList<>();
    ClusterDir folder = folder();
    if (folder != null) {
      words.addAll(List.of("--cluster-dir", folder.path().toString()));
    }
    if (host != null) {
      words.addAll(List.of("-h", host));
    }
    if (folder == null || !ports.isEmpty()) {
      words.addAll(List.of("-p", portList()));
    }
    words.addAll(connect.arguments());
    return words;
  }

  /** Like {@link #words}, for nodes that the tool has found by itself. */
  public List<String> wordsFor(List<ClientOptions> nodes) {
    String addresses = nodes.stream().map(ClientOptions::address).collect(joining(","));
    return Stream.concat(Stream.of("-p", addresses), connect.arguments().stream()).toList();
  }

  private String portList() {
    return portList(DefaultPorts.list(defaults.server()));
  }

  private String portList(String defaultPorts) {
    return ports.isEmpty() ? defaultPorts : String.join(",", ports);
  }

  private List<ClientOptions> addresses(String defaultPorts) {
    String list = portList(defaultPorts).replaceFirst(",+$", "");
    return Stream.of(list.split(",", -1)).map(this::parse).toList();
  }

  private ClientOptions parse(String address) {
    int colon = address.lastIndexOf(':');
    String name = colon >= 0 ? address.substring(0, colon) : host == null ? "127.0.0.1" : host;
    String digits = address.substring(colon + 1);
    if (!digits.matches("\\d{1,9}")) {
      throw Failure.usage("-p '" + address + "' (expected: PORT or HOST:PORT)");
    }
    int port = ClientOptions.requirePort(Integer.parseInt(digits));
    name = name.replaceFirst("^\\[(.*)]$", "$1");
    if (!name.matches("[\\w.-]*|(\\p{XDigit}*:){2}[\\w.:%-]*")) {
      throw Failure.usage("host '" + name + "' (expected: a name or an IP address)");
    }
    return ClientOptions.of(name, port);
  }
}
