package heartwood.server.disk.recovery;

import heartwood.raft.log.LogException;
import heartwood.raft.log.NodeIdentity;
import heartwood.raft.message.LogEntry;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.FileOwner;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.server.disk.directory.OldFolder;
import heartwood.server.disk.directory.StartPlan;
import heartwood.server.disk.directory.StartPlan.Origin;
import heartwood.server.disk.directory.StartPlan.Step;
import heartwood.server.disk.directory.UnusableDirectoryException;
import heartwood.storage.FileFault;
import heartwood.storage.StorageException;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbTables;
import heartwood.storage.snapshot.StateDirectory;
import heartwood.storage.version.StateCheck;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Checks the data directory of a stopped node: the checksum and the chain of every log entry, and
 * every row and version of the state.
 *
 * <p>It makes only the changes that a normal start makes: it moves the journal into the log's
 * tables, and removes what interrupted steps have left.
 */
public final class DataCheck {

  private static final long ENTRIES_PER_REPORT = 1_000_000;

  private DataCheck() {}

  /**
   * Checks the directory that a configuration names.
   *
   * @param report receives the findings, line by line
   * @return whether the data is complete and a node can start from it
   * @throws UnusableDirectoryException if the data is missing, in use, or of another version
   */
  public static boolean run(ServerConfig config, Consumer<String> report) {
    try {
      NodeData.finishInterrupted(config);
      OldFolder.allIn(NodeData.directoryOf(config))
          .forEach(old -> report.accept("old files, not checked: " + old.describe()));
      return check(config, report) || isRepairableCopy(config, report);
    } finally {
      FileOwner.keep(NodeData.directoryOf(config));
    }
  }

  private static boolean isRepairableCopy(ServerConfig config, Consumer<String> report) {
    RuntimeException damage =
        SelfRepair.isLiveCopy(config) ? SelfRepair.findDamage(config, true) : null;
    if (damage == null) {
      return false;
    }
    try (SalvageSource source = new SalvageSource(config, step -> {})) {
      if (StartPlan.of(damage, source.need(), Origin.LIVE_COPY, config).step() == Step.REFUSE) {
        return false;
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    report.accept(
        "this is a copy of a running node. A start repairs it, to one moment from during the copy");
    return true;
  }

  private static boolean check(ServerConfig config, Consumer<String> report) {
    Path directory = NodeData.directoryOf(config);
    if (!Files.isDirectory(NodeFile.LOG.in(directory))) {
      throw new UnusableDirectoryException(
          "dir "
              + directory
              + " has no node's data: name the node's configuration file, or its directory with"
              + " --dir");
    }
    try (LmdbLogStore log = NodeData.openLog(config)) {
      NodeIdentity identity = log.identity();
      report.accept(
          String.format(
              "%s: data of %s, cluster %016x, incarnation %016x",
              directory, identity.nodeId(), identity.clusterId(), identity.incarnation()));
      boolean isSound = checkLog(log, report);
      return checkState(config, log, report) && isSound;
    } catch (LogException.Corrupt damage) {
      report.accept("log: damaged: " + damage.getMessage());
      return false;
    } catch (LogException | StorageException e) {
      throw new UnusableDirectoryException(FileFault.describe(e), e);
    }
  }

  private static boolean checkLog(LmdbLogStore log, Consumer<String> report) {
    log.damagedMarks()
        .forEach(file -> report.accept("log: " + file + " was torn or damaged, and is rewritten"));
    if (log.suspectTerm() > 0) {
      report.accept("log: damaged earlier, and its leader has not finished the repair");
      return false;
    }
    long index = log.baseIndex() + 1;
    try {
      while (index <= log.lastIndex()) {
        for (LogEntry entry : log.read(index, log.lastIndex(), NodeData.READ_BYTES)) {
          index = entry.index() + 1;
          if (index % ENTRIES_PER_REPORT == 0) {
            report.accept("log: " + index + " of " + log.lastIndex() + " entries read");
          }
        }
      }
    } catch (LogException.Corrupt damage) {
      report.accept("log: entry " + index + " or a later one is damaged: " + damage.getMessage());
      return false;
    }
    report.accept(
        "log: entries "
            + (log.baseIndex() + 1)
            + " to "
            + log.lastIndex()
            + " are sound, term="
            + log.hardState().currentTerm()
            + " votedFor="
            + (log.hardState().votedFor() == null ? "none" : log.hardState().votedFor())
            + " commitIndex="
            + log.hardState().commitIndex());
    return true;
  }

  private static boolean checkState(
      ServerConfig config, LmdbLogStore log, Consumer<String> report) {
    StateCheck state;
    boolean isMarked;
    try (StateDirectory directory = NodeData.openState(config);
        LmdbTables tables = directory.openTablesAsTheyAre()) {
      directory
          .damage()
          .ifPresent(what -> report.accept("state: the node itself found damage: " + what));
      state = StateCheck.of(tables, rows -> report.accept("state: " + rows + " rows read"));
      isMarked = directory.damage().isPresent();
    } catch (StorageException.Corrupt damage) {
      report.accept("state: damaged: " + damage.getMessage());
      return false;
    }
    if (state.applied().isLost()) {
      report.accept(
          "state: lost. When the node starts, it gets a snapshot from its leader, or takes back a sound state that it put aside");
      return false;
    }
    report.accept("state: rows with correct checksums: " + counts(state.rowsByTable()));
    long applied = state.applied().index();
    report.accept(
        String.format(
            "state: index %d, revision %d: %d rows, %d versions of the past, %d changes are sound%s",
            applied,
            state.applied().revision(),
            state.rows(),
            state.versions(),
            state.changes(),
            state.isWhole() ? "" : "; a checkpoint was interrupted, and the next start undoes it"));
    if (isMarked) {
      report.accept(
          "state: the damage that the node found cannot be read again, so its disk or memory is"
              + " not reliable. Remove the file DAMAGED to let a single node start from this state");
      return false;
    }
    if (applied < log.baseIndex()) {
      report.accept("entries are missing between the state and the log: the node cannot start");
      return false;
    }
    if (applied > log.lastIndex()) {
      report.accept(
          "the log ends before the state, as after a snapshot: the next start begins a new log");
    }
    return true;
  }

  /**
   * Formats the number of rows for each table. The many tables with old versions are shown as one.
   */
  private static String counts(Map<String, Long> rowsByTable) {
    Map<String, Long> counts = new TreeMap<>();
    rowsByTable.forEach(
        (table, rows) -> counts.merge(table.replaceFirst("-[0-9]+$", ""), rows, Long::sum));
    StringJoiner text = new StringJoiner(", ");
    counts.forEach((table, rows) -> text.add(table + " " + rows));
    return text.toString();
  }
}
