package heartwood.server.config;

import static heartwood.server.config.Directive.Change.LIVE;
import static heartwood.server.config.ValueType.choice;
import static heartwood.server.config.ValueType.integer;
import static heartwood.server.config.ValueType.text;
import static heartwood.server.config.ValueType.words;
import static heartwood.server.config.ValueType.yesNo;

import java.util.List;

/** The directives of TLS. {@link Directives} lists them with the others. Immutable. */
public final class TlsDirectives {
  /** The name that {@code heartwood certs} puts into the certificates of nodes. */
  public static final String DEFAULT_PEER_NAME = "heartwood-peer";

  static final DirectiveGroup GROUP = new DirectiveGroup();

  private TlsDirectives() {}

  public static final Directive<String> CLIENTS =
      GROUP
          .live("tls-clients", choice("off", "allow", "require"), "off")
          .help("TLS on all TCP ports for clients. allow: each port takes both TLS and plaintext.");
  public static final Directive<String> ADMIN =
      GROUP
          .live("tls-admin", choice("off", "allow", "require"), "off")
          .help("HTTPS on the admin port. allow: the port takes both HTTPS and HTTP.");
  public static final Directive<String> PEERS =
      GROUP
          .live("tls-peers", choice("off", "allow", "prefer", "require"), "off")
          .help(
              "Mutual TLS between nodes. allow: accept both, and connect in plaintext. prefer: accept both, and connect with TLS.");
  public static final Directive<String> CERT_FILE =
      file(
          "tls-cert-file",
          "The node's certificate in PEM format, followed by those of intermediate CAs. The node reads all TLS files again every 10 seconds.");
  public static final Directive<String> KEY_FILE =
      file("tls-key-file", "The private key of that certificate: RSA or EC, in PEM format.");
  public static final Directive<String> KEY_FILE_PASS =
      GROUP
          .live("tls-key-file-pass", text("PASSWORD"), "")
          .help("The password of tls-key-file, if it is encrypted.");
  public static final Directive<String> CLIENT_CERT_FILE =
      file(
          "tls-client-cert-file",
          "The certificate with which the node connects to its peers; empty: tls-cert-file.");
  public static final Directive<String> CLIENT_KEY_FILE =
      file("tls-client-key-file", "The private key of tls-client-cert-file.");
  public static final Directive<String> CLIENT_KEY_FILE_PASS =
      GROUP
          .live("tls-client-key-file-pass", text("PASSWORD"), "")
          .help("The password of tls-client-key-file, if it is encrypted.");
  public static final Directive<String> CA_CERT_FILE =
      file("tls-ca-cert-file", "The CAs whose certificates the node accepts, in PEM format.");
  public static final Directive<String> CA_CERT_DIR =
      GROUP.live("tls-ca-cert-dir", text("DIR"), "").help("A directory with more such files.");
  public static final Directive<String> AUTH_CLIENTS =
      GROUP
          .live("tls-auth-clients", choice("yes", "no", "optional"), "yes")
          .help(
              "Whether TLS clients need a certificate. optional: a certificate is verified if the client has one.");
  public static final Directive<List<String>> PEER_NAME =
      GROUP
          .live("tls-peer-name", words("PATTERN …"), DEFAULT_PEER_NAME)
          .help(
              "A peer's certificate needs a DNS name that matches one of these. * matches within one label.");
  public static final Directive<List<String>> PROTOCOLS =
      GROUP
          .live("tls-protocols", words("VERSION …"), "TLSv1.2 TLSv1.3")
          .help("The versions of TLS. Versions before 1.2 are never used.");
  public static final Directive<String> PROVIDER =
      GROUP
          .live("tls-provider", choice("auto", "jdk"), "auto")
          .help("The library for TLS. auto: BoringSSL on Linux with glibc, otherwise the JDK.");
  public static final Directive<Integer> PORT =
      GROUP
          .atStart("tls-port", integer(0, 65_535), "0")
          .help(
              "As in Redis: a second port like port, for TLS only; 0: none. With port 0 it replaces that port. It makes allow the default of tls-clients, or require with port 0.");
  private static final Directive<Boolean> REPLICATION =
      GROUP
          .atStart("tls-replication", yesNo(), "no")
          .help("Redis' directive. yes makes require the default of tls-peers.");
  private static final Directive<Boolean> CLUSTER =
      GROUP.atStart("tls-cluster", yesNo(), "no").help("The same as tls-replication.");

  /** Whether a name in lower case is that of a TLS directive that CONFIG SET can change. */
  public static boolean isLive(String name) {
    return GROUP.stream().anyMatch(each -> each.name().equals(name) && each.change() == LIVE);
  }

  /** Whether any port takes TLS. Otherwise the files are not read. */
  public static boolean isOn(ServerConfig config) {
    return extraPort(config) != 0
        || List.of(CLIENTS, ADMIN, PEERS).stream()
            .anyMatch(mode -> TlsMode.of(config, mode) != TlsMode.OFF);
  }

  /** The port that takes only TLS beside {@code port}; 0: there is none. */
  public static int extraPort(ServerConfig config) {
    int port = config.get(PORT);
    return port == config.get(Directives.PORT) ? 0 : port;
  }

  /** Adds the settings that follow from Redis' ways to turn TLS on. */
  static ServerConfig complete(ServerConfig config) {
    ServerConfig complete = config;
    if (config.get(PORT) != 0) {
      if (config.get(Directives.PORT) == 0) {
        complete = complete.with(Directives.PORT, config.get(PORT));
      }
      if (!config.isGiven(CLIENTS)) {
        complete = complete.with(CLIENTS, extraPort(complete) == 0 ? "require" : "allow");
      }
    }
    if ((config.get(REPLICATION) || config.get(CLUSTER)) && !config.isGiven(PEERS)) {
      complete = complete.with(PEERS, "require");
    }
    return complete;
  }

  private static Directive<String> file(String name, String help) {
    return GROUP.live(name, text("FILE"), "").help(help);
  }
}
