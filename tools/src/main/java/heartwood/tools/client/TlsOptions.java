package heartwood.tools.client;

import heartwood.server.net.tls.Authorities;
import heartwood.server.net.tls.Identity;
import heartwood.server.net.tls.UnusableTlsException;
import heartwood.tools.console.Failure;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The TLS options of redis-cli, as a picocli mixin. Each of them implies {@code --tls}. */
public final class TlsOptions {
  @Option(names = "--tls", description = "Connect with TLS.")
  private boolean isTls;

  @Option(
      names = "--cacert",
      paramLabel = "FILE",
      description = "The CA certificates to trust. Default: those of the system.")
  private String caFile = "";

  @Option(
      names = "--cacertdir",
      paramLabel = "DIR",
      description = "A directory with CA certificates to trust.")
  private String caDirectory = "";

  @Option(names = "--cert", paramLabel = "FILE", description = "The client's certificate.")
  private String certificateFile = "";

  @Option(names = "--key", paramLabel = "FILE", description = "The key of that certificate.")
  private String keyFile = "";

  @Option(
      names = "--sni",
      paramLabel = "NAME",
      description = "The name that the server's certificate must have. Default: the host.")
  private String serverName = "";

  @Option(names = "--insecure", description = "Do not verify the server's certificate.")
  private boolean isInsecure;

  boolean isOn() {
    return isTls || hasDetails();
  }

  boolean hasDetails() {
    return isInsecure || !(caFile + caDirectory + certificateFile + keyFile + serverName).isEmpty();
  }

  /**
   * Reads the files.
   *
   * @return null if no option asks for TLS
   * @throws Failure if a file cannot be used
   */
  public @Nullable ClientTls read() {
    if (!isOn()) {
      return null;
    }
    if (certificateFile.isEmpty() && !keyFile.isEmpty()) {
      throw Failure.usage("--key needs --cert");
    }
    try {
      return new ClientTls(
          isInsecure ? null : Authorities.read(caFile, caDirectory),
          certificateFile.isEmpty()
              ? null
              : Identity.read(certificateFile, keyFile.isEmpty() ? certificateFile : keyFile, ""),
          serverName);
    } catch (UnusableTlsException e) {
      throw Failure.failed(String.valueOf(e.getMessage()));
    }
  }
}
