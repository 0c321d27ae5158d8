package heartwood.server.recovery;

import static java.util.Objects.requireNonNull;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.raft.message.EntryKind;
import heartwood.server.command.Moment;
import heartwood.server.command.script.ScriptThread;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.FileOwner;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.Replacement;
import heartwood.server.directory.StartPlan.Need;
import heartwood.server.directory.StartPlan.Origin;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.founding.ClusterIds;
import heartwood.server.keyspace.CommandContext;
import heartwood.server.keyspace.Keyspace;
import heartwood.server.replication.EntryFormat;
import heartwood.storage.Directories;
import heartwood.storage.DirectoryLock;
import heartwood.storage.lmdb.FileRemains;
import heartwood.storage.lmdb.IntactEntries;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.snapshot.StateRemains;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.StateCheck;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds sound files from the damaged ones of a node without peers. {@link #prepare} does all the
 * work beside the old files, so the preview is exact. {@link #commit} puts the result in their
 * place. Closing removes what was not committed. Confined to one thread.
 */
public final class Salvage implements AutoCloseable {

  private final ServerConfig config;
  private final Path directory;
  private final Consumer<String> progress;
  private @Nullable Replacement files;
  private final List<AutoCloseable> opened = new ArrayList<>();
  private final SalvageSource source;
  private final boolean isLogSound;
  private final boolean isCopy;

  /**
   * Reads the files, and locks them. Makes only the changes that a normal start makes.
   *
   * @throws StorageException.WrongDirectory if the node is running
   */
  public Salvage(ServerConfig config, Consumer<String> progress) throws IOException {
    this.config = config;
    this.progress = progress;
    directory = NodeData.directoryOf(config);
    Path log = directory.resolve("log");
    Path state = directory.resolve("state");
    if (!Files.exists(log) && !Files.exists(state)) {
      throw new UnusableDirectoryException(
          "dir " + directory + " has no node's data. For a local cluster, add --node.");
    }
    try {
      Origin origin = FileIdentity.originOf(directory, false);
      isCopy = origin == Origin.LIVE_COPY;
      FileRemains file = null;
      if (Files.exists(state)) {
        opened.add(DirectoryLock.acquire(state));
        file = FileRemains.open(StateRemains.folderIn(state));
      }
      if (file != null) {
        opened.add(file);
      }
      progress.accept("reading the log");
      isLogSound = Files.exists(log.resolve("data.mdb")) && isLogSound(config);
      if (Files.exists(log)) {
        opened.add(DirectoryLock.acquire(log));
      }
      IntactEntries entries = new IntactEntries(log);
      opened.add(entries);
      source = new SalvageSource(entries, file, progress);
      if (!origin.isCopy()) {
        FileIdentity.forget(directory); // The damage is in place, and stays so in a later copy.
      }
    } catch (IOException | RuntimeException e) {
      close();
      throw e;
    }
  }

  private static boolean isLogSound(ServerConfig config) {
    try (LmdbLogStore log = NodeData.openLog(config)) {
      log.verify();
      return true;
    } catch (LogException.Corrupt damage) {
      return false;
    }
  }

  Need need() {
    if (source.soleMember(config) == null) {
      return Need.OPERATOR;
    } else if (source.losesRows() || source.hasGap()) {
      return Need.CONSENT;
    } else if (isLogSound) {
      return Need.REBUILD;
    }
    return source.log.isJournalGapless() ? Need.TRUNCATION : Need.CONSENT;
  }

  SalvageSource source() {
    return source;
  }

  /** Whether the files were copied from a running node. */
  boolean isCopy() {
    return isCopy;
  }

  boolean isLogSound() {
    return isLogSound;
  }

  static UnusableDirectoryException impossible(String reason) {
    return new UnusableDirectoryException(
        "nothing can be salvaged: "
            + reason
            + ". Restore a backup or an RDB dump. The files are unchanged.");
  }

  /** Gives up the history and its pins, to save space. Must precede {@link #prepare}. */
  public void dropHistory() {
    StateRemains remains = source.state();
    if (remains != null) {
      remains.leaveOutHistory();
    }
  }

  /** Builds the new files, and describes them in lines for the user. */
  public List<String> prepare(Recovery.Options options) throws IOException {
    Configuration members = source.soleMember(config);
    if (members == null) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + ": its files do not prove that this node is the only member. Use heartwood recover CONFIG --new-cluster-id NAME, or restore a backup.");
    }
    if (!options.maySalvage() && need() != Need.REBUILD) {
      throw new UnusableDirectoryException("dir " + directory + " is damaged. Add --salvage.");
    }
    StateRemains remains = source.state();
    if (remains == null ? source.log.baseIndex() > 0 : remains.lostRowCount() == Long.MAX_VALUE) {
      throw impossible(
          "the state's file or its list of tables is lost, and the log no longer has its first entries");
    }
    Replacement next = new Replacement(directory, Replacement.Kind.SALVAGE);
    files = next;
    Path work = next.folder();
    SalvageSpace.require(source, directory, options);
    List<String> lines = new ArrayList<>();
    try (StateDirectory state =
        StateDirectory.create(work.resolve("state"), NodeData.stateOptions(config))) {
      ScriptThread.run(() -> lines.addAll(build(state, work, members, options)));
      if (options.resetsTime()) {
        try (LmdbTables tables = state.openTables()) {
          StampReset.run(tables, System.currentTimeMillis());
        }
      }
      progress.accept("checking the new state");
      try (LmdbTables tables = state.openTablesAsTheyAre()) {
        StateCheck.of(tables, rows -> progress.accept("state: " + rows + " rows checked"));
      }
      Directories.sync(state.current());
    }
    next.requireCommittable();
    return lines;
  }

  private List<String> build(
      StateDirectory target, Path work, Configuration members, Recovery.Options options) {
    SalvageReport report = new SalvageReport();
    SalvagedState salvaged = new SalvagedState(source, report, progress, isCopy);
    salvaged.writeBase(target, members);
    RestoredState state =
        new RestoredState(target.openTables(), new Moment.Now(), options.skippedIndexes());
    try (VersionedStore store = state.store()) {
      salvaged.replay(state);
      state.skipped().requireAllFound(source.stateIndex(), state.applied().index());
      if (report.isAllInDoubt() && !options.maySalvage()) {
        throw new UnusableDirectoryException("the log does not replay to the last checkpoint.");
      }
      if (need() == Need.REBUILD
          && !options.resetsTime()
          && !report.isAllInDoubt()
          && !state.hasSkipped()) {
        store.checkpoint();
        return List.of("Nothing is lost: the state is rebuilt, and the log stays.");
      }
      salvaged.reportLostEnd(state.applied(), isLogSound);
      byte[] renewal =
          EntryFormat.newIncarnation(
              store.rules(), System.currentTimeMillis(), new SecureRandom().nextLong());
      state.append(state.applied().term() + 1, EntryKind.COMMANDS, renewal);
      salvaged.protectUsers(state);
      if (KeptDumps.link(directory, work.resolveSibling("dumps"))) {
        report.onOtherLoss(
            "The RDB dumps are kept with the old files, because they may hold what is lost.");
      }
      if (options.resetsTime()) {
        List<String> lines = new ArrayList<>(List.of(TimeReset.plan(state.applied().stamp())));
        new TimeReset(state, lines).tryPrepare(System.currentTimeMillis());
        lines.forEach(report::onOtherLoss);
      }
      store.checkpoint();
      Restore.writeLog(work, newIdentity(members, report), state.applied(), config);
      Keyspace result = Restore.load(store);
      result.begin(
          store.read(), new CommandContext(state.applied().stamp(), 0, state.applied().revision()));
      return report.write(work.resolveSibling(Replacement.REPORT), result);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** The id keeps the bits of the cluster's name, so the node starts with its old settings. */
  private NodeIdentity newIdentity(Configuration members, SalvageReport report) {
    SecureRandom random = new SecureRandom();
    NodeIdentity old = source.log.identity();
    String name = config.get(Directives.CLUSTER_ID);
    if (old == null && name.isEmpty()) {
      report.onOtherLoss(
          "The cluster's name is lost. If the node has a cluster-id, give its CONFIG instead of --dir.");
    }
    long id =
        ClusterIds.founded(
            old == null ? NodeData.clusterId(name) : old.clusterId(), random.nextLong());
    report.onOtherLoss(
        "Revisions jump, and the cluster gets a new incarnation and the id "
            + ClusterIds.text(id)
            + ". Update any cluster-expect-id.");
    return new NodeIdentity(
        id, members.members().iterator().next().id(), random.nextLong() & Long.MAX_VALUE);
  }

  /** Durable on return. Returns the folder with the old files. */
  public Path commit() throws IOException {
    closeOldFiles();
    return requireNonNull(requireNonNull(files).commit());
  }

  @Override
  public void close() throws IOException {
    Replacement next = files;
    try (next) {
      closeOldFiles();
    } finally {
      FileOwner.keep(directory);
    }
  }

  private void closeOldFiles() throws IOException {
    for (AutoCloseable each : opened) {
      try {
        each.close();
      } catch (Exception e) {
        throw new IOException(e.getMessage(), e);
      }
    }
    opened.clear();
  }
}
