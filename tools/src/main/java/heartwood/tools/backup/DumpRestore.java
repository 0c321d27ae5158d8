package heartwood.tools.backup;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartwood.engine.keyspace.limit.HeapTooSmallException;
import heartwood.raft.log.LogException;
import heartwood.rdb.RdbFile;
import heartwood.server.config.Directives;
import heartwood.server.config.ImportConfig;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.recovery.KeptSettings;
import heartwood.server.disk.recovery.Restore;
import heartwood.server.disk.recovery.SalvageSpace;
import heartwood.storage.Directories;
import heartwood.storage.DiskFault;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.tools.console.DiskGuard;
import heartwood.tools.console.Failure;
import heartwood.tools.console.Stdio;
import heartwood.tools.importing.FileImport;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Builds {@link NewFiles} from a dump or an append-only file of Redis. A private node imports it,
 * and its state then takes the place of a backup's. Immutable.
 */
record DumpRestore(Restore.Target target, boolean skipsUnsupported) {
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
  NewFiles build(String name, @Nullable InputStream in) throws IOException {
    try {
      Restore restore = Restore.begin(target, 0);
      return NewFiles.closingOnFailure(
          restore, () -> new NewFiles(restore, importInto(restore, name, in)));
    } catch (StorageException | LogException | HeapTooSmallException e) {
      throw Failure.failed("cannot restore " + name + ": " + FileFault.describe(e));
    }
  }

  private Restore.Result importInto(Restore restore, String name, @Nullable InputStream in)
      throws IOException {
    Path scratch = restore.scratchFile();
    Directories.create(scratch);
    Path file = in == null ? Path.of(name) : scratch.resolve("input");
    DiskGuard guard = NewFiles.guardOf(target);
    if (in != null) {
      try (OutputStream out =
          new BufferedOutputStream(guard.watch(Files.newOutputStream(file)), 1 << 20)) {
        in.transferTo(out);
      }
    }
    ServerConfig config = target.config();
    ServerConfig importer =
        ImportConfig.withoutCluster(config, scratch, UUID.randomUUID().toString());
    if (target.isInPlace() && OldFolder.hasData(NodeData.directoryOf(config))) {
      KeptSettings.writeAlone(config, importer);
    }
    load(file, name, importer, guard);
    Restore.Result result =
        NewFiles.onScriptThread(() -> restore.foundOnImport(importer, System.currentTimeMillis()));
    guard.requireMarginAfter(0);
    return result;
  }

  private void load(Path file, String name, ServerConfig importer, DiskGuard guard)
      throws IOException {
    StringWriter report = new StringWriter();
    // The private node must refuse writes before another node on its disk does.
    boolean keepsMargin = guard.marginBytes() > 0 && guard.mayBeShared();
    ServerConfig config =
        keepsMargin ? importer.with(Directives.DISK_MIN_FREE, guard.marginBytes()) : importer;
    try {
      new FileImport(file, false, skipsUnsupported)
          .runInPrivateNode(config, new PrintWriter(report), null);
    } catch (Failure e) {
      throw Failure.failed(
          DiskFault.isFull(e) // Its advice is for a running node.
              ? "the data of %s does not fit on the disk. %s%s"
                  .formatted(
                      name,
                      keepsMargin ? guard.explanation() + " " : "",
                      SalvageSpace.advice(target.config()))
              : String.valueOf(e.getMessage()).replace(file.toString(), name));
    } finally {
      report.toString().replace(file.toString(), name).lines().forEach(Stdio.outWriter()::println);
    }
  }
}
