package heartwood.tools.importing;

import heartwood.tools.client.ClientOptions;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** What the URL of a source does not say, as a picocli mixin. Confined to the main thread. */
public final class SourceOptions {
  static final String SENTINEL_VARIABLE = "HEARTWOOD_SENTINEL_AUTH";

  @Mixin private SourceTls tls = new SourceTls();

  @Option(
      names = "--source-master",
      paramLabel = "NAME",
      description = "The master to read, if the source is a Sentinel that monitors several.")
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

  SourceTls tls() {
    return tls;
  }
}
