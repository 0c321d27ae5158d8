package heartwood.server.recovery;

import heartwood.raft.log.LogException;
import heartwood.server.command.Moment;
import heartwood.server.command.Timeline;
import heartwood.server.command.script.ScriptThread;
import heartwood.server.config.ServerConfig;
import heartwood.server.directory.FileOwner;
import heartwood.server.directory.NodeData;
import heartwood.server.directory.UnusableDirectoryException;
import heartwood.server.keyspace.limit.HeapTooSmallException;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.LogVerdict;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.StampReset;
import heartwood.storage.version.VersionedStore;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/**
 * Applies the log of a recovered node, as its start would. That shows what skipped entries have
 * changed, and must precede a {@link TimeReset}. Confined to one thread at a time.
 */
final class RecoveredLog {
  private final RecoveryFiles files;
  private final Recovery.Options options;
  private final List<String> report = new ArrayList<>();

  private RecoveredLog(RecoveryFiles files, Recovery.Options options) {
    this.files = files;
    this.options = options;
  }

  /** Does nothing unless the options need it. Returns lines for the user. Durable on return. */
  static List<String> maybeApply(
      ServerConfig config, RecoveryFiles files, Recovery.Options options) {
    if (!options.resetsTime() && options.skippedIndexes().isEmpty()) {
      return List.of();
    }
    RecoveredLog recovered = new RecoveredLog(files, options);
    try (LmdbLogStore log = LmdbLogStore.open(files.log(), NodeData.logOptions(config));
        StateDirectory directory =
            StateDirectory.open(files.state(), NodeData.stateOptions(config))) {
      ScriptThread.run(() -> recovered.apply(log, directory));
    } catch (LogException | StorageException | UncheckedIOException e) {
      throw NodeData.unusable(files.directory(), e);
    } catch (UnusableDirectoryException | HeapTooSmallException e) {
      throw new UnusableDirectoryException(
          e.getMessage() + "\nThe new log is in place. Recover again, under another name.", e);
    } finally {
      FileOwner.keep(files.directory());
    }
    return recovered.report;
  }

  private void apply(LmdbLogStore log, StateDirectory directory) {
    long nowMillis = System.currentTimeMillis();
    RestoredState state = new RestoredState(directory.openTables(), new Moment.Now(), Set.of());
    try (VersionedStore store = state.store()) {
      MovedCuts cuts = new MovedCuts(options.skippedIndexes());
      NewRecovery.forEachEntry(
          log,
          store.applied().index(),
          log.lastIndex(),
          entry -> {
            state.apply(entry);
            cuts.onApplied(entry, state.replay().isCut());
          });
      report.addAll(cuts.lines());
      if (!options.resetsTime() || !new TimeReset(state, report).tryPrepare(nowMillis)) {
        return;
      }
      store.checkpoint();
    }
    LogVerdict.reconcile(state.applied(), log);
    try (LmdbTables tables = directory.openTables()) {
      StampReset.run(tables, nowMillis);
    }
    String change =
        "from " + Timeline.iso(state.applied().stamp()) + " to " + Timeline.iso(nowMillis);
    files.note("RESET TIME " + change);
    report.add(0, "Log time went back " + change + ". History begins there.");
  }
}
