package heartwood.tools.init;

import heartwood.server.command.acl.RuleException;
import heartwood.server.config.ConfigException;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.ConfigReader;
import heartwood.server.config.NetworkRules;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TextFile;
import heartwood.server.local.AclFile;
import heartwood.server.net.tls.NodeTls;
import heartwood.server.recovery.ReplayCommands;
import heartwood.server.users.PasswordHash;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.certs.CertificateAuthority;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * What the folders of all nodes have in common. Immutable.
 *
 * @param settings the lines of the configuration. {@link #write} fills in the hosts
 * @param users the lines of the ACL file
 */
record NodeFolder(List<String> settings, List<String> users) {
  static final String CONFIG = "heartwood.conf";
  private static final String USERS = "users.acl";

  // The ports after that for plain clients.
  static final int REDIRECT_OFFSET = 1;
  static final int PEER_OFFSET = 2;
  static final int ADMIN_OFFSET = 3;

  private static final String TEMPLATE =
      """
      # A node of a Heartwood cluster. heartwood server --help lists all directives.
      # $CONFIG_DIR is the folder of this file.

      # Only these three lines differ between the nodes.
      cluster-self
      bind
      admin-bind

      # Empty nodes found the cluster when all have started. Later, an empty node joins it.
      cluster-id %s
      cluster-peers
      dir $CONFIG_DIR/data

      # For plain Redis clients, for Redis Cluster clients, and for the dashboard and metrics.
      proxy-port %s
      port %s
      admin-port %s
      admin-token %s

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
            port,
            port + REDIRECT_OFFSET,
            port + ADMIN_OFFSET,
            PasswordHash.hashed(adminToken),
            needsClientCertificates ? "yes" : "no")
        .lines()
        .toList();
  }

  static NodeFolder read(Path folder) throws IOException {
    return new NodeFolder(
        TextFile.lines(folder.resolve(CONFIG)), TextFile.lines(folder.resolve(USERS)));
  }

  static ServerConfig config(Path folder) {
    try {
      return ConfigReader.read(folder.resolve(CONFIG));
    } catch (ConfigException e) {
      throw Failure.failed(e.reason());
    }
  }

  /** Writes the folder of one node, and checks it as a node does at its start. */
  void write(
      Path folder,
      PeerAddress self,
      List<PeerAddress> peers,
      CertificateAuthority authority,
      Instant until)
      throws IOException {
    Map<String, String> own =
        Map.of(
            "cluster-self", self.toString(),
            "bind", self.host(),
            "admin-bind", self.host(),
            "cluster-peers", text(peers));
    List<String> lines = new ArrayList<>();
    for (String line : settings) {
      String name = line.strip().split("\\s+", 2)[0];
      lines.add(own.containsKey(name) ? name + " " + own.get(name) : line);
    }
    PrivateFiles.createDirectories(folder);
    ConfigFile.replace(folder.resolve(CONFIG), lines);
    ConfigFile.replace(folder.resolve(USERS), users);
    Path trusted = CertificateAuthority.certificateFile(folder, CertificateAuthority.NAME);
    Directories.sync(Files.copy(authority.certificateFile(), trusted));
    authority.writingTo(folder).issueForNode("node", List.of(self.host()), until);
    requireStartable(folder);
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
