package heartwood.server.disk.recovery;

import heartwood.raft.log.LogException;
import heartwood.server.config.ServerConfig;
import heartwood.server.disk.directory.LogCopy;
import heartwood.server.disk.directory.NodeData;
import heartwood.server.disk.directory.NodeFile;
import heartwood.storage.Applied;
import heartwood.storage.Directories;
import heartwood.storage.lmdb.LmdbLogStore;
import heartwood.storage.lmdb.LmdbOptions;
import heartwood.storage.lmdb.LogSalvage;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import org.jspecify.annotations.Nullable;

/**
 * The log that a recovery reads. A damaged one is salvaged in a temporary copy, so the original
 * stays as it is. So is the log that an unfinished repair has put aside, if it has later entries.
 * Confined to one thread.
 *
 * <p>A leader may have replaced a member's entries, so this trusts only an unbroken chain. {@link
 * SalvageSource} can also read beyond a gap, because its node is alone.
 *
 * @param damage why the original cannot be opened, or null
 */
record SurvivingLog(LmdbLogStore store, Path copy, @Nullable String damage)
    implements AutoCloseable {
  private static final String UNREPAIRED = "its repair is not finished";

  /** Raft §5.4.1. */
  private static final Comparator<LmdbLogStore> UP_TO_DATE =
      Comparator.<LmdbLogStore>comparingLong(log -> log.termAt(log.lastIndex()))
          .thenComparingLong(LmdbLogStore::lastIndex);

  /**
   * @throws LogException.Corrupt if the log is damaged, and may not or cannot be salvaged
   */
  static SurvivingLog open(ServerConfig config, Applied applied, boolean maySalvage) {
    Path directory = NodeData.directoryOf(config);
    Path log = NodeFile.LOG.in(directory);
    Path copy = NodeFile.SALVAGED_LOG.in(directory);
    LmdbOptions options = NodeData.logOptions(config);
    SurvivingLog current;
    try {
      current = new SurvivingLog(LmdbLogStore.open(log, options), copy, null);
    } catch (LogException.Corrupt damage) {
      if (!maySalvage) {
        throw damage;
      }
      current =
          salvage(log, copy, applied, options, String.valueOf(damage.getMessage()), maySalvage);
    }
    Path aside = LogCopy.asideOf(log);
    if (Files.notExists(aside) || (current.damage == null && current.store.suspectTerm() == 0)) {
      return current;
    }
    SurvivingLog unused = current;
    try {
      SurvivingLog earlier =
          salvage(aside, Path.of(copy + "-aside"), applied, options, UNREPAIRED, maySalvage);
      boolean isLater = UP_TO_DATE.compare(earlier.store, current.store) > 0;
      unused = isLater ? current : earlier;
      return isLater ? earlier : current;
    } finally {
      unused.close();
    }
  }

  private static SurvivingLog salvage(
      Path log,
      Path copy,
      Applied applied,
      LmdbOptions options,
      String damage,
      boolean skipsUnreadable) {
    LogCopy.copy(log, copy, skipsUnreadable);
    LmdbLogStore intact = null;
    try {
      LogSalvage salvage = LogSalvage.of(copy, options);
      if (salvage == null) {
        throw new LogException.Corrupt(damage);
      }
      intact = LmdbLogStore.create(copy.resolve("intact"), salvage.identity(), options);
      intact.reset(applied.index(), applied.term());
      salvage.copyEntriesTo(intact);
      return new SurvivingLog(intact, copy, damage);
    } catch (RuntimeException e) {
      if (intact != null) {
        intact.close();
      }
      Directories.delete(copy);
      throw e;
    }
  }

  /** The last index up to which all entries after a given one can be read. */
  long lastIntactIndex(long afterIndex) {
    long index = afterIndex;
    try {
      while (index < store.lastIndex()) {
        index += store.read(index + 1, Long.MAX_VALUE, NodeData.READ_BYTES).size();
      }
      return index;
    } catch (LogException.Corrupt e) {
      return Math.max(index, e.index() - 1);
    }
  }

  /** Why the entries up to an index may be fewer than the node has acknowledged, or null. */
  @Nullable String loss(long intactIndex) {
    if (intactIndex < store.lastIndex()) {
      return "entry " + (intactIndex + 1) + " cannot be read";
    }
    return damage == null && store.suspectTerm() > 0 ? UNREPAIRED : damage;
  }

  @Override
  public void close() {
    store.close();
    Directories.delete(copy);
  }
}
