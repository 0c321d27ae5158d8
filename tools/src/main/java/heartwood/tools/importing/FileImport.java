package heartwood.tools.importing;

import heartwood.server.ServerNode;
import heartwood.server.config.Directives;
import heartwood.server.config.ImportConfig;
import heartwood.server.config.RedisCommandLine;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.storage.DiskFault;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import heartwood.tools.console.Failure;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Imports a file into a node that the caller discards after a failure. Immutable.
 *
 * @param file an RDB file, an append-only file or a manifest
 * @param loadsTruncated whether to leave out an incomplete command at the end, as Redis does
 */
public record FileImport(Path file, boolean loadsTruncated, boolean skipsUnsupported) {
  /** The import of a drop-in with this configuration. */
  public static FileImport ofDropIn(Path file, RedisCommandLine redis) {
    boolean mayBeTruncated = redis.dumpSettings().isAppendOnly() && redis.loadsTruncated();
    return new FileImport(file, mayBeTruncated, redis.skipsUnsupported());
  }

  /**
   * Starts a node, imports, and stops it.
   *
   * @param config from {@link ImportConfig}. Its directory may have users and settings
   * @param onProgress null for standard error
   */
  public void runInPrivateNode(
      ServerConfig config, PrintWriter out, @Nullable Consumer<String> onProgress)
      throws IOException {
    String password = config.get(Directives.REQUIREPASS);
    boolean hasUsers = NodeData.exists(config); // Its default user may be off.
    try (ServerNode node =
        ServerNode.start(
            hasUsers ? config.with(Directives.RESCUE_PASSWORD, password) : config, null)) {
      ClientOptions login =
          ClientOptions.of("127.0.0.1", node.port()).withLogin(hasUsers ? "rescue" : "", password);
      run(node, login, NodeData.directoryOf(config).resolve("spool"), out, onProgress);
    }
  }

  /**
   * @param spool where a gzipped file is unpacked
   * @param out receives the report
   */
  public void run(
      ServerNode node,
      ClientOptions login,
      Path spool,
      PrintWriter out,
      @Nullable Consumer<String> onProgress)
      throws IOException {
    Settings settings = Settings.ofNewImport(skipsUnsupported, spool, out);
    try (RetryingClient cluster = RetryingClient.connect(List.of(login.withName(Settings.NAME)));
        FileSource source = new FileSource(file, loadsTruncated, cluster.toString(), settings)) {
      source.log = onProgress;
      source.ownNode = node;
      SourceCheck check = new SourceCheck(settings, cluster);
      source.check(check);
      check.requireImportable();

      BatchWriter writer = BatchWriter.open(cluster, settings, source.name(), source.shardCount());
      Unsupported unsupported = new Unsupported(settings, writer);
      try {
        source.copy(writer, unsupported);
      } catch (Failure e) {
        throw source.hasCommands() && !DiskFault.isFull(e)
            ? Failure.failed(e.getMessage() + "\n" + SourceCheck.REWRITE_ADVICE, e.getCause())
            : e;
      }
      writer.end();
      unsupported.reportCount();
    }
  }
}
