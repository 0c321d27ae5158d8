package heartwood.tools.init;

import heartwood.engine.command.Login;
import heartwood.engine.command.acl.Rules;
import heartwood.server.config.ConfigException;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.RedisConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TextFile;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.certs.ClusterCertificates;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.client.ClusterDirOption;
import heartwood.tools.client.ConnectOptions;
import heartwood.tools.console.ExitCode;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.help.Page;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code heartwood init}: writes one folder for each machine. Confined to the main thread. */
@Command(
    name = "init",
    description = "Writes the configuration, certificates and users of a secured cluster.",
    mixinStandardHelpOptions = true,
    footer =
        "DIR/HOST is all that one machine needs. With --cluster-dir, init changes the cluster that it has written. Only adding voters works while that is not running.")
@Page(
    examples = {
      "heartwood init --out cluster db1.example.org db2.example.org db3.example.org",
      "heartwood init --cluster-dir cluster --add db4.example.org db5.example.org"
    },
    groups = {
      "A new cluster: --out --port --from-redis --shared-name --ca --leader-priority",
      "Changing a cluster: --cluster-dir --add --learner --replace --remove --archiver --rotate --drop-old"
    })
public final class InitCommand implements Callable<Integer> {
  static final String ADMIN = "admin";
  static final String PASSWORD_FILE = "admin-password";
  static final String TOKEN_FILE = "admin-token";
  static final String CLIENT = "client";

  private static final List<String> CLUSTER_FILES =
      List.of(
          "ca.crt",
          "ca.key",
          PASSWORD_FILE,
          TOKEN_FILE,
          CLIENT + ".crt",
          CLIENT + ".key",
          ArchiverFolder.NAME,
          ArchiverFolder.PASSWORD_FILE,
          ClusterCertificates.RETIRED);
  private static final int DEFAULT_PORT = 6379;
  private static final int SECRET_BYTES = 32;

  @Option(names = "--out", paramLabel = "DIR", description = "Where the files of a new cluster go.")
  private @Nullable Path out;

  @Option(
      names = "--port",
      paramLabel = "N",
      description =
          "The port for clients that are not in cluster mode. The next five are for Redis Cluster"
              + " clients, peers, the dashboard, Sentinel and its replicas. Default: 6379.")
  private @Nullable Integer port;

  @Option(
      names = "--from-redis",
      paramLabel = "FILE",
      description = "Take over the settings and users of this redis.conf.")
  private @Nullable Path redisFile;

  @Option(
      names = "--shared-name",
      paramLabel = "NAME",
      description = "A further name or address in all certificates, such as a load balancer's.")
  private List<String> sharedNames = List.of();

  @Option(
      names = "--ca",
      paramLabel = "DIR",
      description = "Copy ca.crt and ca.key from there, instead of making a CA.")
  private @Nullable Path authorityDirectory;

  @Option(
      names = "--leader-priority",
      paramLabel = "HOST=N",
      description = "Prefer this new HOST as the leader. The highest N wins, and the default is 0.")
  private Map<String, Integer> priorities = new LinkedHashMap<>();

  @Option(names = "--add", description = "Write folders for more nodes of the cluster in DIR.")
  private boolean adds;

  @Option(names = "--learner", description = "With --add: HOST gets all data, but does not vote.")
  private boolean isLearner;

  @Option(
      names = "--replace",
      paramLabel = "DEAD",
      description = "Remove the node of this dead host, and write a folder for HOST in its place.")
  private @Nullable String replaced;

  @Option(
      names = "--remove",
      paramLabel = "OLD",
      description = "Remove the node of this host from the cluster, and from the files in DIR.")
  private @Nullable String removed;

  @Option(
      names = "--archiver",
      description = "Add the archive's user and files to a cluster that lacks them.")
  private boolean addsArchiver;

  @Option(
      names = "--rotate",
      paramLabel = "SECRET",
      description = "Make a new admin-token or USER-password in DIR. The old one still works.")
  private @Nullable String rotated;

