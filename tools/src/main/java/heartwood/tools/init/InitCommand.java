package heartwood.tools.init;

import heartwood.server.command.Login;
import heartwood.server.command.acl.Rules;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.RedisConfig;
import heartwood.storage.Directories;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code heartwood init}: writes one folder for each machine. Confined to the main thread. */
@Command(
    name = "init",
    description = "Writes the configuration, certificates and users of a secured cluster.",
    mixinStandardHelpOptions = true,
    footer = {
      "",
      "DIR/HOST is all that one machine needs. Nothing is overwritten.",
      "",
      "Example: heartwood init --out cluster db1.example.org db2.example.org db3.example.org"
    })
public final class InitCommand implements Callable<Integer> {
  static final String ADMIN = "admin";
  static final String PASSWORD_FILE = "admin-password";
  static final String TOKEN_FILE = "admin-token";
  static final String CLIENT = "client";

  private static final List<String> CLUSTER_FILES =
      List.of("ca.crt", "ca.key", PASSWORD_FILE, TOKEN_FILE, CLIENT + ".crt", CLIENT + ".key");
  private static final int DEFAULT_PORT = 6379;
  private static final int SECRET_BYTES = 32;

  @Spec private @Nullable CommandSpec spec;

  @Option(names = "--out", paramLabel = "DIR", required = true, description = "Where the files go.")
  private Path directory = Path.of("");

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The port for plain clients. The next three are for Redis Cluster clients, peers and the"
              + " dashboard. Default: 6379.")
  private @Nullable Integer port;

  @Option(
      names = "--from-redis",
      paramLabel = "FILE",
      description = "Take over the settings and users of this redis.conf.")
  private @Nullable Path redisFile;

  @Option(names = "--add", description = "Write folders for more nodes of the cluster in DIR.")
  private boolean adds;

  @Parameters(
      arity = "1..*",
      paramLabel = "HOST",
      description = "The name or IP address of each machine, as the others reach it.")
  private List<String> hosts = List.of();

  private final SecureRandom random = new SecureRandom();
  private final Instant until = Instant.now().plus(Duration.ofDays(365));
  private final InitReport report = new InitReport();

  @Override
  public Integer call() throws IOException {
    if (Files.exists(directory) && !Files.isDirectory(directory)) {
      throw Failure.failed("--out " + directory + " is not a directory");
    }
    for (String host : hosts) {
      if (CLUSTER_FILES.contains(host.toLowerCase(Locale.ROOT))) {
        throw Failure.usage("'" + host + "' cannot name a host: a file in DIR has that name");
      }
    }
    if (adds) {
      addNodes();
    } else {
      createCluster();
    }
    report.nextSteps(directory, hosts, until, adds);
    PrintWriter out = Objects.requireNonNull(spec).commandLine().getOut();
    out.print(report);
    out.flush();
    return ExitCode.OK;
  }

  private void createCluster() throws IOException {
    int first = Objects.requireNonNullElse(port, DEFAULT_PORT);
    int maxPort = ClientOptions.MAX_PORT - NodeFolder.ADMIN_OFFSET;
    if (first < 1 || first > maxPort) {
      throw Failure.usage("--port " + first + " (expected: 1.." + maxPort + ")");
    }
    List<PeerAddress> peers = Hosts.peers(List.of(), hosts, first + NodeFolder.PEER_OFFSET);
    requireAbsent(CLUSTER_FILES, "Choose another --out. To add nodes to its cluster, use --add.");
    requireAbsent(hosts, "Choose another --out.");
    Path file = redisFile;
    RedisConfig redis = file == null ? null : readRedis(file, peers);
    boolean needsCertificates = redis != null && redis.needsClientCertificates();
    String password = randomHex(SECRET_BYTES);
    String token = randomHex(SECRET_BYTES);
    List<String> settings =
        new ArrayList<>(
            NodeFolder.settings("heartwood-" + randomHex(4), first, token, needsCertificates));
    Map<String, String> users = new LinkedHashMap<>();
    users.put(Login.DEFAULT_NAME, "user default off");
    users.put(ADMIN, "user admin on #" + Rules.hashOf(Rules.bytes(password)) + " ~* &* +@all");
    if (file != null && redis != null) {
      RedisUsers taken = new RedisUsers(redis, file);
      users.putAll(taken.lines());
      if (!redis.settings().isEmpty()) {
        settings.addAll(List.of("", "# From Redis."));
        settings.addAll(redis.settings());
      }
      report.takenOver(redis, taken);
    }
    NodeFolder node = new NodeFolder(settings, List.copyOf(users.values()));
    try (Draft draft = new Draft(directory)) {
      CertificateAuthority authority = CertificateAuthority.openOrCreate(draft.path());
      ConfigFile.replace(draft.path().resolve(PASSWORD_FILE), List.of(password));
      ConfigFile.replace(draft.path().resolve(TOKEN_FILE), List.of(token));
      if (needsCertificates) {
        authority.issueForClient(CLIENT, until);
      }
      writeFolders(node, peers, authority, draft);
    }
  }

  private RedisConfig readRedis(Path file, List<PeerAddress> peers) {
    try {
      return new RedisConfig(file, peers, report::warning);
    } catch (ConfigException e) {
      throw Failure.failed("--from-redis: " + e.reason());
    }
  }

  private void addNodes() throws IOException {
    if (port != null || redisFile != null) {
      throw Failure.usage("--add copies the settings of a node: leave out --port and --from-redis");
    }
    Path newest = newestFolder();
    List<PeerAddress> earlier = peersOf(newest);
    List<PeerAddress> peers = Hosts.peers(earlier, hosts, earlier.get(0).port());
    requireAbsent(hosts, "Move it away first.");
    CertificateAuthority authority = CertificateAuthority.open(directory);
    try (Draft draft = new Draft(directory)) {
      writeFolders(NodeFolder.read(newest), peers, authority, draft);
    }
  }

  /** The folder that was added last lists the most peers. */
  private Path newestFolder() {
    return Directories.list(directory).stream()
        .filter(folder -> Files.exists(folder.resolve(NodeFolder.CONFIG)))
        .filter(folder -> !peersOf(folder).isEmpty())
        .max(Comparator.comparing(folder -> peersOf(folder).size()))
        .orElseThrow(
            () -> Failure.failed("--add needs the folder of an earlier node in " + directory));
  }

  private static List<PeerAddress> peersOf(Path folder) {
    return NodeFolder.config(folder).get(Directives.CLUSTER_PEERS);
  }

  private void requireAbsent(List<String> names, String advice) {
    for (String name : names) {
      Path path = directory.resolve(name);
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        throw Failure.failed(path + " exists, and init overwrites nothing. " + advice);
      }
    }
  }

  private void writeFolders(
      NodeFolder node, List<PeerAddress> peers, CertificateAuthority authority, Draft draft)
      throws IOException {
    int first = peers.size() - hosts.size();
    for (int i = 0; i < hosts.size(); i++) {
      node.write(draft.path().resolve(hosts.get(i)), peers.get(first + i), peers, authority, until);
    }
    draft.publish();
  }

  private String randomHex(int byteCount) {
    byte[] bytes = new byte[byteCount];
    random.nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
