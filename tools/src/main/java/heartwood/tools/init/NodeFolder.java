package heartwood.tools.init;

import heartwood.engine.command.acl.RuleException;
import heartwood.engine.users.PasswordHash;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.command.AclFile;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.MemberAddress;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TextFile;
import heartwood.server.disk.recovery.ReplayCommands;
import heartwood.server.net.tls.NodeTls;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.client.ClusterDir;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * What the folders of all nodes have in common. Immutable.
 *
 * @param settings the lines of the configuration. {@link #write} fills in the hosts
 * @param users the lines of the ACL file
 * @param bundle the lines of ca.crt
 * @param sharedNames the names that each certificate has beside its host
 */
record NodeFolder(
    List<String> settings, List<String> users, List<String> bundle, List<String> sharedNames) {
  static final String CONFIG = "heartwood.conf";
  static final String BUNDLE = "ca.crt";
  static final String PRIORITY = "leader-priority";
  private static final String USERS = "users.acl";

  private static final Duration FOUNDING_TIME = Duration.ofDays(1);

  // The ports after the proxy port.
  static final int REDIRECT_OFFSET = 1;
  static final int PEER_OFFSET = 2;
  static final int ADMIN_OFFSET = 3;
  static final int SENTINEL_OFFSET = 4;
  static final int REPLICA_OFFSET = 5;

  private static final String TEMPLATE =
      """
      # A node of a Heartwood cluster. heartwood help directives lists all directives.
      # $CONFIG_DIR is the folder of this file.

      # This node's own address.
      cluster-self
      bind
      admin-bind

      # Empty voters found the cluster when all have started. Later, an empty voter joins it.
      cluster-id %s
      cluster-peers
      dir $CONFIG_DIR/data

      # After this time, voters that have all lost their data wait, and found no empty cluster.
      cluster-found-before %s

      # For clients without and with cluster mode, and for the dashboard and metrics.
      proxy-port %s
      port %s
      admin-port %s
      admin-token %s

      # Sentinel clients find a live node here.
      sentinel-port %s
      sentinel-replica-port %s

      # These users only begin the cluster. Change them with ACL SETUSER afterwards.
      aclfile $CONFIG_DIR/users.acl

      # The node notices renewed files within 10 seconds.
      tls-cert-file $CONFIG_DIR/node.crt
      tls-key-file $CONFIG_DIR/node.key
      tls-ca-cert-file $CONFIG_DIR/ca.crt
      tls-clients require
      tls-admin require
      tls-peers require
      tls-auth-clients %s
      """;

  /** The settings of a new cluster. */
  static List<String> settings(
      String clusterId, int port, String adminToken, boolean needsClientCertificates) {
    return TEMPLATE
        .formatted(
            clusterId,
            Instant.now().plus(FOUNDING_TIME).truncatedTo(ChronoUnit.SECONDS),
            port,
            port + REDIRECT_OFFSET,
            port + ADMIN_OFFSET,
            PasswordHash.hashed(adminToken),
            port + SENTINEL_OFFSET,
            port + REPLICA_OFFSET,
            needsClientCertificates ? "yes" : "no")
        .lines()
        .toList();
  }

  static NodeFolder read(Path folder, List<String> sharedNames) throws IOException {
    return new NodeFolder(
        TextFile.lines(folder.resolve(CONFIG)),
        TextFile.lines(folder.resolve(USERS)),
        TextFile.lines(folder.resolveSibling(BUNDLE)),
        sharedNames);
  }

  static ServerConfig config(Path folder) {
    return ClusterDir.node(folder).config();
  }

  static PeerAddress addressOf(Path folder) {
    return ClusterDir.node(folder).address().peer();
  }

  /**
   * @param hosts the names of the new folders, which belong to the last peers
   */
  void writeVoters(
      Path parent,
      List<String> hosts,
      List<PeerAddress> peers,
      CertificateAuthority authority,
      Instant until)
      throws IOException {
    for (int i = 0; i < hosts.size(); i++) {
      PeerAddress self = peers.get(peers.size() - hosts.size() + i);
      List<String> lines = new ArrayList<>(settings);
      set(lines, "cluster-self", self.toString());
      set(lines, "cluster-peers", text(peers));
      write(parent.resolve(hosts.get(i)), lines, self.host(), authority, until);
    }
  }

  /** A learner is not among the cluster-peers, because those join as voters. */
  void writeLearner(
      Path folder,
      MemberAddress self,
      long clusterId,
      CertificateAuthority authority,
      Instant until)
      throws IOException {
    List<String> lines = new ArrayList<>(settings);
    lines.removeIf(line -> List.of("cluster-self", "cluster-peers").contains(directiveOf(line)));
    lines.addAll(
        List.of(
            "",
            "# A learner. If it loses its disk, heartwood init --replace gives it a new number."));
    set(lines, "node-id", String.valueOf(self.id()));
    set(lines, "cluster-members", self.toString());
    set(lines, "cluster-join", "yes");
    set(lines, "cluster-expect-id", ClusterIds.text(clusterId));
    write(folder, lines, self.host(), authority, until);
  }

  /** Writes the folder of one node, and checks it as a node does at its start. */
  private void write(
      Path folder, List<String> lines, String host, CertificateAuthority authority, Instant until)
      throws IOException {
    lines.removeIf(line -> directiveOf(line).equals(PRIORITY)); // It belongs to another host.
    set(lines, "bind", host);
    set(lines, "admin-bind", host);
    PrivateFiles.createDirectories(folder);
    ConfigFile.replace(folder.resolve(CONFIG), lines);
    ConfigFile.replace(folder.resolve(USERS), users);
    Directories.sync(Files.write(folder.resolve(BUNDLE), bundle));
    List<String> names = Stream.concat(Stream.of(host), sharedNames.stream()).toList();
    authority.writingTo(folder).issueForNode("node", names, until);
    requireStartable(folder);
  }

  static void setPeers(Path folder, List<PeerAddress> peers) throws IOException {
    setDirective(folder, "cluster-peers", text(peers));
  }

  /** An empty value removes the line. */
  static void setDirective(Path folder, String directive, String value) throws IOException {
    List<String> lines = new ArrayList<>(TextFile.lines(folder.resolve(CONFIG)));
    if (value.isEmpty()) {
      lines.removeIf(line -> directiveOf(line).equals(directive));
    } else {
      set(lines, directive, value);
    }
    ConfigFile.replace(folder.resolve(CONFIG), lines);
  }

  static void putUser(Path folder, String name, String line) throws IOException {
    List<String> lines = new ArrayList<>(TextFile.lines(folder.resolve(USERS)));
    lines.removeIf(old -> old.matches("(?s)\\s*user\\s+" + Pattern.quote(name) + "(\\s.*)?"));
    lines.add(line);
    ConfigFile.replace(folder.resolve(USERS), lines);
  }

  private static void set(List<String> lines, String directive, String value) {
    String wanted = directive + " " + value;
    lines.replaceAll(line -> directiveOf(line).equals(directive) ? wanted : line);
    if (!lines.contains(wanted)) {
      lines.add(wanted);
    }
  }

  private static String directiveOf(String line) {
    return line.strip().split("\\s+", 2)[0].toLowerCase(Locale.ROOT);
  }

  static String text(List<PeerAddress> peers) {
    return peers.stream().map(PeerAddress::toString).collect(Collectors.joining(" "));
  }

  private static void requireStartable(Path folder) throws IOException {
    ServerConfig config = config(folder);
    List<String> problems = new ArrayList<>(NetworkRules.reasonsNotToStart(config));
    String tlsProblem = NodeTls.problem(config);
    if (tlsProblem != null) {
      problems.add(tlsProblem);
    }
    try {
      AclFile.read(folder.resolve(USERS), ReplayCommands.table());
    } catch (RuleException e) {
      problems.add(e.reason());
    }
    if (!problems.isEmpty()) {
      throw Failure.failed("the nodes would not start: " + String.join("\n", problems));
    }
  }
}
