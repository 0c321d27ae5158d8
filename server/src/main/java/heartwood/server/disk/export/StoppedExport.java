package heartwood.server.disk.export;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import heartwood.engine.command.Moment;
import heartwood.engine.keyspace.CommandContext;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.keyspace.KeyspaceLifecycle;
import heartwood.engine.keyspace.limit.MemoryBounds;
import heartwood.engine.keyspace.settings.CacheSettings;
import heartwood.engine.types.DataTypes;
import heartwood.rdb.RdbFormat;
import heartwood.server.command.Exports;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.storage.PrivateFiles;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.VersionedStore;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;

/** Repeats an export of a stopped drop-in, after Redis has overwritten it. Stateless. */
public final class StoppedExport {
  /** Reads an RDB file that exists only during the call. */
  public interface Check {
    boolean accepts(Path export) throws IOException;
  }

  private StoppedExport() {}

  /**
   * Exports the data of the last checkpoint, or else that of the last export, and returns whether
   * the check accepts it. To be called on a {@code ScriptThread}, because an export runs the code
   * of function libraries.
   *
   * @param minRevision the revision of an export to the append-only file, which the record lacks;
   *     or 0
   * @throws heartwood.engine.command.CommandException if history no longer has the last export
   */
  public static boolean passes(ServerConfig config, long minRevision, Check check)
      throws IOException {
    Path directory = NodeData.directoryOf(config);
    DumpRecord record = new DumpRecord(directory);
    if (!record.tryRead()) {
      return false;
    }
    long exported = Math.max(minRevision, record.revision);
    try (StateDirectory state = NodeData.openState(config);
        LmdbTables tables = state.openTables();
        VersionedStore store =
            VersionedStore.open(
                tables,
                KeyspaceLifecycle.rowKinds(),
                MemoryBounds.MAX_OVERLAY_BYTES,
                () -> Long.MAX_VALUE)) {
      long stored = store.applied().revision();
      boolean mayLackCache = CacheSettings.read(store.read()).allowsEviction();
      return stored >= exported
          && ((mayLackCache && passesAt(store, stored, false, directory, check))
              || passesAt(store, stored, true, directory, check)
              || (exported > 0
                  && stored > exported
                  && passesAt(store, exported, true, directory, check)));
    }
  }

  private static boolean passesAt(
      VersionedStore store, long revision, boolean hasCache, Path directory, Check check)
      throws IOException {
    long stored = store.applied().revision();
    Keyspace keyspace =
        KeyspaceLifecycle.read(
            DataTypes.ALL,
            store,
            new CommandContext(0, 0, stored)); // At time 0, nothing has expired.
    Exports.Request request =
        new Exports.Request(
            new Moment.Resolved(revision, 0),
            revision == stored,
            null,
            true,
            true,
            false,
            null,
            hasCache);
    Path draft = directory.resolve(NodeExports.PARTIAL_FILE);
    try {
      Files.deleteIfExists(draft); // A crash may have left a link to the dump.
      try (OutputStream out =
          new BufferedOutputStream(
              Channels.newOutputStream(PrivateFiles.open(draft, CREATE, WRITE)))) {
        new RdbExport(keyspace, request).write(out, RdbFormat.REDIS_8_8, "");
      }
      return check.accepts(draft);
    } finally {
      Files.deleteIfExists(draft);
    }
  }
}
