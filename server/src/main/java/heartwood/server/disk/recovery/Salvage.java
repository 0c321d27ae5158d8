package heartwood.server.disk.recovery;

import static java.util.Objects.requireNonNull;

import heartwood.engine.command.Moment;
import heartwood.engine.command.script.ScriptThread;
import heartwood.engine.keyspace.Keyspace;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.Configuration;
import heartwood.server.cluster.founding.ClusterIds;
import heartwood.server.config.Directives;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.Replacement;
import heartwood.server.disk.directory.StartPlan.Need;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.snapshot.StateRemains;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.StateCheck;
import heartwood.storage.version.VersionedStore;
import java.io.IOException;
import java.io.UncheckedIOException;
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
  final SalvageSource source;

  /** Reads and locks the old files: see {@link SalvageSource#SalvageSource}. */
  public Salvage(ServerConfig config, Consumer<String> progress) throws IOException {
    this.config = config;
    this.progress = progress;
    directory = NodeData.directoryOf(config);
    source = new SalvageSource(config, progress);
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
    Configuration members = source.soleMember();
    if (members == null) {
      throw new UnusableDirectoryException(
          directory,
          "its files do not prove that this node is the only member. Use heartwood recover CONFIG --new-cluster-id NAME, or restore a backup.");
    }
    if (!options.maySalvage() && source.need() != Need.REBUILD) {
      throw new UnusableDirectoryException("dir " + directory + " is damaged. Add --salvage.");
    }
    StateRemains remains = source.state();
    if (remains == null ? source.log.baseIndex() > 0 : remains.lostRowCount() == Long.MAX_VALUE) {
      throw impossible(
          "the state's file or its list of tables is lost, and the log no longer has its first entries");
    }
    Replacement next = Replacement.begin(directory, Replacement.Kind.SALVAGE);
    files = next;
    Path work = next.folder();
    SalvageSpace.require(source, directory, options);
    List<String> lines = new ArrayList<>();
    try (StateDirectory state =
        StateDirectory.create(NodeFile.STATE.in(work), NodeData.stateOptions(config))) {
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
    SalvagedState salvaged = new SalvagedState(source, report, progress);
    salvaged.writeBase(target, members);
    RestoredState state =
        new RestoredState(config, target.openTables(), new Moment.Now(), options.skippedIndexes());
    try (VersionedStore store = state.store()) {
      salvaged.replay(state);
      state.skipped().requireAllFound(source.stateIndex(), state.applied().index());
      if (report.isAllInDoubt() && !options.maySalvage()) {
        throw new UnusableDirectoryException("the log does not replay to the last checkpoint.");
      }
      if (source.need() == Need.REBUILD
          && !options.resetsTime()
          && !report.isAllInDoubt()
          && !state.hasSkipped()) {
        store.checkpoint();
        return List.of("Nothing is lost: the state is rebuilt, and the log stays.");
      }
      salvaged.reportLostEnd(state.applied());
      state.renewIncarnation(state.applied().term() + 1);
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
      state.writeWithLog(work, newIdentity(members, report));
      Keyspace result = RestoredState.keyspaceAt(store, state.applied().stamp());
      return report.write(work.resolveSibling(Replacement.REPORT), result);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * A new cluster id, which keeps the bits of the old cluster's name, so the node starts with its
   * old settings.
   */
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
    return NodeData.newIdentity(id, members.members().iterator().next().id());
  }

  /** Durable on return. Returns the folder with the old files. */
  public Path commit() throws IOException {
    source.close();
    return requireNonNull(requireNonNull(files).commit());
  }

  @Override
  public void close() throws IOException {
    Replacement next = files;
    try (next) {
      source.close();
    }
  }
}