  @Option(
      names = "--drop-old",
      paramLabel = "SECRET",
      description = "After --rotate: accept only the admin-token or USER-password in DIR.")
  private @Nullable String dropped;

  @Mixin private ClusterDirOption clusterDir = new ClusterDirOption();
  @Mixin private ConnectOptions connect = new ConnectOptions();

  @Parameters(
      paramLabel = "HOST",
      description = "The name or IP address of each machine, as the others reach it.")
  private List<String> hosts = List.of();

  private final Instant until = Instant.now().plus(Duration.ofDays(365));

  @Override
  public Integer call() throws IOException, InterruptedException {
    long changeCount =
        Stream.of(
                adds,
                replaced != null,
                removed != null,
                addsArchiver,
                rotated != null,
                dropped != null)
            .filter(is -> is)
            .count();
    if (changeCount > 1) {
      throw Failure.usage(
          "choose one of --add, --replace, --remove, --archiver, --rotate and --drop-old");
    }
    requireValidArguments();
    InitReport report = changeCount == 0 ? createCluster() : changeCluster();
    for (Map.Entry<String, Integer> each : priorities.entrySet()) {
      Path folder = (out == null ? clusterDir.require().path() : out).resolve(each.getKey());
      NodeFolder.setDirective(folder, NodeFolder.PRIORITY, each.getValue().toString());
    }
    PrintWriter writer = Stdio.outWriter();
    writer.print(report);
    writer.flush();
    return ExitCode.OK;
  }

  private void requireValidArguments() {
    if (out != null && Files.exists(out) && !Files.isDirectory(out)) {
      throw Failure.failed("--out " + out + " is not a directory");
    }
    if (isLearner && !adds) {
      throw Failure.usage("--learner needs --add, and a cluster that runs");
    }
    if (removed != null || addsArchiver || rotated != null || dropped != null) {
      if (!hosts.isEmpty()) {
        throw Failure.usage("--remove, --archiver, --rotate and --drop-old take no further HOST");
      }
    } else if (hosts.isEmpty()) {
      throw Failure.usage("name the HOST of each new node");
    } else if ((isLearner || replaced != null) && hosts.size() > 1) {
      throw Failure.usage("--learner and --replace take one new HOST");
    }
    sharedNames.forEach(CertificateAuthority::requireName);
    priorities.forEach(
        (host, priority) -> {
          if (!hosts.contains(host) || priority < 0 || priority > 1000) {
            throw Failure.usage(
                "--leader-priority "
                    + host
                    + "="
                    + priority
                    + " (expected: a new HOST, and 0..1000)");
          }
        });
    for (String host : hosts) {
      if (CLUSTER_FILES.contains(host.toLowerCase(Locale.ROOT))) {
        throw Failure.usage("'" + host + "' cannot name a host: a file in DIR has that name");
      }
    }
  }

