package heartwood.tools.client;

import heartwood.tools.console.Failure;
import java.nio.file.Path;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option that names the folder of {@code heartwood init}, as a picocli mixin. */
public final class ClusterDirOption {
  @Option(
      names = "--cluster-dir",
      paramLabel = "DIR",
      description =
          "The folder of heartwood init. Default: the environment variable HEARTWOOD_CLUSTER_DIR.")
  private @Nullable String given;

  private String variable;

  public ClusterDirOption() {
    this(Objects.requireNonNullElse(System.getenv("HEARTWOOD_CLUSTER_DIR"), ""));
  }

  ClusterDirOption(String variable) {
    this.variable = variable;
  }

  void ignoreVariable() {
    variable = "";
  }

  /** Whether the command line names the folder. */
  boolean isGiven() {
    return given != null;
  }

  @Nullable ClusterDir find() {
    return given == null && variable.isEmpty() ? null : require();
  }

  public ClusterDir require() {
    String path = given == null ? variable : given;
    if (path.isEmpty()) {
      throw Failure.usage("name the folder of heartwood init with --cluster-dir");
    }
    return ClusterDir.read(Path.of(path));
  }
}
