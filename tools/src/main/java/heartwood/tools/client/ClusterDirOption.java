package heartwood.tools.client;

import heartwood.tools.console.Failure;
import java.nio.file.Path;
import java.util.Objects;
import picocli.CommandLine.Option;

/** The option that names the folder of {@code heartwood init}, as a picocli mixin. */
public final class ClusterDirOption {
  @Option(
      names = "--cluster-dir",
      paramLabel = "DIR",
      description =
          "The folder of heartwood init. Default: the environment variable HEARTWOOD_CLUSTER_DIR.")
  private String given = Objects.requireNonNullElse(System.getenv("HEARTWOOD_CLUSTER_DIR"), "");

  public ClusterDir require() {
    if (given.isEmpty()) {
      throw Failure.usage("name the folder of heartwood init with --cluster-dir");
    }
    return ClusterDir.read(Path.of(given));
  }
}
