package heartwood.server.disk.recovery;

import heartwood.engine.command.Moment;
import heartwood.engine.command.Timeline;
import heartwood.engine.command.acl.UserTable;
import heartwood.engine.keyspace.Keyspace;
import heartwood.engine.users.PasswordChange;
import heartwood.raft.message.ConfigurationCodec;
import heartwood.raft.message.EntryKind;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.MeteredMark;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.PasswordFile;
import heartwood.server.disk.directory.RecoveryMark;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.server.threads.Daemons;
import heartwood.storage.Directories;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.StateCheck;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Builds the directory of a new cluster's only node from a backup. The caller writes {@link
 * #stateFile}, calls {@link #open}, replays the log, and then calls {@link #found}, or {@link
 * #check} for a test. The node's directory changes only when the caller commits {@link #files}.
 * Closing removes whatever is not committed. Confined to one thread at a time.
 */
public final class Restore implements AutoCloseable {

  /**
   * What was restored.
   *
   * @param isOfDump whether the source is a file of Redis, and not a backup or an archive
   * @param moment the revision of the source, and its time
   * @param expiredKeys how many of the keys have expired since
   * @param isRewound whether only the keys are of that moment, and the rest is of a later backup
   * @param isPinned false if the cluster keeps no history, or has too many pins
   * @param oldest where the kept history begins; null if no pin keeps it
   * @param omissions what the history lacks of that moment, in lines for the user
   * @param skipped the entries that were left out, likewise
   * @param stampMillis the log time of the restored state
   * @param isImporting whether an import had begun and not ended
   */
  public record Result(
      boolean isOfDump,
      Timeline.Point moment,
      long keys,
      long expiredKeys,
      boolean isRewound,
      boolean isPinned,
      Timeline.@Nullable Point oldest,
      List<String> omissions,
      List<String> skipped,
      long stampMillis,
      boolean isImporting) {}

  /**
   * The node that will run the restored directory.
   *
   * @param isInPlace whether its directory may have data. Otherwise that must be empty
   * @param sharedClusterId the cluster that this data shares with other nodes, or 0
   * @param isSandbox whether the node is disposable: see {@link SandboxState}
   */
  public record Target(
      ServerConfig config, boolean isInPlace, long sharedClusterId, boolean isSandbox) {
    public static Target empty(ServerConfig config) {
      return new Target(config, false, 0, false);
    }

    public static Target inPlace(ServerConfig config, long sharedClusterId) {
      return new Target(config, true, sharedClusterId, false);
    }

    public static Target sandbox(ServerConfig config) {
      return new Target(config, false, 0, true);
    }
  }

  private final ServerConfig config;
  private final boolean isSandbox;
  private final RestoredCluster cluster;
  private final long oldClusterId;
  private final Replacement files;
  private final Thread cleaner;
  private final StateDirectory directory;
  private @Nullable RestoredState state;

  private Restore(
      Target target,
      long oldClusterId,
      RestoredCluster cluster,
      Replacement files,
      StateDirectory directory) {
    config = target.config();
    isSandbox = target.isSandbox();
    this.oldClusterId = oldClusterId;
    this.cluster = cluster;
    this.files = files;
    this.directory = directory;
    cleaner = new Thread(files::close, "remove-partial-restore");
  }

  /**
   * Creates the folder for the new files.
   *
   * @param oldClusterId that of the backup, or 0 for a dump
   * @throws UnusableDirectoryException if the directory is not empty, or the configuration does not
   *     fit
   */
  public static Restore begin(Target target, long oldClusterId) {
    ServerConfig config = target.config();
    RestoredCluster cluster =
        RestoredCluster.of(config, List.of(oldClusterId, target.sharedClusterId()));
    Replacement files =
        Replacement.begin(
            NodeData.directoryOf(config),
            target.isInPlace() ? Replacement.Kind.REPLACE : Replacement.Kind.RESTORE);
    try {
      StateDirectory directory =
          StateDirectory.create(NodeFile.STATE.in(files.folder()), NodeData.stateOptions(config));
      Restore restore = new Restore(target, oldClusterId, cluster, files, directory);
      if (!target.isSandbox()) { // A sandbox deletes its whole folder.
        Runtime.getRuntime().addShutdownHook(restore.cleaner);
      }
      return restore;
    } catch (RuntimeException e) {
      files.close();
      throw e;
    }
  }

  /** Ready for its commit after {@link #found}. */
  public Replacement files() {
    return files;
  }

  /** Where the caller writes the state of the backup. */
  public Path stateFile() {
    return directory.dataFile();
  }

  /** A place for a temporary file or folder of the caller. */
  public Path scratchFile() {
    return files.folder().resolve("scratch");
  }

  /**
   * Opens the written state.
   *
   * @param moment where the replay ends: a revision, a time, or now
   */
  public RestoredState open(Moment moment, Set<Long> skippedIndexes) {
    try (LmdbTables tables = directory.openTablesAsTheyAre()) {
      // Earlier releases did not check this when they made the backup.
      StateCheck.requireComplete(tables);
    }
    state = new RestoredState(config, directory.openTables(), moment, skippedIndexes);
    return state;
  }

