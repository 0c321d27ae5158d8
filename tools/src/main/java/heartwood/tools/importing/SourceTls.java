package heartwood.tools.importing;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tools.client.ClientTls;
import heartwood.tools.console.Failure;
import picocli.CommandLine.Option;

/** The TLS options for a rediss:// source, as a picocli mixin. Confined to the main thread. */
public final class SourceTls {
  private static final String CA_OPTION = "--source-cacert";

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

  boolean isNeeded() {
    return !(certificateFile + keyFile + serverName).isEmpty();
  }

  ClientTls read() {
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
