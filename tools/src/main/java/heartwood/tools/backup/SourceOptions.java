package heartwood.tools.backup;

import heartwood.server.command.settings.SettingText;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.TargetOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.cluster.ClusterFiles;
import heartwood.tools.console.DurationText;
import heartwood.tools.console.Failure;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say which nodes to read from, and how fast. A picocli mixin. */
final class SourceOptions {
  private static final Pattern RATE = Pattern.compile("(?i)(\\d{1,9})(kb|mb|gb|)");

  @Option(
      names = "--rate",
      paramLabel = "BYTES",
      description = "Most bytes per second for a backup; 0: no limit. Default: ${DEFAULT-VALUE}.")
  private String rate = "32mb";

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      converter = DurationText.class,
      description = "How long to wait for a reply or for a leader. Default: 15s.")
  private Duration timeout = Duration.ofSeconds(15);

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
    Matcher parts = RATE.matcher(rate);
    if (!parts.matches()) {
      throw Failure.usage(
          "--rate '" + rate + "' (expected: bytes per second, such as 500kb or 50mb)");
    }
    return Long.parseLong(parts.group(1))
        * SettingText.unitBytes(parts.group(2).toLowerCase(Locale.ROOT));
  }
}