  /**
   * In place of {@link #open} and {@link #found}: takes the data of a stopped node that has
   * imported a dump.
   */
  public Result foundOnImport(ServerConfig importer, long nowMillis) throws IOException {
    try (StateDirectory imported = NodeData.openState(importer)) {
      Files.move(imported.dataFile(), stateFile());
    }
    RestoredState opened = open(new Moment.Now(), Set.of());
    try (LmdbLogStore log = NodeData.openLog(importer)) {
      NodeData.forEachEntry(log, opened.applied().index(), log.lastIndex(), opened::apply);
    }
    Directories.delete(scratchFile());
    return found(nowMillis, false, true);
  }

  /**
   * Keeps the last change of {@code requirepass}, so that a configuration without that line does
   * not open the node. A password that only came from such a line is left out if ACL SETUSER had
   * replaced it at the restored moment. To be called after the replay.
   */
  public void keepPassword(PasswordChange change) {
    UserTable users = UserTable.of(Objects.requireNonNull(state).store().read());
    boolean isLineInUse = users.defaultUser().replacedChange() < 0;
    if (!isSandbox && (change.number() > 0 || (isLineInUse && !change.requirepass().isEmpty()))) {
      PasswordFile.restore(files.folder(), change, config);
    }
  }

  /** How far the log time of the replayed state is ahead of the clocks, as it was logged. */
  public long clockOffsetMillis() {
    VersionedStore store = Objects.requireNonNull(state).store();
    return RestoredState.keyspaceAt(store, store.applied().stamp()).clock().offset().millis();
  }

  /**
   * Writes the replayed state to disk, and reads all of it again.
   *
   * @throws StorageException.Corrupt if it is damaged
   */
  public Result check(long nowMillis) {
    RestoredState restored = Objects.requireNonNull(state);
    Result result =
        result(restored, restored.settle(false, () -> {}), nowMillis, RestorePins.NONE, false);
    restored.store().checkpoint();
    closeStore();
    try (LmdbTables tables = directory.openTablesAsTheyAre()) {
      StateCheck.of(tables, rows -> {});
    }
    return result;
  }

  /**
   * Makes the replayed state that of a new cluster. The new files are complete on return.
   *
   * @param mayMissKeys whether a moment before the backup may lack keys that have no history
   * @throws UnusableDirectoryException if the backup does not have the moment, or a time has no
   *     keys
   */
  public Result found(long nowMillis, boolean mayMissKeys) {
    return found(nowMillis, mayMissKeys, false);
  }

  private Result found(long nowMillis, boolean mayMissKeys, boolean isOfDump) {
    RestoredState restored = Objects.requireNonNull(state);
    restored.requireOutsideJump(nowMillis);
    RestoredState.Settled settled = restored.settle(mayMissKeys, () -> beginCluster(restored));
    Timeline.Point moment = settled.moment();
    RestorePins pins =
        isOfDump ? RestorePins.NONE : RestorePins.put(restored, moment, nowMillis, isSandbox);
    Result result = result(restored, settled, nowMillis, pins, isOfDump);
    if (restored.endsAtTime() && result.keys() == 0 && result.omissions().isEmpty()) {
      throw new UnusableDirectoryException(
          "the cluster held no key at that time. If you do mean an empty cluster, use --at @"
              + moment.revision()
              + ".");
    }
    if (isSandbox) {
      SandboxState.prepare(restored, config, nowMillis);
    }
    restored.writeWithLog(files.folder(), cluster.identity());
    MeteredMark.update(files.folder(), restored.store());
    closeStore();
    Directories.sync(directory.dataFile());
    Directories.sync(directory.current());
    directory.close();
    String line =
        String.format(
            "RESTORE revision %d of %s as cluster %s%s",
            moment.revision(),
            isOfDump ? "a dump" : "cluster " + ClusterIds.text(oldClusterId),
            ClusterIds.text(cluster.identity().clusterId()),
            restored.skipped().note());
    RecoveryMark.note(line, NodeData.directoryOf(config), files.folder());
    return result;
  }

  /** Appends the first entries of the new cluster: its members and its incarnation. */
  private void beginCluster(RestoredState restored) {
    long term = restored.applied().term() + 1;
    restored.append(
        term, EntryKind.CONFIGURATION, ConfigurationCodec.encode(cluster.configuration()));
    restored.renewIncarnation(term);
  }

  private static Result result(
      RestoredState restored,
      RestoredState.Settled settled,
      long nowMillis,
      RestorePins pins,
      boolean isOfDump) {
    long stampMillis = restored.applied().stamp();
    long keys = keyCount(restored.store(), stampMillis) + settled.expiredKeys();
    long liveKeys = keyCount(restored.store(), Math.max(stampMillis, nowMillis));
    return new Result(
        isOfDump,
        settled.moment(),
        keys,
        keys - liveKeys,
        restored.beginsTooLate(),
        pins.hasMoment(),
        pins.oldest(),
        settled.omissions(),
        restored.skipReport(),
        stampMillis,
        RestoredState.keyspaceAt(restored.store(), stampMillis).participants().importMode().isOn());
  }

  private static long keyCount(VersionedStore store, long millis) {
    Keyspace keyspace = RestoredState.keyspaceAt(store, millis);
    long keys = 0;
    for (int database = 0; database < keyspace.databases().count(); database++) {
      keyspace.databases().select(database);
      keys += keyspace.databases().size();
    }
    return keys;
  }

  private void closeStore() {
    RestoredState open = state;
    state = null;
    if (open != null) {
      open.store().close();
    }
  }

  @Override
  public void close() {
    Daemons.tryRemoveHook(cleaner);
    try (files) {
      closeStore();
      directory.close();
    }
  }
}
