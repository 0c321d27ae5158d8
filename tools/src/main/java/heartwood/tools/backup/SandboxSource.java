package heartwood.tools.backup;

import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.recovery.Restore;
import heartwood.tools.backup.NodeSource.Refusal;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.ToolRights;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Output;
import heartwood.tools.console.OutputFile;
import heartwood.tools.importing.SourceTls;
import heartwood.tools.importing.SourceUrl;
import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The options that say where a sandbox gets its data, and the restore that fetches it. A running
 * cluster is backed up first. A picocli mixin, confined to one thread.
 */
public final class SandboxSource {
  @Parameters(
      paramLabel = "SOURCE",
      description =
          "A running cluster as redis://[[USER]:PASSWORD@]HOST[:PORT], with rediss:// for TLS. Its password may also be in "
              + SourceUrl.PASSWORD_VARIABLE
              + ". Or a backup, an archive or a dump of Redis: a path, or s3://BUCKET/KEY.")
  private String source = "";

  @Option(
      names = "--at",
      paramLabel = "MOMENT",
      description =
          "The last revision or time to take: @48213, -3d, 2026-01-31T12:00:00Z. Default: the end.")
  private String at = "now";

  @Option(
      names = "--allow-missing",
      description =
          "Accept a moment whose history lacks keys or functions. They are left out and named.")
  private boolean mayMissKeys;

  @Mixin private SourceTls tls = new SourceTls();
  @Mixin private RateOption rate = new RateOption();
  @Mixin private S3Options s3 = new S3Options();

  /**
   * Creates the data of a node.
   *
   * @param scratch a file that the caller deletes if this fails
   */
  public Restore.Result restore(ServerConfig config, Path scratch) throws IOException {
    if (source.matches("[\\w.-]+:\\d+") && !Files.exists(Path.of(source))) {
      throw Failure.usage("write a running cluster as redis://" + source);
    }
    RestoreSource.At moment = RestoreSource.momentOf(at);
    Restore.Target target = Restore.Target.sandbox(config);
    try (NewFiles built =
        source.contains("://") && !source.startsWith("s3://")
            ? fromCluster(target, moment, scratch)
            : sourceAt(source, moment).build(target)) {
      NodeData.explained(config, () -> built.restore().files().commit());
      return built.result();
    }
  }

  private NewFiles fromCluster(Restore.Target target, RestoreSource.At moment, Path scratch)
      throws IOException {
    ClientOptions node = SourceUrl.parse(source, tls);
    backUp(node, scratch);
    try (InputStream in = new BufferedInputStream(Files.newInputStream(scratch))) {
      return sourceAt(scratch.toString(), moment).buildFrom(node.address(), in, target);
    } finally {
      Files.deleteIfExists(scratch);
    }
  }

  private RestoreSource sourceAt(String location, RestoreSource.At moment) {
    return new RestoreSource(location, s3, moment, mayMissKeys, Set.of(), false);
  }

  /**
   * Saves a backup of a node to a file. It is not reported to the cluster, where it would silence
   * the alert about old backups.
   */
  private void backUp(ClientOptions address, Path file) throws IOException {
    Throttle throttle = new Throttle(rate.bytesPerSecond());
    ToolRights.SANDBOX.require(List.of(address));
    try (NodeSource node = new Nodes(List.of(address), Nodes.DEFAULT_TIMEOUT).connect(false);
        Output output = OutputFile.create(file, false)) {
      node.save(node.prepareBackup(false), output, throttle, entries -> {});
    } catch (Refusal e) {
      if (e.code().equals("NOAUTH") && address.password().isEmpty()) {
        throw Failure.failed(
            address.address()
                + " needs a password. Put it into "
                + SourceUrl.PASSWORD_VARIABLE
                + ".");
      }
      throw Nodes.failure(e, e.code().equals("ERR") ? ". For a Redis, name its RDB file." : "");
    }
  }
}