  private InitReport createCluster() throws IOException {
    Path directory = out;
    if (directory == null) {
      throw Failure.usage("a new cluster needs --out DIR. To add nodes to one, use --add.");
    }
    InitReport report = new InitReport(directory);
    int first = Objects.requireNonNullElse(port, DEFAULT_PORT);
    int maxPort = ClientOptions.MAX_PORT - NodeFolder.REPLICA_OFFSET;
    if (first < 1 || first > maxPort) {
      throw Failure.usage("--port " + first + " (expected: 1.." + maxPort + ")");
    }
    List<PeerAddress> peers = Hosts.peers(List.of(), hosts, first + NodeFolder.PEER_OFFSET);
    requireAbsent(
        directory, CLUSTER_FILES, "Choose another --out. To add nodes to its cluster, use --add.");
    requireAbsent(directory, hosts, "Choose another --out.");
    Path file = redisFile;
    RedisConfig redis = file == null ? null : readRedis(file, peers, report);
    boolean needsCertificates = redis != null && redis.needsClientCertificates();
    String password = newSecret();
    String archivePassword = newSecret();
    String token = newSecret();
    List<String> settings =
        new ArrayList<>(
            NodeFolder.settings("heartwood-" + randomHex(4), first, token, needsCertificates));
    Map<String, String> users = new LinkedHashMap<>();
    users.put(Login.DEFAULT_NAME, "user default off");
    users.put(ADMIN, "user admin on #" + Rules.hashOf(Rules.bytes(password)) + " ~* &* +@all");
    users.put(ArchiverFolder.USER, ArchiverFolder.userLine(archivePassword));
    if (file != null && redis != null) {
      RedisUsers taken = new RedisUsers(redis, file);
      users.putAll(taken.lines());
      if (!redis.settings().isEmpty()) {
        settings.addAll(List.of("", "# From Redis."));
        settings.addAll(redis.settings());
      }
      report.takenOver(redis, taken);
    }
    try (Draft draft = new Draft(directory)) {
      CertificateAuthority authority = CertificateAuthority.adopt(authorityDirectory, draft.path());
      authority.save();
      draft.writeSecret(PASSWORD_FILE, password);
      draft.writeSecret(TOKEN_FILE, token);
      draft.writeSecret(ArchiverFolder.PASSWORD_FILE, archivePassword);
      if (needsCertificates) {
        authority.issueForClient(CLIENT, until);
      }
      List<String> bundle = TextFile.lines(draft.path().resolve(NodeFolder.BUNDLE));
      new NodeFolder(settings, List.copyOf(users.values()), bundle, sharedNames)
          .writeVoters(draft.path(), hosts, peers, authority, until);
      ServerConfig config = NodeFolder.config(draft.path().resolve(hosts.get(0)));
      ArchiverFolder.write(draft.path().resolve(ArchiverFolder.NAME), config, authority, until);
      draft.publish();
      authority.warnings(until).forEach(report::warning);
      report.voterCount(peers.size());
      report.written(hosts);
      report.firstUse(config, authority.lastDay(until));
    }
    return report;
  }

  private static RedisConfig readRedis(Path file, List<PeerAddress> peers, InitReport report) {
    try {
      return new RedisConfig(file, peers, report::warning);
    } catch (ConfigException e) {
      throw Failure.failed("--from-redis: " + e.reason());
    }
  }

  private InitReport changeCluster() throws IOException, InterruptedException {
    if (port != null || redisFile != null || authorityDirectory != null || !sharedNames.isEmpty()) {
      throw Failure.usage(
          "the cluster keeps its settings: leave out --port, --from-redis, --ca and --shared-name");
    }
    ClusterDir cluster = out == null ? clusterDir.require() : ClusterDir.read(out);
    InitReport report = new InitReport(cluster.path());
    ClusterChange change = new ClusterChange(cluster, connect, until, report);
    if (replaced != null) {
      change.replace(Hosts.canonical(replaced), hosts.get(0));
    } else if (removed != null) {
      change.remove(Hosts.canonical(removed));
    } else if (rotated != null) {
      new Rotation(cluster, connect, rotated, report).addNew();
    } else if (dropped != null) {
      new Rotation(cluster, connect, dropped, report).dropOld();
    } else if (addsArchiver) {
      change.addArchiver();
    } else if (isLearner) {
      change.addLearner(hosts.get(0));
    } else {
      change.addVoters(hosts);
    }
    return report;
  }

  static void requireAbsent(Path directory, List<String> names, String advice) {
    for (String name : names) {
      Path path = directory.resolve(name);
      if (Files.exists(path, LinkOption.NOFOLLOW_LINKS)) {
        throw Failure.failed(path + " exists, and init overwrites nothing. " + advice);
      }
    }
  }

  static String newSecret() {
    return randomHex(SECRET_BYTES);
  }

  private static String randomHex(int byteCount) {
    byte[] bytes = new byte[byteCount];
    new SecureRandom().nextBytes(bytes);
    return HexFormat.of().formatHex(bytes);
  }
}
