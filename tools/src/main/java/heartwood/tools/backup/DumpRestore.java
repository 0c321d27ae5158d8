package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.raft.log.LogException;
import heartwood.rdb.RdbFile;
import heartwood.server.config.ImportConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.keyspace.limit.HeapTooSmallException;
import heartwood.server.recovery.KeptSettings;
import heartwood.server.recovery.OldFiles;
import heartwood.server.recovery.Restore;
import heartwood.server.recovery.SalvageSpace;
import heartwood.storage.Directories;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.importing.FileImport;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Reads a dump or an append-only file of Redis into a {@link Restore}. A private node imports it,
 * and its state then takes the place of a backup's. Immutable.
 *
 * @param old what the restore replaces, and takes the users and settings from
 */
record DumpRestore(ServerConfig config, @Nullable OldFiles old, boolean skipsUnsupported) {
  static boolean beginsLikeDump(byte[] start) {
    return RdbFile.hasHeader(start)
        || new String(start, ISO_8859_1).matches("(?s)(\\*\\d+\r|#TS:).*");
  }

  /** Whether a path is the manifest of an append-only file, or its folder. */
  static boolean hasManifest(Path path) {
    return (Files.isDirectory(path) ? Directories.list(path) : List.of(path))
        .stream().anyMatch(file -> file.toString().endsWith(".manifest") && Files.exists(file));
  }

  /**
   * @param name a path, or what the user calls the stream
   * @param in null to read the path
   */
  Restore.Result run(String name, @Nullable InputStream in) throws IOException {
    try (Restore restore = new Restore(config, 0, old)) {
      Path scratch = restore.scratchFile();
      Directories.create(scratch);
      Path file = in == null ? Path.of(name) : scratch.resolve("input");
      if (in != null) {
        Files.copy(in, file);
      }
      ServerConfig importer =
          ImportConfig.withoutCluster(config, scratch, UUID.randomUUID().toString());
      if (old != null && old.exist()) {
        KeptSettings.writeAlone(config, importer);
      }
      load(file, name, importer);
      return Restorer.onScriptThread(
          () -> {
            restore.openImported(importer);
            return restore.found(System.currentTimeMillis(), false);
          });
    } catch (StorageException | LogException | HeapTooSmallException e) {
      throw Failure.failed("cannot restore " + name + ": " + FileFault.describe(e));
    }
  }

  private void load(Path file, String name, ServerConfig importer) throws IOException {
    StringWriter report = new StringWriter();
    try {
      new FileImport(file, false, skipsUnsupported)
          .runInPrivateNode(importer, new PrintWriter(report), null);
    } catch (Failure e) {
      throw Failure.failed(
          DiskFault.isFull(e) // Its advice is for a running node.
              ? "the data of %s does not fit on the disk. %s"
                  .formatted(name, SalvageSpace.advice(config))
              : String.valueOf(e.getMessage()).replace(file.toString(), name));
    } finally {
      report.toString().replace(file.toString(), name).lines().forEach(Stdio.outWriter()::println);
    }
  }
}
