package heartwood.tools.init;

import heartwood.engine.command.acl.Rules;
import heartwood.server.config.ConfigFile;
import heartwood.server.config.Directives;
import heartwood.server.config.PeerAddress;
import heartwood.server.config.ServerConfig;
import heartwood.server.config.TextFile;
import heartwood.server.config.TlsDirectives;
import heartwood.storage.Directories;
import heartwood.storage.PrivateFiles;
import heartwood.tools.certs.CertificateAuthority;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;

/** The user of the archive, and the files of the machine that keeps it. Stateless. */
public final class ArchiverFolder {
  public static final String UNIT = "heartwood-archive.service";

  static final String NAME = "archiver";
  static final String USER = "archive";
  static final String PASSWORD_FILE = "archive-password";

  private static final String RULES =
      "%R~* +raft|status +raft|applied +raft|copy +raft|readcopy +raft|readlog +raft|backedup"
          + " +raft|members +raft|archived";
  private static final String ENVIRONMENT = "archive.env";
  private static final String NODES = "ARCHIVE_NODES=";

  private ArchiverFolder() {}

  public static String unit() throws IOException {
    try (InputStream in = Objects.requireNonNull(ArchiverFolder.class.getResourceAsStream(UNIT))) {
      return new String(in.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  /** The user's line in an ACL file. */
  static String userLine(String password) {
    return "user %s on #%s %s".formatted(USER, Rules.hashOf(Rules.bytes(password)), RULES);
  }

  /**
   * @param node the settings of a voter
   */
  static void write(Path folder, ServerConfig node, CertificateAuthority authority, Instant until)
      throws IOException {
    PrivateFiles.createDirectories(folder);
    Directories.sync(
        Files.copy(
            Path.of(node.get(TlsDirectives.CA_CERT_FILE)), folder.resolve(NodeFolder.BUNDLE)));
    String options = "";
    if (node.get(TlsDirectives.AUTH_CLIENTS).equals("yes")) {
      authority.writingTo(folder).issueForClient(USER, until);
      options = "--cert archive.crt --key archive.key";
    }
    ConfigFile.replace(folder.resolve(UNIT), unit().lines().toList());
    ConfigFile.replace(
        folder.resolve(ENVIRONMENT),
        List.of(
            "# A folder, or s3://BUCKET/PREFIX. Another folder needs ReadWritePaths= in the unit.",
            "ARCHIVE_TO=/var/lib/heartwood-archive",
            "# The archive learns of other members from these.",
            nodesLine(node),
            "# Further options of heartwood archive. Variables for S3 or the JVM may follow.",
            "ARCHIVE_OPTIONS=\"" + options + "\""));
  }

  /** Gives the folder, if there is one, the peers of this node. */
  static void setNodes(Path folder, ServerConfig node) throws IOException {
    Path file = folder.resolve(ENVIRONMENT);
    if (Files.exists(file)) {
      ConfigFile.replace(
          file,
          TextFile.lines(file).stream()
              .map(line -> line.startsWith(NODES) ? nodesLine(node) : line)
              .toList());
    }
  }

  private static String nodesLine(ServerConfig node) {
    return node.get(Directives.CLUSTER_PEERS).stream()
        .map(peer -> new PeerAddress(peer.host(), node.get(Directives.PROXY_PORT)).toString())
        .collect(Collectors.joining(",", NODES, ""));
  }
}
