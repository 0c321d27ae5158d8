package heartwood.server.disk.directory;

import heartwood.engine.version.Feature;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.storage.FileFault;
import heartwood.storage.PrivateFiles;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.slf4j.LoggerFactory;

/**
 * An empty file which says that every entry that the node may still replay has a command budget.
 * Entries without one, from before cluster version 3, may need a heap of 1 GB. The launcher chooses
 * the heap before the node opens its data, so it looks at this file. Stateless.
 */
public final class MeteredMark {

  private MeteredMark() {}

  /** Whether the node may have a heap below 1 GB. A new node may. */
  public static boolean isMetered(ServerConfig config) {
    Path directory = Path.of(config.get(Directives.DIR));
    return NodeFile.METERED.isIn(directory) || !NodeFile.LOG.isIn(directory);
  }

  /** A failure is only logged, because the node works without the file. */
  public static void update(Path directory, VersionedStore store) {
    try {
      if (Feature.COMMAND_BUDGET.isIn(store.rules()) || store.applied().index() == 0) {
        PrivateFiles.createIfMissing(NodeFile.METERED.in(directory));
      } else {
        Files.deleteIfExists(NodeFile.METERED.in(directory));
      }
    } catch (IOException e) {
      // No static logger: the launcher loads this class, and should not wait for Logback to start.
      LoggerFactory.getLogger(MeteredMark.class)
          .warn(
              "file cannot be updated file={} reason=\"{}\"",
              NodeFile.METERED,
              FileFault.describe(e));
    }
  }
}
