package heartwood.tools.importing;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ClientTls;
import heartwood.tools.console.Failure;
import picocli.CommandLine.Option;

/** What the URL of a source does not say, as a picocli mixin. Confined to the main thread. */
final class SourceOptions {
  private static final String CA_OPTION = "--source-cacert";
  static final String SENTINEL_VARIABLE = "HEARTWOOD_SENTINEL_AUTH";

  @Option(
      names = CA_OPTION,
      paramLabel = "FILE",
      description = "The CA certificates for a rediss:// source. Default: those of the system.")
  private String caFile = "";

  @Option(
      names = "--source-cert",
      paramLabel = "FILE",
      description = "The client certificate for a rediss:// source.")
  private String certificateFile = "";

  @Option(names = "--source-key", paramLabel = "FILE", description = "The key of that certificate.")
  private String keyFile = "";

  @Option(
      names = "--source-sni",
      paramLabel = "NAME",
      description = "The name that the source's certificates must have. Default: each host.")
  private String serverName = "";

  @Option(
      names = "--source-master",
      paramLabel = "NAME",
      description = "The master to import, if the source is a Sentinel that monitors several.")
  private String masterName = "";

  @Option(
      names = "--sentinel-user",
      paramLabel = "NAME",
      description = "The user for --sentinel-pass. Default: the default user.")
  private String sentinelUser = "";

  @Option(
      names = "--sentinel-pass",
      paramLabel = "PASSWORD",
      description =
          "The Sentinel's password, if it is not the master's. It may also be in the environment"
              + " variable "
              + SENTINEL_VARIABLE
              + ".")
  private String sentinelPassword = System.getenv().getOrDefault(SENTINEL_VARIABLE, "");

  boolean hasSentinelLogin() {
    return !sentinelPassword.isEmpty();
  }

  /** The options for the server of the URL. */
  ClientOptions withSentinelLogin(ClientOptions url) {
    return hasSentinelLogin() ? url.withLogin(sentinelUser, sentinelPassword) : url;
  }

  /** Empty if the user has named none. */
  String masterName() {
    return masterName;
  }

  boolean needsTls() {
    return !(certificateFile + keyFile + serverName).isEmpty();
  }

  /** Reads the TLS files. */
  ClientTls tls() {
    if (certificateFile.isEmpty() && !keyFile.isEmpty()) {
      throw Failure.usage("--source-key needs --source-cert");
    }
    try {
      Identity identity =
          certificateFile.isEmpty()
              ? null
              : Identity.read(certificateFile, keyFile.isEmpty() ? certificateFile : keyFile, "");
      return new ClientTls(Authorities.read(caFile, ""), identity, serverName, CA_OPTION);
    } catch (UnusableTlsException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }
}
