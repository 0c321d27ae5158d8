package heartwood.tools.backup;

import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.DurationText;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say which nodes to read from, and how fast. A picocli mixin. */
final class SourceOptions {
  @Mixin private RateOption rate = new RateOption();

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long to wait for a reply or for a leader. Default: 15s.")
  private Duration timeout = Nodes.DEFAULT_TIMEOUT;

  @Mixin private TargetOptions connect = new TargetOptions.WithDir();

  /** Fails if the user lacks one of the rights. */
  Nodes nodes(ToolRights rights) {
    Path local = connect.localFolder();
    List<ClientOptions> clients =
        local == null
            ? connect.all()
            : ClusterFiles.open(local).with(connect.withoutAddress()).clients();
    rights.require(clients);
    return new Nodes(clients, timeout);
  }

  long bytesPerSecond() {
    return rate.bytesPerSecond();
  }
}
