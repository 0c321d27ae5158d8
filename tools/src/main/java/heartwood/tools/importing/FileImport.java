package heartwood.tools.importing;

import heartwood.server.ServerNode;
import heartwood.tools.client.ClientOptions;
import heartwood.tools.client.RetryingClient;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Imports a file into a node that the caller discards after a failure. Immutable.
 *
 * @param file an RDB file, an append-only file or a manifest
 * @param loadsTruncated whether to leave out an incomplete command at the end, as Redis does
 */
public record FileImport(Path file, boolean loadsTruncated, boolean skipsUnsupported) {
  /**
   * @param spool where a gzipped file is unpacked
   * @param out receives the report
   */
  public void run(
      ServerNode node,
      ClientOptions login,
      Path spool,
      PrintWriter out,
      Consumer<String> onProgress)
      throws IOException {
    Settings settings = Settings.ofNewImport(skipsUnsupported, spool, out);
    try (RetryingClient cluster = RetryingClient.connect(List.of(login.withName(Settings.NAME)));
        FileSource source = new FileSource(file, loadsTruncated, cluster, settings)) {
      source.log = onProgress;
      source.ownNode = node;
      SourceCheck check = new SourceCheck(settings, cluster);
      source.check(check);
      check.requireImportable();

      BatchWriter writer = BatchWriter.open(cluster, settings, source.name(), source.shardCount());
      Unsupported unsupported = new Unsupported(settings, writer);
      source.copy(writer, unsupported);
      writer.end();
      unsupported.reportCount();
    }
  }
}
